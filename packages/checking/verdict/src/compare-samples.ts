/** Decides for each figure whether it has become worse than in a baseline, by more than chance or noise explains. */

import { SAMPLED_PERCENTS, type Sample } from './sample.ts'

export interface FigureChange {
  readonly figure: keyof typeof FIGURES
  /** A time is null if it falls on a failed job. */
  readonly before: number | null
  readonly after: number | null
  /** `ok` means that the figure is within the tolerance, or better. */
  readonly outcome: 'ok' | 'undecided' | 'worse'
}

/** Maps the name of each figure in JSON to its name in text. */
export const FIGURES = {
  job_time_p50_ms: 'job time p50',
  job_time_p95_ms: 'job time p95',
  job_time_p99_ms: 'job time p99',
  failed_share: 'failed jobs',
  stale_share: 'stale jobs',
  forwarded_share: 'forwarded jobs',
  active_requests_per_job: 'active node load',
} as const

/** A difference must exceed this many standard errors. Chance does that in about 1 of 740 tests. */
const Z_MIN = 3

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
function hasRisen(before: Sample, after: Sample, from: Moments, to: Moments): boolean {
  // Runs with the same draws differ only in what each job draws for itself.
  const hasSameDraws = before.seed !== null && before.seed === after.seed && before.draws === after.draws
  const countIndependent = ({ jobs, draws }: Sample): number => (hasSameDraws ? jobs : Math.min(jobs, draws ?? jobs))
  const [m, n] = [countIndependent(before), countIndependent(after)]
  const pool = (key: keyof Moments): number => (m * from[key] + n * to[key]) / (m + n)
  const weight = 1 / m + 1 / n
  const noise = Math.max(before.noise_share, after.noise_share) * Math.max(1, to.mean)
  const rise = to.mean - from.mean - noise - weight / 2
  return rise > Z_MIN * Math.sqrt(Math.max(0, pool('square') - pool('mean') ** 2) * weight)
}

/** `tolerance` is a share, such as 0.1. Both samples must have jobs. */
export function compareSamples(before: Sample, after: Sample, tolerance: number): readonly FigureChange[] {
  const judge = (figure: FigureChange['figure'], from: number, to: number, isDecided: boolean): FigureChange => ({
    figure,
    before: Number.isFinite(from) ? from : null,
    after: Number.isFinite(to) ? to : null,
    outcome: to <= from + from * tolerance || to <= from ? 'ok' : isDecided ? 'worse' : 'undecided',
  })
  const readTime = ({ job_time_ms }: Sample, percent: number): number => job_time_ms[`p${percent}`] ?? Infinity
  const compareTime = (percent: 50 | 95 | 99): FigureChange => {
    const time = readTime(after, percent)
    // A percentile has risen if more jobs than before are slower than some cut between its two values.
    const isDecided = SAMPLED_PERCENTS.some((earlier) => {
      const cut = readTime(before, earlier) * (1 + tolerance) + Math.max(before.noise_ms, after.noise_ms)
      const later = SAMPLED_PERCENTS.find((one) => readTime(after, one) > cut) ?? 100
      const [from, to] = [fromShare(1 - earlier / 100), fromShare(1 - later / 100)]
      return earlier >= percent && cut < time && hasRisen(before, after, from, to)
    })
    return judge(`job_time_p${percent}_ms`, readTime(before, percent), time, isDecided)
  }
  const compareMean = (figure: FigureChange['figure'], read: (sample: Sample) => Moments): FigureChange =>
    judge(figure, read(before).mean, read(after).mean, hasRisen(before, after, read(before), read(after)))
  return [
    compareTime(50),
    compareTime(95),
    compareTime(99),
    compareMean('failed_share', (one) => fromShare(one.failed_jobs / one.jobs)),
    compareMean('stale_share', (one) => fromShare(one.stale_jobs / one.jobs)),
    compareMean('forwarded_share', (one) => fromShare(one.forwarded_jobs / one.jobs)),
    compareMean('active_requests_per_job', (one) => ({
      mean: one.active_requests / one.jobs,
      square: one.active_squares / one.jobs,
    })),
  ]
}
