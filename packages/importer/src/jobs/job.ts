/** A job of an audit log: what one token and its children did within a short time. */

import type { Caller } from '../log/caller.ts'
import { isWrite, type Action, type Operation } from '../log/operation.ts'

/** A login reads back a secret ID that was written just before its job. Its pause is the age of that ID. */
export const BEFORE_JOB = -1

export interface Step {
  readonly operation: Operation
  /** 0 is the job's own token, and 1 the first child that it creates. */
  readonly token: number
  /** Milliseconds since the response to the step before. It is NaN if the log does not tell. */
  readonly pause: number
  /** The position of the step that wrote what this step reads, or BEFORE_JOB. */
  readonly readsBack: number | null
}

export interface Job {
  /** In milliseconds since 1970. */
  readonly began: number
  readonly caller: Caller
  /** Unless the first is a login, the job's token is old enough for every node to have it. */
  readonly steps: readonly Step[]
}

/** What decides whether lag can hurt a job, or which mitigation it can use. */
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

const TRAIT_OF_ACTION: Readonly<Partial<Record<Action, Trait>>> = {
  renew: 'renews',
  revoke: 'revokes',
  child: 'children',
  'batch-child': 'batch-children',
  lease: 'leases',
}

export function findTrait({ operation: { action, engine }, readsBack }: Step): Trait | null {
  if (readsBack !== null) return readsBack === BEFORE_JOB ? 'new-secret-id' : 'reads-back'
  if (engine === 'cubbyhole') return 'cubbyhole'
  return TRAIT_OF_ACTION[action] ?? (isWrite(action) || action === 'delete' ? 'writes' : null)
}

export const findLogin = (steps: readonly Step[]): Operation | null =>
  steps[0]?.operation.action === 'login' ? steps[0].operation : null

export function listTraits(steps: readonly Step[]): readonly Trait[] {
  const usesToken = findLogin(steps) === null ? steps.some(({ token }) => token > 0) : steps.length > 1
  const traits = new Set(steps.flatMap((step) => findTrait(step) ?? []))
  if (usesToken) traits.add('uses-token')
  return [...traits].toSorted()
}
