/** Decides for each figure whether it has become worse than in a baseline, by more than chance or noise explains. */

import { isOk, type Figure, type FigureChange, type Tolerances } from './figures.ts'
import { SAMPLED_PERCENTS, type Sample, type SavedSample } from './sample.ts'

/** A difference must exceed this many standard errors. Chance does that in about 1 of 740 tests. */
const Z_MIN = 3

/**
 * More 412s are accepted as the cost of better retries if the p95, or the share of failed jobs, falls to this fraction
 * of its earlier value.
 */
const GAIN = { p95: 2 / 3, failed: 0.9 }

/**
 * Limits the default tolerance for the shares of failed and stale jobs. If most jobs are harmed already, 10% more could
 * be all the remaining ones. The tolerance therefore applies to at most the share `ofOthers` of the unharmed jobs: with
 * a tolerance of 10%, up to 2% of them may be harmed too.
 */
const HARM: { readonly figures: readonly Figure[]; readonly ofOthers: number } = {
  figures: ['failed_share', 'stale_share'],
  ofOthers: 0.2,
}

/** The mean of a number that each job has, and the mean of its square. For a share, the number is 0 or 1. */
interface Moments {
  readonly mean: number
  readonly square: number
}

const fromShare = (share: number): Moments => ({ mean: share, square: share })

/**
 * Tests whether a mean has risen, with the pooled variance and a continuity correction. For shares, this is the usual
 * test of two proportions.
 */
function hasRisen(before: SavedSample, after: SavedSample, from: Moments, to: Moments): boolean {
  // Jobs that share a random lag or fault are not independent, so the sample size is the number of such draws. If both
  // runs have had the same draws, these cannot explain a difference, and every job counts.
  const hasSameDraws = before.seed !== null && before.seed === after.seed && before.draws === after.draws
  const countIndependent = ({ jobs, draws }: SavedSample): number =>
    hasSameDraws ? jobs : Math.min(jobs, draws ?? jobs)
  const [m, n] = [countIndependent(before), countIndependent(after)]
  const pool = (key: keyof Moments): number => (m * from[key] + n * to[key]) / (m + n)
  const weight = 1 / m + 1 / n
  const noise = Math.max(before.noise_share, after.noise_share) * Math.max(1, to.mean)
  const rise = to.mean - from.mean - noise - weight / 2
  return rise > Z_MIN * Math.sqrt(Math.max(0, pool('square') - pool('mean') ** 2) * weight)
}

const isWithin = (from: number, to: number, tolerance: number): boolean =>
  tolerance === Infinity || to <= from || to <= from + from * tolerance

const readTime = ({ job_time_ms }: SavedSample, percent: number): number => job_time_ms[`p${percent}`] ?? Infinity

const readFailed = ({ failed_jobs, jobs }: SavedSample): Moments => fromShare(failed_jobs / jobs)

function failsLess(before: SavedSample, after: Sample): boolean {
  const [from, to] = [readFailed(before), readFailed(after)]
  return to.mean < from.mean * GAIN.failed || hasRisen(after, before, to, from)
}

function hasGained(before: SavedSample, after: Sample): boolean {
  const p95 = { before: readTime(before, 95), after: readTime(after, 95) }
  return failsLess(before, after) || (p95.after < p95.before && p95.after <= p95.before * GAIN.p95)
}

/** Returns whether significantly more jobs than before exceed some time between the old and the new percentile. */
function hasTimeRisen(before: SavedSample, after: Sample, percent: number, tolerance: number): boolean {
  return SAMPLED_PERCENTS.some((earlier) => {
    const cut = readTime(before, earlier) * (1 + tolerance) + Math.max(before.noise_ms, after.noise_ms)
    const later = SAMPLED_PERCENTS.find((one) => readTime(after, one) > cut) ?? 100
    const [from, to] = [fromShare(1 - earlier / 100), fromShare(1 - later / 100)]
    return earlier >= percent && cut < readTime(after, percent) && hasRisen(before, after, from, to)
  })
}

/**
 * Returns the samples of only the jobs that succeeded, if the percentile falls on a failed job in both samples and
 * would so hide any slowdown. Returns null if fewer jobs fail than before, because the rescued jobs may rightly be
 * slow.
 */
function selectSucceeded(before: SavedSample, after: Sample, percent: number): readonly [SavedSample, Sample] | null {
  const isHidden = [before, after].every((one) => readTime(one, percent) === Infinity && (one.succeeded?.jobs ?? 0) > 0)
  return isHidden && !failsLess(before, after)
    ? [
        { ...before, ...before.succeeded },
        { ...after, ...after.succeeded },
      ]
    : null
}

/** Compares each figure that the earlier sample has. Both samples must have jobs. */
export function compareSamples(
  before: SavedSample,
  after: Sample,
  { common, byFigure, slackMs = 0 }: Tolerances,
  client: string | null,
): readonly FigureChange[] {
  const findTolerance = (figure: Figure, from: number): number =>
    byFigure[figure] ??
    (HARM.figures.includes(figure) ? common * Math.min(1, (HARM.ofOthers * (1 - from)) / from) : common)
  const judge = (figure: Figure, from: number, to: number, isDecided: boolean): FigureChange => ({
    client,
    figure,
    before: Number.isFinite(from) ? from : null,
    after: Number.isFinite(to) ? to : null,
    outcome: isWithin(from, to, findTolerance(figure, from)) ? 'ok' : isDecided ? 'worse' : 'undecided',
  })
  const compareTime = (percent: 50 | 95 | 99): readonly FigureChange[] => {
    if (!(`p${percent}` in before.job_time_ms)) return []
    const figure = `job_time_p${percent}_ms` as const
    const tolerance = byFigure[figure] ?? common
    const succeeded = selectSucceeded(before, after, percent)
    const [from, to] = succeeded ?? [before, after]
    const change: FigureChange = {
      ...judge(figure, readTime(from, percent), readTime(to, percent), hasTimeRisen(from, to, percent, tolerance)),
      ...(succeeded && { is_of_succeeded: true }),
    }
    const invalid = (['before', 'after'] as const).filter((side) =>
      (side === 'before' ? before : after).invalid_percentiles.includes(percent),
    )
    if (invalid.length > 0) return [{ ...change, outcome: tolerance === Infinity ? 'ok' : 'undecided', invalid }]
    const rise = readTime(to, percent) - readTime(from, percent)
    return acceptIf(byFigure[figure] === undefined && rise <= slackMs, [change])
  }
  const compareMean = (figure: Figure, total: Total, squares: Total = total): readonly FigureChange[] => {
    const earlier = before[total]
    if (earlier === undefined) return []
    const to = { mean: after[total] / after.jobs, square: after[squares] / after.jobs }
    const mean = earlier / before.jobs
    // If the earlier sample lacks the sum of squares, it is assumed to have the same variance as the new sample.
    const square = (before[squares] ?? before.jobs * (mean ** 2 + to.square - to.mean ** 2)) / before.jobs
    return [judge(figure, mean, to.mean, hasRisen(before, after, { mean, square }, to))]
  }
  const forwarded = compareMean('forwarded_share', 'forwarded_jobs')
  // A tolerance for `forwarded` also covers the load that forwarding adds, unless `load` has a tolerance of its own.
  const acceptsForwarding =
    byFigure.forwarded_share !== undefined && byFigure.active_requests_per_job === undefined && forwarded.every(isOk)
  const isLoadForwarded = isWithin(readDirectLoad(before), readDirectLoad(after), common)
  return [
    ...compareTime(50),
    ...compareTime(95),
    ...compareTime(99),
    ...compareMean('failed_share', 'failed_jobs'),
    ...compareMean('stale_share', 'stale_jobs'),
    ...forwarded,
    ...acceptIf(
      acceptsForwarding && isLoadForwarded,
      compareMean('active_requests_per_job', 'active_requests', 'active_squares'),
    ),
    ...acceptIf(hasGained(before, after), compareMean('http_412_per_job', 'http_412', 'http_412_squares')),
  ]
}

type Total = keyof Sample & (`${string}_jobs` | `active_${string}` | `http_412${string}`)

/**
 * Returns the number of requests per job that went straight to the active node. If the sample lacks the number of
 * forwarded requests, each forwarded job counts as one such request.
 */
const readDirectLoad = ({ jobs, active_requests = 0, forwarded_jobs = 0, forwarded_requests }: SavedSample): number =>
  (active_requests - (forwarded_requests ?? forwarded_jobs)) / jobs

const acceptIf = (isAccepted: boolean, changes: readonly FigureChange[]): readonly FigureChange[] =>
  isAccepted
    ? changes.map((change) => (isOk(change) ? change : { ...change, outcome: 'ok', is_accepted: true }))
    : changes
