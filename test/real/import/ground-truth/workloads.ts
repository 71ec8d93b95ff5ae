/** Generates small workloads from a seed. Each job makes one change, pauses, and sends a request that depends on it. */

import { makeRandom } from '../../../../packages/tools/importer/test/made-up-log.ts'

const CHOICES = {
  /**
   * `erase` deletes a secret with all its versions. `grant` and `revoke` rewrite a policy. `token-role` creates a token
   * role, and its next request always creates a token with that role.
   */
  change: ['write', 'cas', 'patch', 'metadata', 'delete', 'erase', 'grant', 'revoke', 'token-role'],
  next: ['read', 'read-metadata', 'list', 'write', 'cas', 'patch', 'delete'],
  /** Another client has its own role, token and connections. */
  client: ['same', 'other'],
  /** Each job uses an old token, logs in for a new one, or creates a child of the old one. */
  token: ['old', 'new', 'child'],
  /** A kept connection stays on one node. Each new connection goes to a random node. */
  connection: ['kept', 'new'],
  retries: [0, 2],
  /** A short pause is far below the lag, and a long pause is far above it. */
  pause: ['short', 'long'],
  /** All jobs of a worker use the same secret, or each job has a secret that exists already, or a new one. */
  secret: ['same', 'existing', 'new'],
  workers: [1, 3],
  /** A worker with short pauses waits about this many milliseconds before each job. */
  rest: [100, 900],
  /** An active node that pauses logs a forwarded request long after the standby did. */
  active: ['steady', 'pausing'],
} as const

export type Workload = { readonly [Key in keyof typeof CHOICES]: (typeof CHOICES)[Key][number] } & {
  /** The seed chooses the nodes and the exact times. */
  readonly seed: number
}

export const changesPolicy = ({ change }: Workload): boolean => change === 'grant' || change === 'revoke'

/** Whether the change of every job has an effect. For example, nobody can patch a secret that does not exist. */
function hasEffect(workload: Workload): boolean {
  const { change, next, secret } = workload
  if (changesPolicy(workload)) return secret === 'existing'
  if (change === 'patch') return secret === 'existing' || (secret === 'same' && next !== 'delete')
  if (change !== 'delete' && change !== 'erase') return true
  return secret === 'existing' || (secret === 'same' && (next === 'write' || next === 'cas'))
}

export function generateWorkload(seed: number): Workload {
  const random = makeRandom(seed)
  const choices = Object.entries(CHOICES).map(([key, values]) => [key, values[Math.floor(random() * values.length)]])
  const workload: Workload = { ...Object.fromEntries(choices), seed }
  return hasEffect(workload) ? workload : { ...workload, secret: 'existing' }
}

export const describeWorkload = (workload: Workload): string =>
  Object.entries(workload)
    .map(([key, value]) => `${key}=${value}`)
    .join(' ')
