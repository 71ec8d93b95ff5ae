/**
 * An invariant: a statement about every history, and rules that check one history, record by record.
 *
 * Invariants of the rules:
 * - They see each record once, after the shared facts have been updated with it. They never change these facts.
 * - What they remember is bounded by named constants, or by the size of the cluster.
 */

import {
  isBehind,
  type CallRecord,
  type DialectName,
  type EntryFact,
  type EntryRecord,
  type HistoryRecord,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import type { Counterexample } from './counterexample.ts'
import type { LogViolation } from '../log/violation.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { TokenLifecycle } from '../tokens/lifecycle.ts'
import type { Unchecked } from '../skips/reasons.ts'

export interface Invariant {
  /** The name that reports and scenario files use, in kebab-case. */
  readonly name: string
  readonly statement: string
  /** If a dialect is set, the invariant is reported only for histories of that dialect. */
  readonly dialect?: DialectName
  /**
   * Whether the rules compare records with the cluster's log. If so, they are skipped while the log cannot be
   * reconstructed.
   */
  readonly needsLog?: true
  /** Returns the rules for one history. */
  readonly start: (facts: RunFacts) => Rules
}

export type CheckResult = 'ok' | Unchecked | Violation

/**
 * A violation builds its counterexample lazily, because only the first one is shown. Create it in a separate function,
 * because V8 allocates memory on every call of a rule that contains a closure.
 */
export type Violation = () => Counterexample

/** A rule returns one result, or several if it checks a record in several ways. */
export type CheckResults = CheckResult | readonly CheckResult[]

/**
 * Combines several results so that they count as at most one check, which is the first violation if there is one. Every
 * reason for a skip is kept.
 */
export function combine(a: CheckResult, b: CheckResult, c: CheckResult = 'not-applicable'): CheckResults {
  if (b === 'not-applicable' && c === 'not-applicable') return a
  const results = [a, b, c]
  const check = results.find((result) => typeof result === 'function') ?? results.find((result) => result === 'ok')
  const skips = results.filter((result) => typeof result === 'string' && result !== 'ok')
  return [check ?? 'not-applicable', ...new Set(skips)]
}

/** An invariant's checks, with one optional function for each kind of history record. */
export type Rules = RecordRules & {
  /** Checks a reply whose call is known. */
  readonly reply?: (call: CallRecord, reply: ReplyRecord) => CheckResults
  /** `reply` is called only for replies of at least one of these kinds. */
  readonly replyKinds?: readonly ReplyKind[]
  /**
   * Checks each fact of an entry when the entry is committed. `before` is the affected token's state before this fact.
   */
  readonly fact?: (fact: EntryFact, entry: EntryRecord, before: TokenLifecycle | undefined) => CheckResults
  /** Returns sentences about events that are no violation, but that the user should know about. */
  readonly notes?: () => readonly string[]
}

/** Has a rule for each kind of record except replies. A rule returns nothing for a record that it only remembers. */
type RecordRules = {
  readonly [Kind in Exclude<HistoryRecord['kind'], 'reply'>]?: (
    record: Extract<HistoryRecord, { readonly kind: Kind }>,
  ) => CheckResults | void
}

/** Returns those violations of the log for which `explain` gives a counterexample, or `ok` if there are none. */
export function reportViolations(
  violations: readonly LogViolation[],
  explain: (violation: LogViolation) => Counterexample | null,
): CheckResults {
  if (violations.length === 0) return 'ok'
  const explained = violations.flatMap((violation) => explain(violation) ?? [])
  return explained.length === 0 ? 'ok' : explained.map((violation) => () => violation)
}

/** Bit flags that classify a reply. They depend only on the call and the reply, so they are cheap to compute. */
const REPLY_KINDS = {
  behind: 1,
  forwarded: 2,
  'creates-token': 4,
  'token-without-index': 8,
  'index-sent': 16,
  'index-returned': 32,
  'version-returned': 64,
} as const

export type ReplyKind = keyof typeof REPLY_KINDS

/** Returns the bit mask of all REPLY_KINDS that apply to a reply. */
export const replyKindsOf = (call: CallRecord, reply: ReplyRecord): number =>
  (isBehind(reply) ? REPLY_KINDS.behind : 0) |
  (reply.forwarded == null ? 0 : REPLY_KINDS.forwarded) |
  (reply.token === null ? 0 : REPLY_KINDS['creates-token']) |
  (call.token.type === 'service' ? 0 : REPLY_KINDS['token-without-index']) |
  (call.index.length === 0 ? 0 : REPLY_KINDS['index-sent']) |
  (reply.index === null || reply.index === '' ? 0 : REPLY_KINDS['index-returned']) |
  (reply.version === undefined ? 0 : REPLY_KINDS['version-returned'])

export const hasKind = (kinds: number, wanted: readonly ReplyKind[] | undefined): boolean =>
  wanted === undefined || wanted.some((kind) => (kinds & REPLY_KINDS[kind]) !== 0)
