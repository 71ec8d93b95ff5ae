/** The answers that the playground compares: what people choose between. `compare` has more. */

import type { ChangeName } from '@fourtwelve/comparison'
import type { ZoneKinds } from '../loom/marks.ts'

export type AnswerKey = 'none' | 'retry' | 'index' | 'token' | 'proxy' | 'batch' | 'sticky' | 'active'

export interface Answer {
  readonly key: AnswerKey
  readonly title: string
  readonly subtitle: string
  /** Ends the sentence "When standbys are 1.5 s behind ...". */
  readonly who: string
  /** As `compare --only` takes it. */
  readonly mitigation: ChangeName
  readonly text: string
  /** Where the simulation is simpler than what it stands for. */
  readonly limits?: string
  readonly zones: ZoneKinds
}

export const ANSWERS: readonly Answer[] = [
  {
    key: 'none',
    title: 'Do nothing',
    subtitle: 'hvac, node-vault, vaultrs, most clients',
    who: 'and clients do nothing about it',
    mitigation: 'none',
    text: 'Most client libraries pass a 412 on as an error. Above 2 s of lag nearly every job fails, because a login no longer waits for its own standby.',
    zones: { token: 'bad', write: 'old' },
  },
  {
    key: 'active',
    title: 'Active node only',
    subtitle: 'a health check of the load balancer',
    who: 'and only the active node is asked',
    mitigation: 'active-only',
    text: 'The load balancer sends every request to the active node, which has every write.',
    zones: { token: 'bad', write: 'old' },
  },
  {
    key: 'retry',
    title: 'Retry on 412',
    subtitle: 'Go client as it comes: 2 retries',
    who: 'and clients retry on 412',
    mitigation: 'go',
    text: 'A retry comes 1.0 to 1.5 s after the 412, a second one 2 to 3 s later. Together they outlast 3.0 s of lag.',
    zones: { token: 'bad', write: 'old' },
  },
  {
    key: 'index',
    title: 'Send X-Vault-Index',
    subtitle: 'and retry: ReadYourWrites in Go',
    who: 'and clients send X-Vault-Index',
    mitigation: 'read-your-writes',
    text: 'The client repeats the index of its last write. A standby that is not there yet answers 412 instead of an old value.',
    zones: { token: 'bad', write: 'bad' },
  },
  {
    key: 'token',
    title: 'Forward new tokens',
    subtitle: 'a setting on the servers',
    who: 'and servers forward new tokens',
    mitigation: 'new-token-forwarding',
    text: 'A standby that does not know a token yet sends its request on to the active node. A secret just written can still be missing.',
    zones: { token: 'fwd', write: 'old' },
  },
  {
    key: 'proxy',
    title: 'Vault Proxy',
    subtitle: 'shared by all jobs, forwards',
    who: 'and jobs go through a Vault Proxy',
    mitigation: 'proxy-forward',
    text: 'The Proxy asks for the newest write of all its jobs. While they keep writing, nearly all goes to the active node.',
    limits: "Simulated as one client that remembers the writes of all jobs, not with Vault's own code.",
    zones: { token: 'fwd', write: 'fwd' },
  },
  {
    key: 'batch',
    title: 'Batch tokens',
    subtitle: 'a setting of the login',
    who: 'and jobs use batch tokens',
    mitigation: 'batch',
    text: 'A batch token is not stored, so no standby has to wait for it. A secret just written can still be missing.',
    zones: { token: 'bad', write: 'old' },
  },
  {
    key: 'sticky',
    title: 'Sticky routing',
    subtitle: 'one node for a whole job',
    who: 'and each job stays on one node',
    mitigation: 'sticky',
    text: 'A login waits until its own standby has the token, for 2 s at most. Beyond that a job is refused by its own node.',
    zones: { token: 'bad', write: 'old' },
  },
]

export function answerOf(key: string): Answer {
  const answer = ANSWERS.find((one) => one.key === key)
  if (answer === undefined) throw new Error(`unknown answer ${key}`)
  return answer
}
