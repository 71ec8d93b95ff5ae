/** Chooses a change for each program separately, for a user with several programs or with one that has no snippet. */

import { PROGRAMS, type RetryPreset } from '@fourtwelve/client'
import type { ClientLoad } from '@fourtwelve/scenario'
import { CLIENT_CHANGES, setPreset } from './client-changes.ts'
import { EFFORT, type Change } from './mitigation.ts'
import { describeOwnCode, needsOwnCode, OWN_CODE_PRESETS, OWN_CODE_PROGRAMS } from './own-code.ts'
import { listPrograms } from '../workloads/situation.ts'
import { eachClient } from '../workloads/workload-changes.ts'
import type { Workload } from '../workloads/workload.ts'

/** A single program with snippets needs no change per client, because its presets have their own rows. */
export function needsChangePerClient(workload: Workload): boolean {
  const programs = listPrograms(workload)
  return programs.length > 1 || programs.some((program) => OWN_CODE_PROGRAMS.includes(program))
}

function changeEachClient(
  kind: 'retry' | 'index',
  change: Pick<Change, 'phrase' | 'line' | 'effort' | 'coversOneCluster'>,
): Change {
  const findPreset = (client: ClientLoad): RetryPreset | undefined => {
    const { best } = PROGRAMS[client.program ?? 'other']
    return needsOwnCode(client) ? OWN_CODE_PRESETS[kind] : (best?.[kind] ?? best?.retry)
  }
  return {
    ...change,
    needs: kind === 'retry' ? 'token-index' : 'index',
    isListed: needsChangePerClient,
    parts: ['jobs'],
    keepsOwnIndex: kind === 'index',
    decides: 'retries',
    code: (workload) =>
      workload.clients
        .filter((client) => !needsOwnCode(client))
        .flatMap((client) => CLIENT_CHANGES[findPreset(client) ?? 'none'].code({ ...workload, clients: [client] })),
    instructions: ({ clients }) => describeOwnCode(clients, OWN_CODE_PRESETS[kind]),
    cost({ clients }) {
      const left = clients.filter((client) => findPreset(client) === undefined)
      const titles = new Set(left.map(({ program, name }) => (program === undefined ? name : PROGRAMS[program].title)))
      return titles.size === 0 ? '' : `There are no such lines for ${[...titles].join(' or ')}.`
    },
    apply: (workload) =>
      workload.clients.some(findPreset)
        ? eachClient(workload, (client) => {
            const preset = findPreset(client)
            return preset === undefined ? client : setPreset(client, preset)
          })
        : { reason: 'none of the clients is known to have a setting for retries' },
  }
}

export const PER_CLIENT_CHANGES: Readonly<Record<'retry-per-client' | 'index-per-client', Change>> = {
  'retry-per-client': changeEachClient('retry', {
    phrase: 'make each client retry a 412',
    line: 'retries in each client',
    effort: EFFORT.retryCode,
  }),
  'index-per-client': changeEachClient('index', {
    phrase: 'make each client retry, and send X-Vault-Index where it can',
    line: 'index in each client',
    effort: EFFORT.indexCode,
    coversOneCluster: true,
  }),
}
