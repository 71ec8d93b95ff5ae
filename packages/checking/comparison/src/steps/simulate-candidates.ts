/** Simulates a random sample of jobs under each candidate, and decides how many runs that sample needs. */

import { getOrCreate, micros, type Micros } from '@fourtwelve/protocol'
import { hasHandOver } from '@fourtwelve/scenario'
import type { Candidate } from './choose-candidates.ts'
import { hasCertainHandOvers } from '../measuring/certain-hand-overs.ts'
import { JOBS_MIN } from '../measuring/fit-jobs.ts'
import { isBaseline, isEligible } from '../mitigations/mitigation.ts'
import { isUncertain, rank } from '../recommending/rank.ts'
import { addEffort } from '../recommending/recommend.ts'
import { addTotals, NO_JOBS, type JobTotals } from '../measuring/results.ts'
import { countRunsInRound, simulateRun, type RunWorkload } from '../measuring/sample.ts'
import type { Workload } from '../workloads/workload.ts'

export interface SampleOptions {
  /** The number of runs for each mitigation, or null for as many as the sample and the ranking need. */
  readonly runs: number | null
  readonly run: RunWorkload
  /** Skips the candidates that cannot appear in the advice. Apart from `order`, the recommendation stays the same. */
  readonly onlyMain?: boolean
  /** `all` counts the runs that are known to be needed, so it may rise. */
  readonly onProgress?: ((done: number, all: number) => void) | undefined
}

/** The samples of a comparison. Each run is simulated once, when it is first needed. */
export interface Samples {
  readonly runs: number
  readonly getTotals: (candidate: Candidate) => Promise<JobTotals>
  /** Returns the totals without any mitigation, even if `none` is not a candidate. */
  readonly getUnmitigated: () => Promise<JobTotals>
  /**
   * Simulates only the first runs, and returns a lower bound for the time of each job in the whole sample. Returns null
   * if those runs give no such bound.
   */
  readonly preview: (candidate: Candidate, firstRuns: number) => Promise<readonly Micros[] | null>
}

/** The highest number of runs that a user can ask for. */
export const RUNS_MAX = 1_000
/** With this many jobs, the 95% confidence interval of a share is at most 6 points to each side. */
const JOBS_MAX = 300
const RUNS_FOR_RANKING_MAX = 3
const CANDIDATES_PER_BATCH = 4

export async function simulateCandidates(
  candidates: readonly Candidate[],
  workload: Workload,
  options: SampleOptions,
): Promise<Samples> {
  const sample = createSampler(options)
  const runs = options.runs ?? (await countRuns(workload, candidates, sample, options.onlyMain === true))
  const baseline = candidates.find(({ mitigation }) => isBaseline(mitigation))
  const unmitigated = baseline ?? { changed: workload }
  return {
    runs,
    getTotals: (candidate) => sample(candidate, runs),
    getUnmitigated: () => sample(unmitigated, runs),
    async preview(candidate, firstRuns) {
      if (firstRuns >= runs || baseline === undefined || !hasEqualJobs(workload)) return null
      const [{ jobs }, { times, strata }] = await Promise.all([sample(baseline, runs), sample(candidate, firstRuns)])
      return strata === undefined ? [...Array<Micros>(jobs - times.length).fill(micros(0)), ...times] : null
    },
  }
}

/** Returns whether every mitigation finishes the same number of jobs, however slow it makes them. */
export const hasEqualJobs = (workload: Workload): boolean => startsEqualJobs(workload) && !hasHandOver(workload.clients)

const startsEqualJobs = ({ cooldown, clients }: Workload): boolean =>
  cooldown === 0 && clients.every(({ arrival }) => arrival.kind !== 'closed')

/** Extends a candidate's sample to at least this many runs, and returns its totals. */
type Sampler = (candidate: Pick<Candidate, 'changed'>, runs: number) => Promise<JobTotals>

function createSampler({ run, onProgress }: SampleOptions): Sampler {
  const samples = new Map<object, { runs: number; totals: Promise<JobTotals> }>()
  let [done, planned] = [0, 0]
  const addRun = async (earlier: Promise<JobTotals>, workload: Workload, nth: number): Promise<JobTotals> => {
    const sum = addTotals(await earlier, await simulateRun(workload, nth, run))
    done += 1
    onProgress?.(done, planned)
    return sum
  }
  return (candidate, runs) => {
    const sample = getOrCreate(samples, candidate, () => ({ runs: 0, totals: Promise.resolve(NO_JOBS) }))
    for (; sample.runs < runs; sample.runs += 1) {
      planned += 1
      sample.totals = addRun(sample.totals, candidate.changed, sample.runs)
    }
    return sample.totals
  }
}

/**
 * Adds runs with other seeds until they have enough jobs and cover the lag. An uncertain ranking can add a few more. If
 * some of the mitigations need another run, all do, so with `isLazy` the others are not simulated to find that out.
 */
async function countRuns(
  workload: Workload,
  candidates: readonly Candidate[],
  sample: Sampler,
  isLazy: boolean,
): Promise<number> {
  const inRound = countRunsInRound(workload)
  if (workload.isThinned === true) return inRound
  const eligible = candidates.filter(({ mitigation }) => isEligible(mitigation, workload))
  // The smallest changes come first, because they are the most likely to be shown.
  const deciding = (eligible.length > 0 ? eligible : candidates).toSorted(
    (a, b) => addEffort(a, workload) - addEffort(b, workload),
  )
  const batch = isLazy ? CANDIDATES_PER_BATCH : deciding.length
  if (isLazy && hasHandOver(workload.clients) && startsEqualJobs(workload)) {
    // A candidate whose hand-overs cannot fail has at least as many jobs as any candidate of the first batch, so it
    // need not be simulated to find the smallest sample.
    const counted = deciding.filter(({ changed }, at) => at < batch || !hasCertainHandOvers(changed))
    const samples =
      counted.length < deciding.length ? await Promise.all(counted.map((one) => sample(one, inRound))) : null
    if (samples?.every(({ jobs }) => jobs >= JOBS_MAX) === true) return inRound
  }
  const needsMore = async (runs: number): Promise<boolean> => {
    const isLast = hasEqualJobs(workload) && runs >= RUNS_FOR_RANKING_MAX
    for (let count = isLazy && isLast ? 1 : batch; ; count += batch) {
      const simulated = await Promise.all(
        deciding.slice(0, count).map(async (one) => ({ mitigation: one.mitigation, totals: await sample(one, runs) })),
      )
      const jobs = Math.min(...simulated.map(({ totals }) => totals.jobs))
      const mayGrow = runs < RUNS_FOR_RANKING_MAX && jobs < JOBS_MAX
      if ((jobs < JOBS_MIN && runs < JOBS_MIN) || (mayGrow && isUncertain(rank(simulated)))) return true
      if (count >= deciding.length || (hasEqualJobs(workload) && !mayGrow)) return false
    }
  }
  let runs = inRound
  while (await needsMore(runs)) runs += inRound
  return runs
}
