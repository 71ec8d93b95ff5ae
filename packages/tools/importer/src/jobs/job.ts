/**
 * Defines a job as found in an audit log: the requests that one token and its child tokens sent within a short time.
 */

import type { Caller } from '../log/caller.ts'
import { isWrite, type Action, type Operation } from '../log/operation.ts'
import type { Refusal } from '../log/outcome.ts'
import { NO_LINKS, type Link } from '../reads/links.ts'
import type { Observed } from '../reads/observed.ts'
import type { Need } from '../reads/prerequisites.ts'

/** The value of `readsBack` for a login whose secret ID was created just before the job began. */
export const BEFORE_JOB = -1

/** One request of a job in an audit log, with its pause and the writes that it depends on. */
export interface LoggedStep {
  readonly operation: Operation
  /**
   * The index of the token that sends the request: 0 for the job's own token, 1 for the first child token that the job
   * creates, and so on.
   */
  readonly token: number
  /**
   * The milliseconds between the previous step's response and this request, or NaN if unknown. If this step waits for
   * another job's write, the pause starts at the response to that write.
   */
  readonly pause: number
  /**
   * Whether the pause follows a write that a standby forwarded. A Vault standby delays such a response until it has
   * applied the write, and the logged pause includes that delay.
   */
  readonly isHeld: boolean
  /**
   * The index of the earlier step of this job that wrote what this step needs, or null if there is none. It is
   * BEFORE_JOB for a login with a new secret ID.
   */
  readonly readsBack: number | null
  /**
   * The dependency on another job, if this step needs something that the other job has just written. Otherwise null.
   */
  readonly follows: Link | null
  /**
   * The type of thing that this step needs from an earlier write of this job or another job, such as a secret or a
   * token. It is null if the step depends on no write.
   */
  readonly need: Need | null
  /**
   * The error that the step is expected to get, because the logged request was refused and lag does not appear to be
   * the cause. It is null if the step must succeed.
   */
  readonly expected: Refusal | null
  /** Whether the request goes to a new mount, which this job enabled or waited for another job to enable. */
  readonly isOnNewMount: boolean
  readonly hasWrappingToken: boolean
  /** The dependencies that this step's write satisfies, one for each group of later requests that need it. */
  readonly serves: readonly Link[]
  /**
   * The number of writes in the whole log to the path that this step reads. It is set only for a read of the latest
   * version that depends on no particular write, and is 0 otherwise.
   */
  readonly pathWrites: number
}

export const PLAIN_STEP: Omit<LoggedStep, 'operation'> = {
  token: 0,
  pause: 0,
  isHeld: false,
  readsBack: null,
  follows: null,
  need: null,
  expected: null,
  isOnNewMount: false,
  hasWrappingToken: false,
  serves: NO_LINKS,
  pathWrites: 0,
}

/** Describes the write of another job that a job waits for in the scenario. A job can wait for only one write. */
export interface Wait {
  readonly link: Link
  /** The index of the step that waits for the write. */
  readonly at: number
}

export interface Job {
  /** The time at which the job's first request began, in milliseconds since 1970. */
  readonly began: number
  readonly caller: Caller
  /**
   * The job's requests, in order. If the first step is not a login and is not sent with a wrapping token, the job's
   * token is assumed to be old enough for every node to have it.
   */
  readonly steps: readonly LoggedStep[]
  readonly wait: Wait | null
  /**
   * The milliseconds for which the job had already been running when the write in `wait` was answered. It is 0 if the
   * job began after that write, or waits for none.
   */
  readonly lead: number
  readonly observed: Observed
  /**
   * Whether the job may have given up early, because its last request was a stale read, was refused when it should have
   * succeeded, or was its login.
   */
  readonly isCutShort: boolean
  /**
   * Counts the job's requests in the log for each name from `nameStep`, including retries and requests that did not
   * become a step.
   */
  readonly requests: ReadonlyMap<string, number>
}

/**
 * A behavior of a job that determines whether lag can hurt the job, or which mitigations it can use. For example, a job
 * that `renews` its token cannot use batch tokens.
 */
export type Trait =
  | 'uses-token'
  | 'renews'
  | 'revokes'
  | 'children'
  | 'batch-children'
  | 'leases'
  | 'cubbyhole'
  | 'writes'
  | 'reads-back'
  | 'new-secret-id'
  | 'hand-over'
  | 'starts-ahead'
  | 'patches'
  | 'check-and-set'
  | 'wraps'
  | 'unwraps'
  | 'new-token-lookup'
  | 'new-policy'
  | 'new-mount'

const TRAIT_OF_ACTION: Readonly<Partial<Record<Action, Trait>>> = {
  renew: 'renews',
  revoke: 'revokes',
  child: 'children',
  'batch-child': 'batch-children',
  lease: 'leases',
}

const TRAIT_OF_NEED: Readonly<Partial<Record<Need, Trait>>> = {
  wrapping: 'unwraps',
  token: 'new-token-lookup',
  policy: 'new-policy',
  mount: 'new-mount',
}

/**
 * Returns the behaviors of a step that matter for lag, such as `writes` or `reads-back`. A step that is expected to
 * fail has none.
 */
export function listStepTraits(step: LoggedStep): readonly Trait[] {
  if (step.expected !== null) return []
  const { variant, isWrapped } = step.operation
  return [
    findMainTrait(step),
    step.need === null ? null : (TRAIT_OF_NEED[step.need] ?? null),
    variant === 'patch' ? 'patches' : variant === 'cas' ? 'check-and-set' : null,
    isWrapped === true ? 'wraps' : null,
  ].filter((trait): trait is Trait => trait !== null)
}

function findMainTrait({ operation: { action, engine }, readsBack, follows }: LoggedStep): Trait | null {
  if (readsBack !== null) return readsBack === BEFORE_JOB ? 'new-secret-id' : 'reads-back'
  if (follows !== null) return 'hand-over'
  if (engine === 'cubbyhole') return 'cubbyhole'
  return TRAIT_OF_ACTION[action] ?? (isWrite(action) || action === 'delete' ? 'writes' : null)
}

export const findLogin = (steps: readonly LoggedStep[]): Operation | null =>
  steps[0]?.operation.action === 'login' && steps[0].expected === null ? steps[0].operation : null

export function listTraits({ steps, wait }: Pick<Job, 'steps' | 'wait'>): readonly Trait[] {
  const usesToken = findLogin(steps) === null ? steps.some(({ token }) => token > 0) : steps.length > 1
  const traits = new Set(steps.flatMap(listStepTraits))
  if (usesToken) traits.add('uses-token')
  if (wait !== null && wait.at > 0) traits.add('starts-ahead')
  return [...traits].toSorted()
}
