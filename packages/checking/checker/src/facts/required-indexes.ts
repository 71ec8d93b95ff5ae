/** What the values of X-Vault-Index in a request require (docs/vault/requests.md#index-check). */

import type { CallRecord } from '@fourtwelve/protocol'
import { copiedAt, requiredOfPrimary } from './required-of-primary.ts'
import type { RunFacts } from './run-facts.ts'

/** The maximum number of `X-Vault-Index` values that a counterexample shows. Vault Agent sends at most three. */
export const INDEXES_SHOWN_MAX = 3

/**
 * Whether a node had applied what one `X-Vault-Index` value requires. Servers may either reject or ignore an invalid
 * value.
 */
type ValueState = 'met' | 'unmet' | 'ignored' | 'met-or-ignored' | 'unmet-or-ignored' | 'unknown'

function stateOf(value: string, applied: number | undefined, facts: RunFacts): ValueState {
  if (facts.dialect.name === 'openbao') return stateOfUnsigned(value, applied, facts)
  const required = requiredOfPrimary(value, facts)
  if (required === null) {
    const inLog = stateInLog(value, applied, facts)
    if (inLog !== 'ignored' || facts.replication.isPromotedAt(applied)) return inLog
    // Another cluster's value cannot be judged here. Until a node applies a promotion, it compares the value with its
    // copy of the primary's log, even if that log was restored.
    return facts.replication.indexOfOther(value) === undefined ? 'ignored' : 'unknown'
  }
  if (required === 'foreign') return facts.ignoresBadIndexes ? 'ignored' : 'unmet'
  const state = facts.indexes.find(value) === undefined ? 'met' : stateInLog(value, applied, facts)
  const copied = copiedAt(applied, facts)
  if (state !== 'met' || (copied !== undefined && copied >= required)) return state
  return copied === undefined || facts.replication.mayHaveNewRole ? 'unknown' : 'unmet'
}

/**
 * Judges one of OpenBao's values. An index that is not a number gives `unknown`, because OpenBao times out if it waits
 * for such an index, but accepts it otherwise.
 */
function stateOfUnsigned(value: string, applied: number | undefined, { indexes }: RunFacts): ValueState {
  const local = indexes.readUnsigned(value)
  if (typeof local !== 'number') return local === 'unreadable' ? 'unknown' : 'ignored'
  return local <= (applied ?? 0) ? 'met' : applied === undefined ? 'unknown' : 'unmet'
}

/** Judges a value by its local index, which refers to this cluster's own log. */
function stateInLog(value: string, applied: number | undefined, facts: RunFacts): ValueState {
  const issued = facts.indexes.find(value)
  if (issued === undefined && !facts.ignoresBadIndexes) return 'unmet'
  const local = facts.indexes.localOf(value)
  if (local === null) return issued === undefined ? 'ignored' : 'unknown'
  if (issued !== undefined && !facts.indexes.isCurrent(issued)) return local > (applied ?? local) ? 'unmet' : 'unknown'
  if (local <= (applied ?? 0)) return issued === undefined ? 'met-or-ignored' : 'met'
  if (applied === undefined) return 'unknown'
  return issued === undefined ? 'unmet-or-ignored' : 'unmet'
}

/**
 * Returns whether a node at index `applied` lacked what these values require. `applied` is undefined if the history
 * does not show it. Depending on a switch, servers require all of several values or just one.
 */
export function areIndexesMissing(
  values: readonly string[],
  applied: number | undefined,
  facts: RunFacts,
): 'yes' | 'no' | 'unknown' {
  const states = new Set(values.map((value) => stateOf(value, applied, facts)))
  const isUnsure = states.has('unknown') || states.has('unmet-or-ignored')
  if (!facts.anyIndexSuffices) return states.has('unmet') ? 'yes' : isUnsure ? 'unknown' : 'no'
  if (states.has('met')) return 'no'
  if (states.has('unmet')) return states.has('unknown') || states.has('met-or-ignored') ? 'unknown' : 'yes'
  return isUnsure ? 'unknown' : 'no'
}

/** Explains why the node had every required index, such as `412 >= 398 and 412 >= 400`. */
export function explainIndexesMet(values: readonly string[], applied: number | undefined, facts: RunFacts): string {
  const reasons = values.slice(0, INDEXES_SHOWN_MAX).flatMap((value): string[] => {
    const state = stateOf(value, applied, facts)
    if (state === 'ignored') return ['an X-Vault-Index of another cluster is ignored']
    if (state !== 'met' && state !== 'met-or-ignored') return []
    const local = facts.indexes.localOf(value)
    return local === null
      ? [`the primary's log is copied up to ${copiedAt(applied, facts) ?? 0}`]
      : [`${applied ?? 0} >= ${local}`]
  })
  const oneOfSeveral = facts.anyIndexSuffices && values.length > 1 ? ', and one value is enough' : ''
  return `${[...new Set(reasons)].join(' and ')}${oneOfSeveral}`
}

/**
 * Returns whether a request's `X-Vault-Index` forces the serving node to have applied `index`. If `ofPrimary` is given,
 * the header must also require that index of the primary's log.
 */
export function requiresIndex(call: CallRecord, index: number, facts: RunFacts, ofPrimary = 0): boolean {
  if (!facts.checksIndexes || (facts.anyIndexSuffices && call.index.length > 1)) return false
  return (
    facts.calls.checksOf(call).index &&
    call.index.some((value) => {
      const issued = facts.indexes.find(value)
      if (issued === undefined || !facts.indexes.isCurrent(issued) || (issued.local ?? 0) < index) return false
      return ofPrimary === 0 || Number(requiredOfPrimary(value, facts)) >= ofPrimary
    })
  )
}
