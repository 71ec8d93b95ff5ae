/**
 * Some programs ask which version of KV is mounted before they use a secret. A lagging standby may refuse that
 * preflight request for a new token with a 403, which no client retries (docs/vault/requests.md#kv-preflight).
 */

import { PROGRAMS } from '@fourtwelve/client'
import { micros } from '@fourtwelve/protocol'
import type { ClientLoad, FlowRequest, Scenario } from '@fourtwelve/scenario'
import { eachClient } from './workload-changes.ts'

export const PREFLIGHT_PATH = 'sys/internal/ui/mounts'

/** The built-in jobs keep all their secrets below this path. */
const BUILT_IN_SECRETS = 'secret/data/'

export const hasPreflight = ({ flow }: ClientLoad): boolean => flow.some(({ path }) => path.includes(PREFLIGHT_PATH))

/** Returns when the client's program is known to send the preflight request, or undefined if it is not. */
export function findPreflight({ program }: Pick<ClientLoad, 'program'>): 'always' | 'once' | undefined {
  const sends = program === undefined ? undefined : PROGRAMS[program].kvPreflight
  return sends === 'maybe' ? undefined : sends
}

/** Gives each built-in job the preflight requests of its program. */
export const addPreflights = (scenario: Scenario): Scenario =>
  eachClient(scenario, (client) => {
    const sends = findPreflight(client)
    if (sends === undefined) return client
    const ofSecrets = client.flow.filter(({ path }) => path.startsWith(BUILT_IN_SECRETS))
    const checked = sends === 'once' ? ofSecrets.slice(0, 1) : ofSecrets
    return {
      ...client,
      flow: client.flow.flatMap((request, at) =>
        checked.includes(request) ? withPreflight(request, `mount${at}`) : [request],
      ),
    }
  })

/**
 * The preflight request takes over the waits of `request`. That request uses the value `saved` of the response in its
 * query, only so that the job ends if the preflight request fails.
 */
function withPreflight(request: FlowRequest, saved: string): readonly FlowRequest[] {
  const { path, query } = request
  return [
    {
      ...request,
      method: 'GET',
      path: `${PREFLIGHT_PATH}/${path.replace('/data/', '/')}`,
      body: null,
      save: [{ name: saved, from: 'body', path: ['data', 'path'] }],
      handOver: undefined,
    },
    { ...request, query: { ...query, mount: `\${${saved}}` }, pause: micros(0), after: undefined },
  ]
}

/** Whether the jobs send the preflight request to a Vault that is assumed to answer a new token with a 412. */
export const reliesOnPreflight412 = ({ server, clients }: Scenario): boolean =>
  server.switches.kv_preflight === '412' &&
  clients.some((client) => findPreflight(client) !== undefined && hasPreflight(client))

export const refusePreflights = (scenario: Scenario): Scenario => ({
  ...scenario,
  server: { ...scenario.server, switches: { ...scenario.server.switches, kv_preflight: '403' } },
})
