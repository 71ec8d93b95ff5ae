/** Combines the preset, the program and the `retry` of a client or a step into its policy. */

import {
  computeWait,
  findPolicy,
  GO_RETRY,
  PROGRAMS,
  type Backoff,
  type ClientPolicy,
  type ClientPreset,
  type ProgramName,
  type Retries,
} from '@fourtwelve/client'
import { micros, type Dialect, type Micros } from '@fourtwelve/protocol'
import type { RetryOverride } from './scenario.ts'

/** A client or a step. For a request that has its own `retry`, pass that in place of its client's. */
export interface Sender {
  readonly mitigation: ClientPreset
  readonly program?: ProgramName | undefined
  readonly isProgramGuessed?: true | undefined
  readonly retry?: RetryOverride | undefined
}

export const NO_RETRY_OVERRIDE: RetryOverride = { max: null, min: null, maxWait: null }

export const statesRetry = (retry: RetryOverride): boolean => Object.values(retry).some((value) => value !== null)

/** Returns the number of retries that `max` or `waits` states, or null if the preset decides. */
export const countStatedRetries = ({ max, waits }: RetryOverride): number | null => max ?? waits?.length ?? null

/** Returns how a client or a step behaves. Without `max` or `waits`, a preset that never retries stays as it is. */
export function resolvePolicy(
  { mitigation, program = 'other', isProgramGuessed, retry: stated = NO_RETRY_OVERRIDE }: Sender,
  dialect: Dialect,
): ClientPolicy {
  const policy = findPolicy(mitigation, program)
  const preset = policy.retry.kind === 'none' ? undefined : policy.retry
  const max = countStatedRetries(stated) ?? preset?.max
  if (!statesRetry(stated) || max === undefined) return policy
  const {
    statuses,
    retryServerErrors,
    statusesIfAsked = [],
  } = preset !== undefined && stated.on === undefined
    ? preset
    : { statuses: stated.on ?? [dialect.behind.status], retryServerErrors: false, statusesIfAsked: [] }
  const retry: Retries = {
    ...chooseBackoff(preset ?? PROGRAMS[isProgramGuessed ? 'other' : program].backoff, stated),
    ...(stated.maxWait === null ? {} : { waitLimit: stated.maxWait }),
    max,
    statuses,
    retryServerErrors,
    statusesIfAsked,
  }
  return { ...policy, retry }
}

/** `formula` is that of the preset or the program. */
function chooseBackoff(formula: Backoff | undefined, { waits, factor, min, maxWait }: RetryOverride): Backoff {
  const own = formula ?? GO_RETRY
  if (waits !== undefined) return { kind: 'listed', waits }
  if (factor !== undefined) return { kind: 'exponential', base: min ?? findBase(own), factor, cap: null }
  if (formula === undefined && min !== null) return { kind: 'listed', waits: [min] }
  if (own.kind === 'listed') return own
  if (own.kind === 'exponential')
    return {
      ...own,
      base: min ?? own.base,
      cap: maxWait ?? own.cap,
      ...(min === null ? {} : { skipsFirstWait: false }),
    }
  const minWait = min ?? own.minWait
  return { ...own, minWait, maxWait: maxWait ?? micros(Math.max(minWait, own.maxWait)) }
}

/** Returns the wait from which a formula's later waits grow. */
const findBase = (formula: Backoff): Micros =>
  formula.kind === 'exponential' ? formula.base : computeWait(formula, 1, 0)
