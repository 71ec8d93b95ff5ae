/**
 * Drafts a brief recommendation without the alternatives that change the jobs or add a sidecar. Many of those take the
 * same effort, so choosing among them needs about half of all samples, and they usually come last in `main`.
 *
 * A draft gives the same advice as the complete recommendation. Its `main` has the same rows that are always shown, in
 * the same order, and its other rows are the first ones of the complete `main`. Where that is not certain, there is no
 * draft.
 */

import type { Part } from '@fourtwelve/scenario'
import { jobTime } from '../measuring/results.ts'
import { findObstacle, isAlwaysShown, isBaseline, listParts } from '../mitigations/mitigation.ts'
import type { Candidate } from './choose-candidates.ts'
import type { Workload } from '../workloads/workload.ts'
import { rank, TIME_PERCENT } from '../recommending/rank.ts'
import {
  addEffort,
  ALTERNATIVES_MAX,
  isSafeWithoutDrawback,
  judge,
  listNamedResults,
  MUCH_FASTER,
  recommend,
  type ComparedMitigation,
  type Recommendation,
  type RecommendOptions,
} from '../recommending/recommend.ts'
import { settleChoices, type Measuring, type Shortlist } from '../recommending/shortlist.ts'

type Results = readonly ComparedMitigation[]

interface Draft {
  readonly results: Results
  readonly recommendation: Recommendation
}

const DEFERRED_PARTS: readonly Part[] = ['jobs', 'sidecar']
const OPTIONS: RecommendOptions = { isBrief: true, deferredParts: DEFERRED_PARTS }

export async function draftRecommendation(
  candidates: readonly Candidate[],
  workload: Workload,
  measuring: Measuring<Candidate>,
): Promise<Draft | null> {
  const shortlist = await settleChoices(candidates, workload, measuring, OPTIONS)
  const results = rank(shortlist.measured)
  const recommendation = recommend(results, workload, OPTIONS)
  if (recommendation === null || !hasFinalReasons(recommendation.best, shortlist, candidates, workload)) return null
  const leading = listLeadingRows(recommendation, candidates, workload)
  const trailing = recommendation.main.filter((row) => isAlwaysShown(row.mitigation) && !leading.includes(row))
  if (!hasFinalOrder(trailing, recommendation, workload)) return null
  return { results, recommendation: { ...recommendation, main: [...leading, ...trailing] } }
}

/**
 * Returns whether no further result can change the reasons for `best`. The advice says whether any other choice is
 * safe, what `best` does better than safe choices that take no more effort, and whether a safe choice is much faster.
 */
function hasFinalReasons(
  best: ComparedMitigation,
  { measured, assumed }: Shortlist,
  candidates: readonly Candidate[],
  workload: Workload,
): boolean {
  const isOtherSafeChoice = (row: ComparedMitigation): boolean =>
    row !== best && judge(row, workload) === 'safe' && findObstacle(row.mitigation, workload) === null
  const shortestTime = Math.min(...candidates.map(({ changed }) => findShortestJobTime(changed)))
  return (
    measured.some(isOtherSafeChoice) &&
    assumed.filter(isOtherSafeChoice).every((row) => addEffort(row, workload) > addEffort(best, workload)) &&
    (jobTime(best.totals, TIME_PERCENT) ?? Infinity) <= MUCH_FASTER * shortestTime
  )
}

/** Returns a lower bound for the time of a job that succeeds: one round trip for each request. */
function findShortestJobTime({ clients, network }: Workload): number {
  const roundTrip = network.client.dist === 'constant' ? 2 * network.client.value : 0
  return roundTrip * Math.min(...clients.map(({ flow }) => flow.length))
}

const isDeferred = ({ mitigation }: Pick<Candidate, 'mitigation'>, workload: Workload): boolean =>
  listParts(mitigation, workload).some((part) => DEFERRED_PARTS.includes(part))

const isAlternative = (row: ComparedMitigation, { alternatives }: Recommendation): boolean =>
  alternatives.some(({ result }) => result === row)

/** Returns the rows of `main` that come before every deferred alternative, whatever its result is. */
function listLeadingRows(
  recommendation: Recommendation,
  candidates: readonly Candidate[],
  workload: Workload,
): Results {
  const deferredEffort = Math.min(
    ...candidates.filter((one) => isDeferred(one, workload)).map((one) => addEffort(one, workload)),
  )
  const isNamed = (row: ComparedMitigation): boolean =>
    isBaseline(row.mitigation) || listNamedResults(recommendation).includes(row)
  const beatsDeferred = (row: ComparedMitigation): boolean =>
    isSafeWithoutDrawback(row, workload) && addEffort(row, workload) < deferredEffort
  return recommendation.main.filter((row) => isNamed(row) || (isAlternative(row, recommendation) && beatsDeferred(row)))
}

/**
 * Returns whether the complete `main` has these rows in the same order. If `main` has room for all alternatives, they
 * come before the other rows. Within each of these two groups, further results can change the order, so each group may
 * have at most one row.
 */
function hasFinalOrder(rows: Results, recommendation: Recommendation, workload: Workload): boolean {
  const { best, alternatives } = recommendation
  const known = new Set([...listNamedResults(recommendation), ...alternatives.map(({ result }) => result)])
  known.delete(best)
  const hasRoom = known.size + DEFERRED_PARTS.length <= ALTERNATIVES_MAX
  const groups = new Set(rows.map((row) => isAlternative(row, recommendation)))
  return hasRoom && groups.size === rows.length && !rows.some((one) => isDeferred(one, workload))
}
