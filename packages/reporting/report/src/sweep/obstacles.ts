/** Names what prevents a run from passing, so that a search can distinguish different kinds of failure. */

import type { CountedCause, FinishedJob, Threshold } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { findDecisiveCause, listDecisiveJobs, type RunReport } from '@fourtwelve/verdict'
import { explainVerdict } from '../result-text.ts'

/** The obstacle (a reason for not passing) for all jobs that fail or miss a write, and for failed steps. */
export const HARM = 'harm'

interface Obstacles {
  readonly obstacles: readonly string[]
  readonly why: string | null
}

export function findObstacles(report: RunReport): Obstacles {
  const { result } = report
  if (result.verdict === 'pass') return { obstacles: [], why: null }
  if (result.verdict === 'inconclusive')
    return { obstacles: ['unknown'], why: `run is UNKNOWN: ${explainVerdict(result).replace(/\.$/, '')}` }
  if (result.verdict === 'fail')
    return {
      obstacles: [HARM],
      why: hasFinding(report, 'invariant-violated') ? 'an invariant is violated' : 'a step fails',
    }
  const missed = listMissed(report)
  const texts = missed.map(({ text }) => text)
  const isHarm =
    missed.length === 0 || missed.some(countsHarm) || hasFinding(report, 'wrong-jobs') || hasEndlessTime(report)
  return isHarm
    ? { obstacles: [HARM], why: describeHarm(report, missed) }
    : { obstacles: texts, why: `the jobs miss ${joinWords(texts)}` }
}

const hasFinding = ({ result }: RunReport, code: string): boolean => result.findings.some((one) => one.code === code)

const countsHarm = ({ metric: { name } }: Threshold): boolean =>
  name.endsWith('_jobs') || name === 'failed_412' || name === 'unexpected'

/** Returns whether a limit on time was missed only because of failed jobs, whose time counts as infinite. */
const hasEndlessTime = ({ evaluation }: RunReport): boolean =>
  evaluation.thresholds.some(({ holds, value }) => !holds && value === Infinity)

/**
 * Lists the missed thresholds that have decided the verdict. The list is empty if a repeat has decided it instead, with
 * a job that failed or read a stale value.
 */
function listMissed(report: RunReport): readonly Threshold[] {
  const { scenario, evaluation, range, unlucky, longer, unmet = [] } = report
  const select = (texts: readonly string[]): readonly Threshold[] =>
    scenario.expect.thresholds.filter(({ text }) => texts.includes(text))
  if (range?.failure != null) return range.failure.job === null ? select(range.failure.thresholds) : []
  if (unlucky?.harm != null) return unlucky.harm.job.outcome === 'right' ? unlucky.harm.thresholds : []
  const harm = longer?.harm ?? unmet.flatMap((one) => (one.outcome === 'harm' ? [one.harm] : []))[0]
  if (harm !== undefined) return harm.threshold === undefined ? [] : [harm.threshold]
  return select(evaluation.thresholds.flatMap(({ holds, text }) => (holds ? [] : [text])))
}

const OUTCOMES: Readonly<Record<FinishedJob['outcome'], string>> = {
  right: 'a job misses a threshold',
  failed: 'a job fails',
  'old-value': 'a job misses its own write',
  'missed-hand-over': "a job misses another job's write",
}

function describeHarm(report: RunReport, missed: readonly Threshold[]): string {
  const cause = findDecisiveCause(report)
  const job = report.range?.failure?.job ?? report.unlucky?.harm?.job ?? listDecisiveJobs(report)[0]
  const harm =
    cause === null
      ? job === undefined
        ? 'a job fails or misses a write'
        : OUTCOMES[job.outcome]
      : describeCause(cause)
  const allowances = missed.filter((one) => countsHarm(one) && one.limit > 0).map(({ text }) => text)
  return allowances.length === 0 ? harm : `${harm}, too often for ${joinWords(allowances)}`
}

function describeCause({ kind, status }: CountedCause): string {
  const event = status === 0 ? 'a job loses its connection' : `a job gets a ${status}`
  switch (kind) {
    case 'retries-ended':
      return `${event} in its last attempt`
    case 'not-retried':
      return `${event}, and does not retry`
    case 'timed-out':
      return "a job reaches its client's timeout"
    case 'missing-write':
      return `${event} from a node that lacks a write`
  }
}
