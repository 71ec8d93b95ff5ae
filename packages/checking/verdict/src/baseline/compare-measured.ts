/** Compares jobs that were measured in real time, and that no simulation can repeat, such as those of a real server. */

import { listFindings } from '@fourtwelve/checker'
import { joinWords } from '@fourtwelve/text'
import { compareSamples } from '../figures/compare-samples.ts'
import { describeMachine, listTolerances, type Compared, type Side } from '../figures/comparison.ts'
import { FIGURES, type FigureChange, type Tolerances } from '../figures/figures.ts'
import type { Sample, SavedSample } from '../figures/sample.ts'
import { listChangeFindings, listEditFindings, skipComparison } from './change-findings.ts'

/**
 * The percentiles that are compared. Each needs `jobs` jobs in both samples, so that five lie above it. A rise of up to
 * `slackMs` is accepted, because two runs on one server differ by that much. Without enough jobs, a rise counts only if
 * it is clearly worse, or above OUTLIER_MS.
 */
const PERCENTILES = [
  { figure: 'job_time_p50_ms', percent: 50, jobs: 10, slackMs: 2 },
  { figure: 'job_time_p95_ms', percent: 95, jobs: 100, slackMs: 10 },
  { figure: 'job_time_p99_ms', percent: 99, jobs: 500, slackMs: 20 },
] as const
const OUTLIER_MS = 100

/** Lists the percentiles above the median for which this number of jobs is too small. */
export const listUnsupportedPercents = (jobs: number): readonly number[] =>
  PERCENTILES.flatMap((one) => (one.percent > 50 && jobs < one.jobs ? one.percent : []))

interface MeasuredOptions {
  readonly tolerances: Tolerances
  /** The differences between the setups of the two runs, with one text for each. */
  readonly edits: readonly string[]
  /** Advice that tells the user how to get a decision on a figure that is undecided. */
  readonly advice: string
  /**
   * Makes a percentile with too few jobs ignore even a rise above OUTLIER_MS, which one slow process start can cause.
   */
  readonly ignoresOutliers?: true
}

const readRise = ({ before, after }: FigureChange): number =>
  before === after ? 0 : (after ?? Infinity) - (before ?? Infinity)

/**
 * Turns a worse percentile into an undecided one if a busy machine can explain its rise. `noiseMs` is the delay that
 * the machine may have added to the median. The slowest jobs are delayed far more, so the `slackMs` of each percentile
 * is scaled by the ratio of `noiseMs` to the median's `slackMs`.
 */
function doubtTail(change: FigureChange, noiseMs: number): FigureChange {
  const slackMs = PERCENTILES.find(({ figure }) => figure === change.figure)?.slackMs
  const isExplained = slackMs !== undefined && readRise(change) <= (slackMs * noiseMs) / PERCENTILES[0].slackMs
  return change.outcome === 'worse' && isExplained ? { ...change, outcome: 'undecided' } : change
}

function compareClient(
  client: string,
  before: SavedSample,
  after: Sample,
  { tolerances, ignoresOutliers }: MeasuredOptions,
): readonly FigureChange[] {
  const noiseMs = Math.max(before.noise_ms, after.noise_ms)
  const changes = compareSamples(before, after, tolerances, client).map((change) => doubtTail(change, noiseMs))
  return changes.flatMap((change): readonly FigureChange[] => {
    const percentile = PERCENTILES.find(({ figure }) => figure === change.figure)
    if (percentile === undefined) return [change]
    const isUnsupported = Math.min(before.jobs, after.jobs) < percentile.jobs
    if (isUnsupported && ignoresOutliers && percentile.percent > 50) return []
    if (isUnsupported)
      return change.outcome === 'worse' || (change.outcome === 'undecided' && readRise(change) > OUTLIER_MS)
        ? [change]
        : []
    const isAccepted =
      change.outcome !== 'ok' &&
      change.invalid === undefined &&
      tolerances.byFigure[change.figure] === undefined &&
      readRise(change) <= percentile.slackMs
    return [isAccepted ? { ...change, outcome: 'ok', is_accepted: true } : change]
  })
}

/** Compares each client with the baseline's client of the same name. A figure that the baseline lacks is left out. */
export function compareMeasured(
  before: Pick<Side<SavedSample>, 'origin' | 'samples'>,
  after: Pick<Side, 'origin' | 'samples'>,
  options: MeasuredOptions,
): Compared {
  const { tolerances, edits, advice } = options
  const [savedOn, measuredOn] = [describeMachine(before.origin), describeMachine(after.origin)]
  if (savedOn !== measuredOn)
    return skipComparison(
      `The baseline was measured from ${savedOn}, but this result from ${measuredOn}. Measure both from one machine.`,
    )
  if (![...before.samples.values()].every(({ valid }) => valid))
    return skipComparison('The figures of the baseline are not valid. Measure them again.')
  if (![...after.samples.values()].every(({ valid }) => valid)) return skipComparison('The new figures are not valid.')
  const clients = [...new Set([...after.samples.keys(), ...before.samples.keys()])].filter((name) => name !== null)
  const changes: FigureChange[] = []
  const doubts: string[] = []
  const notes: string[] = []
  for (const client of clients) {
    const [from, to] = [before.samples.get(client), after.samples.get(client)]
    if (from === undefined || to === undefined) {
      doubts.push(`Only ${to === undefined ? 'the baseline' : 'this run'} has the client ${client}.`)
      continue
    }
    const own = from.jobs > 0 && to.jobs > 0 ? compareClient(client, from, to, options) : []
    changes.push(...own)
    const lacking = PERCENTILES.filter(({ figure }) => !own.some((change) => change.figure === figure))
    const needs = joinWords(lacking.map(({ figure, jobs }) => `${jobs} jobs for the ${FIGURES[figure].flag}`))
    const text = `${clients.length > 1 ? `For ${client}, both` : 'Both'} results need ${needs}.`
    // A percentile with too few jobs makes the result inconclusive only if it is the median or has its own tolerance.
    const isNeeded = lacking.some(
      ({ figure }) => figure === 'job_time_p50_ms' || Number.isFinite(tolerances.byFigure[figure]),
    )
    if (lacking.length > 0) (isNeeded ? doubts : notes).push(text)
  }
  if (changes.length === 0) return skipComparison(doubts.join(' ') || 'No client has run a job.')
  const comparison = { origin: before.origin, ...listTolerances(tolerances), changes, edits }
  const introduce = (texts: readonly string[]): string | null =>
    texts.length === 0 ? null : `Not all was compared. ${texts.join(' ')}`
  return {
    comparison,
    findings: [
      ...listChangeFindings(comparison, advice),
      ...listFindings('not-compared', 'inconclusive', introduce(doubts)),
      ...listFindings('few-jobs', 'note', introduce(notes)),
      ...listEditFindings(edits),
    ],
  }
}
