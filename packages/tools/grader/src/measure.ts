/** What a report says of the requests in a trial. */

import {
  LONG_LAG_MS,
  type GradedPosition,
  type GradedRequest,
  type LagSurvived,
  type TrialName,
} from '@fourtwelve/report'
import { truncate } from '@fourtwelve/text'
import { type Exchange } from './gateway/exchanges.ts'
import { findLongestRetries } from './trials/longest-retries.ts'
import type { CompletedTrial } from './run-trial-plan.ts'
import { measureDelay } from './trials/delays.ts'

/** A report lists at most this many requests for each trial. */
const REPORTED_REQUESTS_MAX = 100
/** A shortened list keeps room for this many requests before the first fault that the verdict refers to. */
const REQUESTS_BEFORE = 3
const TEXT_LENGTH_MAX = 200

export function listRequests({ verdict, run }: CompletedTrial): readonly GradedRequest[] {
  const exchanges = run?.ending.exchanges ?? []
  const met = new Set(run?.outcomes.flatMap((outcome) => outcome.met))
  const first = exchanges.findIndex((each) => each === verdict.met[0])
  const latestStart = Math.max(0, exchanges.length - REPORTED_REQUESTS_MAX)
  const start = first === -1 ? latestStart : Math.min(latestStart, Math.max(0, first - REQUESTS_BEFORE))
  const shown = exchanges.slice(start, start + REPORTED_REQUESTS_MAX)
  const lastRetry = findLongestRetries(exchanges, verdict.met).at(-1)
  return (lastRetry === undefined || shown.includes(lastRetry) ? shown : shown.with(-1, lastRetry)).map((each) => ({
    at_ms: Math.round(each.at),
    method: each.method,
    path: truncate(each.path, TEXT_LENGTH_MAX),
    node: each.served.node,
    status: each.status,
    error: truncate(each.error.replaceAll(/^\d+ errors? occurred:\s+\*|\s+/g, ' ').trim(), TEXT_LENGTH_MAX),
    attempt: each.attempt,
    wait_ms: each.previous === null ? null : Math.round(each.waitMs),
    met_fault: met.has(each),
    position: each.position?.number ?? null,
  }))
}

/** Lists the result for each request. If there are too many, those that were chosen for a fault are kept first. */
export function listPositionResults({ outcomes }: CompletedTrial): readonly GradedPosition[] {
  const chosen = outcomes.filter(({ obstacle }) => obstacle !== 'limit')
  return [...new Set([...chosen, ...outcomes])]
    .slice(0, REPORTED_REQUESTS_MAX)
    .toSorted((a, b) => a.position.number - b.position.number)
    .map(({ position: { number, occurrence, usual }, result, reason }) => ({
      position: number,
      method: usual.key.slice(0, usual.key.indexOf(' ')),
      path: truncate(usual.path, TEXT_LENGTH_MAX),
      occurrence,
      result,
      reason,
    }))
}

const listRetried = ({ run, verdict }: CompletedTrial): readonly Exchange[] =>
  findLongestRetries(run?.ending.exchanges ?? [], verdict.met)

/** Returns the wait before each retry of the request that was retried most often after the fault. */
export const listWaits = (completed: CompletedTrial): readonly number[] =>
  listRetried(completed)
    .slice(1)
    .map(({ waitMs }) => Math.round(waitMs))

/** Returns the longest lag that the client's retries were seen to outlast, or null if the trials do not show it. */
export function measureLag(trials: ReadonlyMap<TrialName, CompletedTrial>): LagSurvived | null {
  const stuck = trials.get('stuck-standby')
  if (stuck === undefined || stuck.verdict.met.length === 0 || stuck.verdict.obstacle === 'delay') return null
  const attempts = listRetried(stuck)
  const last = attempts.at(-1)
  // If the last attempt went to the active node, the client's waits do not show how much lag it survives.
  if (last?.hasAvoidedStandby === true) return null
  // Only the attempts with the last token count, because each new token must be replicated anew.
  const kept = attempts.filter(({ token }) => token === last?.token)
  const [first] = kept
  const keepsToken = first === attempts[0]
  const delay = measureDelay(kept, stuck.run?.ending.exchanges ?? [])
  const measured = first === undefined || last === undefined ? 0 : Math.max(0, last.at - first.answeredAt - delay.ms)
  const hasGivenUp = (stuck.run?.ending.code ?? null) !== null || !keepsToken
  const shown = !hasGivenUp && trials.get('long-lag')?.verdict.result === 'pass' ? LONG_LAG_MS : 0
  if (!hasGivenUp && attempts.length === 1 && shown === 0) return null
  return { ms: Math.round(Math.max(measured, shown)), at_least: !hasGivenUp }
}
