/** Checks histories against invariants, and defines the result of a command. It does no I/O. */

export type { OutcomeCounts } from './facts/outcome.ts'
export { createHistoryChecker, INVARIANTS, type HistoryChecker } from './check.ts'
export { isOfRequest } from './calls/request-writes.ts'
export { RegisterHistory, type RegisterEnd, type RegisterOperation, type RegisterSummary } from './register-history.ts'
export type { InvariantResult } from './checking/tally.ts'
export { SKIP_REASONS, type SkippedCases, type SkipReason } from './skips/reasons.ts'
export { INVARIANT_NAMES } from './invariant-names.ts'
export { decideResult, listFindings, type Finding, type Result, type Verdict } from './result.ts'
