/** Says what a run will do to a real cluster before it does, and what remains after it. */

import { formatDuration, milliseconds, MICROS_PER_MS, type Micros } from '@fourtwelve/protocol'
import { nameServer } from '@fourtwelve/real-cluster'
import { count, wrapLines } from '@fourtwelve/text'
import type { Plan } from '../plan/check-scenario.ts'
import { REQUESTS_MAX } from '../plan/load.ts'
import type { Connection } from '../remote/connect.ts'
import type { Remains } from '../remote/inventory.ts'
import { ANY_SESSION, isAuthMount, isNamedForJob, type Mount } from '../sandbox/layout.ts'

const TYPE_NAMES: Partial<Record<Mount['type'], string>> = {
  kv1: 'KV version 1',
  kv2: 'KV version 2',
  kubernetes: 'jwt, which stands in for kubernetes and accepts every pod of the run',
}

interface PlanFacts {
  readonly connection: Connection
  readonly namespace: string | null
  /** The run is expected to send this many requests. */
  readonly requests: number
  readonly width: number
}

const roundTime = (time: number): Micros => milliseconds(Math.ceil(time / MICROS_PER_MS))

const showName = (name: string): string =>
  isNamedForJob(name) ? `${name.replaceAll(ANY_SESSION, '*')} for each job` : name

export function describePlan({ scenario, layout, hasBatchTokens, hasWrapping, time }: Plan, facts: PlanFacts): string {
  const { server, nodes, rate, skipsVerification } = facts.connection
  const minutes = count(layout.tokenSeconds / 60, 'minute')
  const lines = [
    `${scenario.name} will run on ${nameServer(server)}${facts.namespace === null ? '' : `, in the namespace ${facts.namespace}`}:`,
    ...nodes.map(({ node, endpoint, isActive }) =>
      nodes.length === 1
        ? `  ${endpoint.address} gets every request`
        : `  ${node}  ${endpoint.address}${isActive ? ' (active)' : ''}`,
    ),
    '',
    'It creates these things, and removes them at the end, also after Ctrl-C:',
    ...layout.mounts.map(
      (mount) =>
        `  - the ${isAuthMount(mount) ? 'auth method' : 'mount'} ${showName(`${mount.path}/`)} (${TYPE_NAMES[mount.type] ?? mount.type})`,
    ),
    ...Array.from(layout.policies, (name) => `  - the policy ${showName(name)}`),
    `  - tokens that have only these policies, with a TTL of at most ${minutes}`,
    ...(hasWrapping ? [`  - wrapping tokens, with a TTL of at most ${minutes}`] : []),
    ...(layout.mounts.some(isAuthMount) ? ['  - an entity and an alias for each user or role that logs in'] : []),
    '',
    [
      `The scenario sends about ${count(facts.requests, 'request')}${time === 0 ? '' : ` in ${formatDuration(roundTime(time))}`}.`,
      `The limits are ${rate} a second to each address, and ${REQUESTS_MAX.toLocaleString('en-US')} in all.`,
      hasBatchTokens ? 'Batch tokens cannot be revoked: they lose their policies, and expire.' : '',
      layout.namespaces.length > 0
        ? "The scenario's namespaces become folders, which are not isolated from each other."
        : '',
      skipsVerification ? 'Certificates are not verified.' : '',
    ]
      .join(' ')
      .replaceAll(/ +/g, ' ')
      .trim(),
  ]
  return `${wrapLines(lines.join('\n'), facts.width)}\n\n`
}

/**
 * Lists what remains on the cluster, as an introduction followed by a shell script that removes it. `cleanupCommand` is
 * given if a late write may still create something.
 */
export const describeRemains = (
  remains: readonly Remains[],
  why: string | null,
  cleanupCommand: string | null = null,
): string =>
  [
    `fourtwelve: these things ${remains.some(({ what }) => what.startsWith('perhaps ')) || cleanupCommand !== null ? 'may ' : ''}remain on the cluster${why === null ? '' : ` (${why})`}.`,
    ...(remains.some(({ command }) => command !== null)
      ? ['Remove them in this order, with the same token and namespace:']
      : []),
    '',
    ...remains.flatMap(({ what, command }) => [`# ${what}`, ...(command === null ? [] : [command])]),
    ...(cleanupCommand === null
      ? []
      : ['', '# Or check again later, and remove what is there:', `# ${cleanupCommand}`]),
    '',
  ].join('\n')
