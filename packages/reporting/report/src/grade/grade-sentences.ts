/** The sentences that the outputs of `grade` share: the terminal, Markdown, JUnit XML and the HTML page. */

import { dialectOf } from '@fourtwelve/protocol'
import { count, countOutOf, joinWords, type Status } from '@fourtwelve/text'
import {
  ONLY_QUICK_FAILOVER,
  type GradedDifference,
  type GradedRequest,
  type GradedTrial,
  type GradeReport,
  type TrialName,
} from './grade-report.ts'

/** Formats a duration, such as `40 ms` or `1.2 s`. */
export const formatWait = (ms: number): string => (ms < 999.5 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`)

/** Returns whether grading stopped early, because the client's run in the last listed trial could not be judged. */
export const isStopped = ({ result, incomplete }: GradeReport): boolean =>
  result === 'inconclusive' && incomplete.length === 0

/**
 * Returns the status that the verdict line shows. The result `pass` is shown as `unchecked` unless the client passed at
 * least one trial with a fault. Doubtful waits make it `unchecked` too, because a faster client might have failed.
 */
export function findGradeStatus({ result, trials }: GradeReport): Status {
  if (result !== 'pass') return result === 'fail' ? 'fail' : 'unknown'
  if (trials.some((trial) => trial.has_doubtful_waits)) return 'unchecked'
  return trials.slice(1).some((trial) => trial.result === 'pass') ? 'pass' : 'unchecked'
}

export function describeResult({ result, coverage }: GradedTrial): string {
  if (coverage === 'not-applicable') return 'does not apply'
  return coverage === 'partial' || result === 'not-exercised' ? 'not fully tested' : result
}

/**
 * Returns the sentence that sums up the grade, such as `The client passes 9 of 9 trials.` The baseline is not counted
 * as a trial, because it injects no fault.
 */
export function writeGradeHeadline(report: GradeReport): string {
  const trials = report.trials.slice(1)
  if (isStopped(report))
    return trials.length === 0
      ? 'The client cannot be graded, because it does not pass the baseline.'
      : `The client cannot be graded, because its run in ${trials.at(-1)?.name} cannot be judged.`
  if (report.incomplete.includes('baseline'))
    return 'The client sent a request only in its first run, so it is untested.'
  if (report.incomplete.length > 0)
    return `The client was not fully tested in ${joinWords(report.incomplete)}, which --strict requires.`
  const countResults = (wanted: string): number => trials.filter((trial) => describeResult(trial) === wanted).length
  const causes = groupByCause(report).length
  if (causes > 0) {
    const reasons = countResults('fail') === 1 ? '' : `, for ${count(causes, 'reason')}`
    return `The client fails ${countOutOf(countResults('fail'), trials.length, 'trial')}${reasons}.`
  }
  const doubted = trials.filter((trial) => trial.has_doubtful_waits).map(({ name }) => name)
  if (doubted.length > 0) return `The client fails no trial, but may not have waited in ${joinWords(doubted)}.`
  const [passed, partial] = [countResults('pass'), countResults('not fully tested')]
  const inapplicable = trials.length - passed - partial
  if (passed + partial === 0) return 'The client works without faults, but no fault could be injected.'
  if (passed === trials.length) return `The client passes ${countOutOf(passed, passed, 'trial')}.`
  const tallies = [
    ...(passed === 0 ? [] : [`${passed} passed`]),
    ...(partial === 0 ? [] : [`${partial} ${partial === 1 ? 'was' : 'were'} not fully tested`]),
    ...(inapplicable === 0 ? [] : [`${inapplicable} ${inapplicable === 1 ? 'does' : 'do'} not apply`]),
  ]
  return `The client fails ${countOutOf(0, trials.length, 'trial')}: ${joinWords(tallies)}.`
}

/** A group of failed trials whose fixes have the same title, so that one change fixes them all. */
export type FailureGroup = readonly [GradedTrial, ...GradedTrial[]]

export function groupByCause({ trials }: GradeReport): readonly FailureGroup[] {
  const groups = new Map<string, FailureGroup>()
  for (const trial of trials.filter(({ result }) => result === 'fail')) {
    const cause = trial.fix?.title ?? trial.reason
    const earlier = groups.get(cause)
    groups.set(cause, earlier === undefined ? [trial] : [...earlier, trial])
  }
  return [...groups.values()]
}

export const describeDifference = ({ text, ignore }: GradedDifference): string =>
  ignore === null ? text : `${text} If that is intended, add ${ignore}`

/**
 * Returns the warnings that qualify the overall result, which say what the trials did not test or could not observe.
 */
export function listGradeCaveats(report: GradeReport): readonly string[] {
  const { trials, failover, only_root_token: hasOnlyRootToken } = report
  if (isStopped(report)) return []
  const isQuickPass = failover === 'quick' && trials.some((each) => isFailoverTrial(each) && each.result === 'pass')
  const needingTokens = trials.flatMap((each) =>
    each.result === 'not-exercised' && TOKEN_TRIALS.includes(each.name) ? [each.name] : [],
  )
  const quick = `It has survived only a quick failover. In ${dialectOf(report).product}, a crash stops writes for about 10 s: test that with --failover real${report.real_server === undefined ? '' : ', which works only without --real-server'}.`
  const root = `It only used the root token, which left untested: ${['its policies', ...needingTokens].join(', ')}. If it can log in, add --no-token.`
  const gaps = [...new Set(trials.map(({ untested }) => untested))].flatMap((gap) => {
    const names = trials.filter(({ untested }) => untested === gap).map(({ name }) => name)
    return gap === null || gap === ONLY_QUICK_FAILOVER ? [] : [`${names.join(', ')}: ${gap}`]
  })
  return [...gaps, ...(isQuickPass ? [quick] : []), ...(hasOnlyRootToken ? [root] : []), ...report.warnings]
}

const TOKEN_TRIALS: readonly TrialName[] = ['new-token', 'long-lag', 'stuck-standby', 'bad-login']
const isFailoverTrial = ({ name }: GradedTrial): boolean => name === 'step-down' || name === 'crash'

/**
 * Adds a number to the name of a repeated request. For example, `GET secret/data/app #2` is the second request with
 * that method and path.
 */
export const nameRequest = (request: string, occurrence: number): string =>
  occurrence === 1 ? request : `${request} #${occurrence}`

/** The maximum number of waits that the note on retries lists. */
const WAITS_SHOWN = 8

/**
 * Returns notes on the client's measured retries, and on whether the failover trials used quick or realistic timing.
 */
export function listGradeNotes(report: GradeReport): readonly string[] {
  if (isStopped(report)) return []
  const timing = describeFailover(report.failover, dialectOf(report).product)
  return [...listLagNotes(report), ...(report.trials.some(isFailoverTrial) ? [timing] : [])]
}

/**
 * Returns sentences on how the client retried in the trial `stuck-standby`, and on the longest lag that it survives. If
 * the client gave up without a retry, a single sentence says so. The list is empty if the trial measured neither.
 */
export function listLagNotes(report: GradeReport): readonly string[] {
  const { trials, longest_lag: lag } = report
  if (lag === null) return []
  const { status } = dialectOf(report).behind
  const waits = trials.find(({ name }) => name === 'stuck-standby')?.waits_ms ?? []
  if (waits.length === 0) return lag.at_least ? [] : [`It does not retry a ${status}, so the first one makes it fail.`]
  const shown = `${waits.slice(0, WAITS_SHOWN).map(formatWait).join(', ')}${waits.length > WAITS_SHOWN ? ', …' : ''}`
  const atLeast = lag.at_least ? 'at least ' : ''
  return [
    `Retries of a ${status}: ${atLeast}${waits.length}, after waits of ${shown}.`,
    `Longest lag that it survives: ${atLeast}${formatWait(lag.ms)}.`,
  ]
}

/** Returns hints on what to try if the client does not even work without faults (the baseline). */
export function listBaselineHints(report: GradeReport): readonly string[] {
  const [baseline, ...others] = report.trials
  if (!isStopped(report) || baseline === undefined || others.length > 0) return []
  return [
    'the command must use VAULT_ADDR, and exit with 0 each time that it runs',
    'create the users, roles and secrets that it needs with --config or --setup',
    ...(baseline.repeat.includes(' --until ') ? [] : ['for a daemon, add --until']),
  ]
}

const describeFailover = (timing: GradeReport['failover'], product: string): string =>
  timing === 'quick'
    ? 'Failover timing: quick. Each request failed once, so a retry would find a new active node.'
    : `Failover timing: real. Requests failed until another node was active, which took as long as in ${product}.`

export const REQUEST_TITLES: readonly string[] = ['time', 'waited', 'node', 'request', 'response']

export const listRequestCells = (request: GradedRequest): readonly string[] => [
  `${(request.at_ms / 1000).toFixed(3)} s`,
  request.wait_ms === null ? '' : formatWait(request.wait_ms),
  request.node,
  `${request.method} ${request.path}`,
  request.status === 0 ? 'no response' : `${request.status} ${request.error}`.trim(),
]

/** The maximum number of requests that `selectRequests` returns. Up to `SHOWN_BEFORE` of them precede the fault. */
const REQUESTS_SHOWN = 10
const SHOWN_BEFORE = 2

/** Returns the last attempt at the request that failed the trial, or else the last request that got a fault. */
export function findLastAttempt({ requests, positions }: GradedTrial): GradedRequest | undefined {
  const failed = positions.find(({ result }) => result === 'fail')?.position
  const attempts = requests.filter(({ position }) => position === failed)
  return attempts.some(({ met_fault }) => met_fault) ? attempts.at(-1) : requests.findLast(({ met_fault }) => met_fault)
}

/** Returns the requests to show for a trial, which always include the last attempt at the request that failed. */
export function selectRequests(trial: GradedTrial): readonly GradedRequest[] {
  const { requests, positions } = trial
  const failed = positions.find(({ result }) => result === 'fail')?.position
  const own = requests.findIndex(({ met_fault, position }) => met_fault && position === failed)
  const first = own === -1 ? requests.findIndex(({ met_fault }) => met_fault) : own
  const start = Math.max(0, first === -1 ? requests.length - REQUESTS_SHOWN : first - SHOWN_BEFORE)
  const shown = requests.slice(start, start + REQUESTS_SHOWN)
  const last = findLastAttempt(trial)
  return last === undefined || shown.includes(last) ? shown : shown.with(-1, last)
}

export const describeOmitted = ({ request_count: all }: GradedTrial, shown: number): string | null =>
  shown < all ? `These are ${shown} of its ${count(all, 'request')}.` : null

/**
 * Returns the name of an earlier trial whose fix has the same code snippet, or null if there is none. This lets the
 * report print each snippet only once.
 */
export function findSameFix({ trials }: GradeReport, { name, fix }: GradedTrial): TrialName | null {
  const text = fix?.lines?.text
  const first = trials.find((other) => text !== undefined && other.fix?.lines?.text === text)
  return first === undefined || first.name === name ? null : first.name
}

/** Returns the trials whose details are shown: the failed ones, and the one at which grading stopped early, if any. */
export const listFailures = (report: GradeReport): readonly GradedTrial[] =>
  report.trials.filter((trial) => trial.result === 'fail' || (isStopped(report) && trial === report.trials.at(-1)))
