/** Builds the data for the page of `compare --report`. */

import {
  applyMitigation,
  builtInWorkload,
  isBaseline,
  listChanges,
  type ComparedMitigation,
  type MitigationResult,
} from '@fourtwelve/comparison'
import {
  ANSWERS,
  countWrong,
  createRecorder,
  createScale,
  drawJob,
  getHandleLag,
  isSameJob,
  lacksProblem,
  listWorstJobs,
  RUNS_SEARCHED_MAX,
  SEVERITY,
  writePageAdvice,
  zoneKindsOf,
  type ComparedAgain,
  type JobName,
  type ComparedRow,
  type ComparisonData,
  type Recording,
} from '@fourtwelve/page'
import {
  CLIENT_COLUMNS,
  clientCells,
  listExclusions,
  listMainResults,
  describeSetup,
  describeWholeLag,
  comparisonJson,
  showsMiss,
  type ComparisonReport,
} from '@fourtwelve/report'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { AS_WRITTEN, hasOwnRetries, hasHandOver, type Scenario } from '@fourtwelve/scenario'
import { isDeepStrictEqual } from 'node:util'
import type { Mask } from '../masking/mask.ts'
import { maskScenario } from '../masking/same-result.ts'
import { readPlayground } from './write-page.ts'

/** `commandWithLag` ends in `--lag`. The page appends a lag, to show how to repeat the comparison at that lag. */
export function comparisonData(report: ComparisonReport, commandWithLag: string, mask: Mask): ComparisonData {
  const { scenario, runtime, results } = report
  const { workload, seed, rows, recommendation, command } = comparisonJson(report)
  const lag = getHandleLag(scenario.lag)
  const main = listMainResults(report)
  // Only the main rows are recorded, which keeps the page small. A live comparison needs all, as its page simulates
  // nothing.
  const drawn = results.filter((result) => runtime === 'live' || main.length === 0 || main.includes(result))
  const lead = chooseLead(drawn)
  const seeded = findTellingRun(lead, scenario, report.runs)
  const recorded = results.map((result) => (drawn.includes(result) ? record(result, seeded) : undefined))
  const job = chooseJob(
    recorded[results.findIndex((result) => result === lead)]?.recording,
    recorded.flatMap((one) => one?.recording ?? []),
  )
  const embedded = runtime === 'live' ? null : maskScenario(scenario, mask)
  return {
    view: 'comparison',
    title: `compare ${workload}`,
    seed,
    result: report.result,
    workload: describeSetup(report),
    advice: report.result.verdict === 'pass' ? writePageAdvice(report) : null,
    clients: {
      titles: CLIENT_COLUMNS.map(({ title }) => title),
      rows: recommendation === null ? [] : clientCells(report),
    },
    main: main.map(({ mitigation }) => mitigation.name),
    exclusions: listExclusions(report, results),
    hasHandOver: hasHandOver(scenario.clients),
    range: null,
    scenarios: [],
    rows: rows.map((row, at): ComparedRow => ({
      mitigation: row.mitigation,
      ...(row.mitigation === 'none' && scenario.clients.some(hasOwnRetries) && { title: AS_WRITTEN }),
      phrase: results[at]?.mitigation.changes.map(({ phrase }) => phrase).join(', and ') ?? '',
      change: row.change,
      failed: row.failed_share,
      oldValue: row.old_value_share,
      missedHandOver: row.missed_hand_over_share,
      time: row.job_time_ms.p95,
      jobs: row.jobs,
      busy: row.active_busy,
      standbyBusy: row.standby_busy,
      code: row.code,
      cost: (results[at] === undefined ? [] : listChanges(results[at].mitigation, scenario))
        .map(({ cost }) => cost(scenario))
        .join(' ')
        .trim(),
      limit: row.verdict === 'unconfirmed' ? 'unconfirmed' : neverFails(results[at]) ? 'any' : row.holds_up_to_ms,
      missesThreshold: row.wrong_share === 0 && results[at] !== undefined && showsMiss(results[at], scenario),
      picture:
        recorded[at] === undefined
          ? null
          : drawJob(mask.data(recorded[at].recording), job, zoneKindsOf(recorded[at].changed), lag.time),
      curve: [],
    })),
    command,
    lag,
    ...(lag.kind === 'random' && { randomLag: describeWholeLag(scenario) }),
    again: embedded && prepareOtherLags(embedded, commandWithLag),
    ...(embedded === null && runtime !== 'live' && { needsValues: true }),
  }
}

/** The page draws stale reads apart from failures, so its limit is that of failures alone. */
const neverFails = (result?: ComparedMitigation): boolean => result?.limit === 'any' && result.isUnconfirmed !== true

/** Collects what the page needs to compare at other lags. Only the default workload has precomputed results. */
const prepareOtherLags = (scenario: Scenario, command: string): ComparedAgain => ({
  scenario,
  command,
  sweep: isUsualJob(scenario) ? sweepOfPlayground(scenario) : {},
})

/** Whether a scenario is the built-in workload `job`, with any constant lag. */
function isUsualJob(scenario: Scenario): boolean {
  const usual = builtInWorkload('job', [])
  return (
    getHandleLag(scenario.lag).kind === 'constant' &&
    'scenario' in usual &&
    isDeepStrictEqual({ ...scenario, lag: null }, { ...usual.scenario, lag: null })
  )
}

function sweepOfPlayground(scenario: Scenario): ComparedAgain['sweep'] {
  const { lags, answers } = readPlayground().sweep
  const at = createScale(getHandleLag(scenario.lag).time).lags.map((lag) => lags.indexOf(lag))
  return Object.fromEntries(
    ANSWERS.map(({ key, mitigation }) => [mitigation, at.map((nth) => answers[key]?.[nth] ?? null)]),
  )
}

interface RecordedResult {
  readonly recording: Recording
  readonly changed: Scenario
}

function record({ mitigation }: MitigationResult, scenario: Scenario): RecordedResult {
  const changed = applyMitigation(mitigation, scenario)
  if (changed === null) throw new Error(`${mitigation.name} does not apply`)
  const recorder = createRecorder()
  runWorkload(changed, { observe: recorder.observe, onJob: recorder.job })
  return { recording: recorder.recording(), changed }
}

/** Returns the row whose problem the timelines show: the baseline, or else another row with failed or stale jobs. */
function chooseLead(results: readonly MitigationResult[]): MitigationResult | undefined {
  const wrong = results.filter((result) => countWrong(result.totals) > 0)
  return (
    wrong.find(({ mitigation }) => isBaseline(mitigation)) ?? wrong.find(({ totals }) => totals.failed > 0) ?? wrong[0]
  )
}

/**
 * Searches the first runs for one that shows the problem of the row `lead`, and gives the scenario its seed, if any.
 */
function findTellingRun(lead: MitigationResult | undefined, scenario: Scenario, runs: number): Scenario {
  if (lead === undefined || runs === 1) return scenario
  const seeded = Array.from({ length: Math.min(runs, RUNS_SEARCHED_MAX) }, (_, nth) => ({
    ...scenario,
    seed: scenario.seed + nth,
  }))
  return seeded.find((one) => !lacksProblem(record(lead, one).recording, lead.totals)) ?? scenario
}

/** At most this many jobs are considered for the timelines. */
const CANDIDATES_MAX = 200

/**
 * Chooses the job that the timelines show. Among the worst jobs in `lead`, it prefers the one that the fewest
 * mitigations help, and then the slowest. Only the first half is considered, so that other jobs follow it.
 */
function chooseJob(lead: Recording | undefined, recordings: readonly Recording[]): JobName | undefined {
  const worst = lead === undefined ? [] : listWorstJobs(lead)
  const jobs = worst.length > 0 ? worst : (recordings[0]?.jobs ?? [])
  const candidates = jobs.slice(0, Math.min(CANDIDATES_MAX, Math.ceil(jobs.length / 2)))
  const scores = candidates.map((candidate) =>
    recordings.reduce((sum, { jobs: recordedJobs, ended }) => {
      const job = recordedJobs.find((one) => isSameJob(one, candidate))
      return job === undefined
        ? sum - SEVERITY.failed * ended
        : sum + SEVERITY[job.outcome] * ended + job.ended - job.began
    }, 0),
  )
  return candidates[scores.indexOf(Math.max(...scores))]
}
