/**
 * Chooses a mitigation as an operator does. Among those that the user can follow, these decide in this order:
 * correctness with a margin, the file's thresholds, room on the active node, tokens that stay revocable, effort, and
 * the time of a job.
 */

import { micros, seconds, type Micros } from '@fourtwelve/protocol'
import { keepOpenParts, PARTS, type Part } from '@fourtwelve/scenario'
import { showsHarm } from '../workloads/logged-harm.ts'
import type { FoundLimit } from '../lag-limits/limit-test.ts'
import type { LagLimit } from '../lag-limits/search-lags.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'
import {
  EFFORT,
  findObstacle,
  isAlwaysShown,
  isBaseline,
  isEligible,
  listChanges,
  listFixedParts,
  listParts,
  listPlatformObstacles,
  type Mitigation,
} from '../mitigations/mitigation.ts'
import { estimateBusy, isOverloaded } from '../measuring/node-load.ts'
import { needsOwnCode } from '../mitigations/own-code.ts'
import { TIME_PERCENT, type MitigationResult } from './rank.ts'
import { activeShare, countOutdated, failedShare, jobTime, outdatedShare, wrongShare } from '../measuring/results.ts'
import { leavesReadsToStandbys } from '../mitigations/standby-reads.ts'
import { getSituation, type Workload } from '../workloads/workload.ts'
import type { RunCheck } from './run-check.ts'

export interface ComparedMitigation extends MitigationResult, Omit<FoundLimit, 'limit'> {
  /** Up to this lag, no job fails, and none reads a stale value unless some did in the sample. Null if some failed. */
  readonly limit: LagLimit | null
  /**
   * The limit of the simulated jobs, if a read that is not simulated has lowered `limit`. The verdict uses this one.
   */
  readonly simulatedLimit?: LagLimit
  /** Whether the simulation cannot show that the mitigation is safe. `applyGaps` decides this. */
  readonly isUnconfirmed?: boolean
  /** Weighs the harmed requests of the audit log that are not simulated, and that the mitigation may not cure. */
  readonly openHarm?: number
  /** The result of `run` with this mitigation. Only the mitigations that the advice is about to name are checked so. */
  readonly inRun?: RunCheck | undefined
}

export const countMisses = ({ inRun }: ComparedMitigation): number => inRun?.missed.length ?? 0

export const missesThreshold = (result: ComparedMitigation): boolean => countMisses(result) > 0

/**
 * The verdicts, from best to worst:
 * - `safe`: the mitigation works well above the worst lag.
 * - `no-margin`: it works at that lag, but not far above, or a node cannot keep up with the jobs.
 * - `unconfirmed`: it works for the simulated jobs, but the audit log leaves a gap, or the limit is unknown.
 * - `by-luck`: no job of the sample failed or read a stale value, but a worst-case job would, or one in `run` does.
 * - `not-enough`: some jobs failed or read a stale value.
 */
const VERDICTS = ['safe', 'no-margin', 'unconfirmed', 'by-luck', 'not-enough'] as const
export type Verdict = (typeof VERDICTS)[number]

export interface Recommendation {
  readonly best: ComparedMitigation
  readonly verdict: Verdict
  /** The results that tie with `best` within the tolerances. Their lag limit may be lower. */
  readonly equal: readonly ComparedMitigation[]
  /**
   * The recommendation for an active node that other traffic keeps busy, if it is safe and is not `best`. It is sought
   * only if `best` sends nearly everything to that node.
   */
  readonly whenBusy: ComparedMitigation | null
  /** The best safe choice that leaves reads to standbys in a failover. Null unless `best` takes them away. */
  readonly keepsReads: ComparedMitigation | null
  /** The best safe change, if `best` is to change nothing, although it lacks the margin that a change must have. */
  readonly withMargin: ComparedMitigation | null
  /** The stall for which today's setup lacks that margin, if there is no `withMargin` to name. */
  readonly uncoveredStall: Micros | null
  /** The best safe result if the user could change all that the platform allows. It is null if `best` is safe. */
  readonly outOfReach: ComparedMitigation | null
  /** For each part, the best result that changes only this part, if it helps and is not `best`. */
  readonly alternatives: readonly { readonly only: Part; readonly result: ComparedMitigation }[]
  /** All results among which `best` was chosen, from best to worst. */
  readonly order: readonly ComparedMitigation[]
  /** The baseline, `best` and a few alternatives in the order of importance, then those that are always shown. */
  readonly main: readonly ComparedMitigation[]
}

/**
 * Is called for each choice that affects the recommendation, apart from its `order`. `dependsOnEarlier` says that
 * earlier choices may have determined the candidates in `among`, and `workload` is the one that the choice assumes.
 */
type OnChoice = (among: Results, chosen: Results, dependsOnEarlier: boolean, workload: Workload) => void

export interface RecommendOptions {
  readonly onChoice?: OnChoice
  /**
   * Leaves out `whenBusy` if there is a `keepsReads`. The brief advice then names only the latter, and finding the
   * former can take a sample of every mitigation.
   */
  readonly isBrief?: boolean
  /** A draft (a quick first recommendation) leaves out the alternatives that change these parts of the user's setup. */
  readonly deferredParts?: readonly Part[]
}

export const ALTERNATIVES_MAX = 5

/**
 * If another safe mitigation takes more work to adopt, but makes jobs more than this many times faster than the
 * recommended one, the advice says so.
 */
export const MUCH_FASTER = 2

/** If the active node is busy for more than this share of its time, its queues grow quickly. */
export const BUSY_MAX = 0.7
/** `whenBusy` assumes that other traffic takes this share of the active node's time. */
const BUSY_NODE = 0.75
const MARGIN = 2
/** A change must outlast a stall of this length to count as safe, because every cluster stalls now and then. */
const STALL: Micros = seconds(3)
/** If the active node handles more than this share of the operations, the standbys are nearly idle. */
const ACTIVE_SHARE_MAX = 0.9
/** Batch tokens are worth their cost if they take this share of the jobs' work off a busy active node. */
const BATCH_RELIEF_MIN = 0.25
/** Differences within these tolerances count as ties. `busy` is absolute, and `share` and `time` are factors. */
const TOLERANCE = { busy: 0.05, share: 1.1, time: 1.1 }

type Results = readonly ComparedMitigation[]

/** Whether the active node has to carry nearly everything. */
export const isLoading = ({ totals }: MitigationResult): boolean => activeShare(totals) > ACTIVE_SHARE_MAX

export function judge(result: ComparedMitigation, workload: Workload): Verdict {
  const verdict = judgeLag(result, workload)
  return verdict === 'safe' && isOverloaded(result, workload) ? 'no-margin' : verdict
}

/** Returns the lag up to which a mitigation must be safe in order to have a margin. */
export const findNeededLimit = (mitigation: Mitigation, workload: Workload): Micros =>
  micros(Math.max(MARGIN * findWorstLag(workload), isBaseline(mitigation) ? 0 : STALL))

/** Returns the verdict that a result would get on servers that are large enough. */
function judgeLag(result: ComparedMitigation, workload: Workload): Verdict {
  const { mitigation, totals, weakness, isUnconfirmed } = result
  const limit = result.simulatedLimit ?? result.limit
  if (weakness === 'run') return 'by-luck'
  if (limit === null || totals.failed + countOutdated(totals) > 0) return 'not-enough'
  const worst = findWorstLag(workload)
  const failsWithoutLag = limit === 0 && weakness === 'outage'
  if (failsWithoutLag || (limit !== 'any' && limit < worst)) return 'by-luck'
  if (isUnconfirmed === true) return 'unconfirmed'
  const hasMargin = limit === 'any' || limit > findNeededLimit(mitigation, workload)
  return hasMargin ? 'safe' : 'no-margin'
}

/**
 * Whether a result is safe, misses no threshold, leaves the active node spare capacity, and keeps tokens revocable. No
 * mitigation that needs more effort or batch tokens can beat it.
 */
export const isSafeWithoutDrawback = (result: ComparedMitigation, workload: Workload): boolean =>
  judge(result, workload) === 'safe' &&
  !missesThreshold(result) &&
  estimateBusy(result, workload) <= BUSY_MAX &&
  !losesRevocation(result)

/** Returns null if every result needs a change that the user or the platform rules out. */
export function recommend(
  results: Results,
  workload: Workload,
  { onChoice, isBrief = false, deferredParts = [] }: RecommendOptions = {},
): Recommendation | null {
  const possible = results.filter(({ mitigation }) => findObstacle(mitigation, workload) === null)
  // If `--only` names only mitigations for other clients, one of those is still recommended.
  const offered =
    possible.length > 0
      ? possible
      : results.filter(
          ({ mitigation }) =>
            [...listFixedParts(mitigation, workload), ...listPlatformObstacles(mitigation, workload)].length === 0,
        )
  const decide = (among: Results, dependsOnEarlier: boolean = true, assumed: Workload = workload): Results => {
    const chosen = choose(among, assumed)
    onChoice?.(among, chosen, dependsOnEarlier, assumed)
    return chosen
  }
  const [best, ...equal] = decide(offered, false)
  if (best === undefined) return null
  const verdict = judge(best, workload)
  const chooseSafe = (among: Results, assumed: Workload = workload): ComparedMitigation | null => {
    const safe = among.filter((result) => judge(result, assumed) === 'safe')
    return decide(safe, true, assumed)[0] ?? null
  }
  const baseline = results.find(({ mitigation }) => isBaseline(mitigation))
  const helpful = offered.filter(
    (result) => baseline === undefined || !keepCorrect([result, baseline], workload).includes(baseline),
  )
  const alternatives = PARTS.filter((part) => !deferredParts.includes(part)).flatMap((only) => {
    const [result] = decide(
      helpful.filter(({ mitigation }) => listParts(mitigation, workload).join() === only),
      false,
    )
    return result === undefined || result === best ? [] : [{ only, result }]
  })
  const leavesReads = ({ mitigation }: MitigationResult): boolean => leavesReadsToStandbys(mitigation, workload)
  const keepsReads = leavesReads(best) ? null : chooseSafe(offered.filter(leavesReads))
  const situation = getSituation(workload)
  const ifBusy =
    isLoading(best) && situation.activeBusy <= BUSY_MAX && (!isBrief || keepsReads === null)
      ? chooseSafe(offered, { ...workload, situation: { ...situation, activeBusy: BUSY_NODE } })
      : null
  const whenBusy = ifBusy === best ? null : ifBusy
  const limit = best.simulatedLimit ?? best.limit
  const lacksMargin = best === baseline && verdict === 'safe' && typeof limit === 'number' && limit <= STALL
  const withMargin = lacksMargin ? chooseSafe(offered.filter((result) => result !== best)) : null
  const openParts = keepOpenParts(PARTS, situation.platform)
  const isAllowed = ({ mitigation }: MitigationResult): boolean =>
    isEligible(mitigation, workload) && listParts(mitigation, workload).every((part) => openParts.includes(part))
  const outOfReach = verdict === 'safe' ? null : chooseSafe(results.filter(isAllowed))
  const putInOrder = (among: Results): Results => [...takeInTurn(among, (rest) => choose(rest, workload))]
  const first = new Set([baseline ?? best, best])
  const rows = first.size + ALTERNATIVES_MAX
  const byPart = putInOrder(offered.filter((one) => alternatives.some(({ result }) => result === one)))
  const main = new Set([...first, withMargin ?? best, whenBusy ?? best, keepsReads ?? best, ...byPart])
  if (main.size < rows && deferredParts.length === 0)
    for (const result of takeInTurn(offered, decide)) if (main.add(result).size === rows) break
  return {
    best,
    verdict,
    equal,
    whenBusy,
    keepsReads,
    withMargin,
    uncoveredStall: lacksMargin && withMargin === null ? STALL : null,
    outOfReach,
    alternatives,
    order: putInOrder(offered),
    main: [...new Set([...[...main].slice(0, rows), ...offered.filter(({ mitigation }) => isAlwaysShown(mitigation))])],
  }
}

/** Lists the results that the advice tells the user to apply, now or in other circumstances. */
export const listNamedResults = ({ best, withMargin, whenBusy, keepsReads }: Recommendation): Results =>
  [best, withMargin, whenBusy, keepsReads].filter((result) => result !== null)

/** Yields the best, then the best of the rest, and so on. */
function* takeInTurn(results: Results, chooseBest: (among: Results) => Results): Generator<ComparedMitigation> {
  let rest = results
  while (rest.length > 0) {
    const chosen = chooseBest(rest)
    yield* chosen
    rest = rest.filter((result) => !chosen.includes(result))
  }
}

function choose(results: Results, workload: Workload): Results {
  const withHeadroom = keepWithHeadroom(preferChange(keepCorrect(results, workload), workload), workload)
  // Overloaded results share the verdict `no-margin`, whether or not they have a margin of lag.
  const lasting = keepLowest(withHeadroom, (result) =>
    Number(isOverloaded(result, workload) && judgeLag(result, workload) !== 'safe'),
  )
  const revocable = keepLowest(lasting, (result) => Number(losesRevocation(result)))
  const easy = keepLowest(revocable, (result) => addEffort(result, workload))
  const time = ({ totals }: MitigationResult): number => jobTime(totals, TIME_PERCENT) ?? Infinity
  const reach = ({ limit }: ComparedMitigation): number => (limit === 'any' ? Number.MAX_VALUE : (limit ?? 0))
  return keepLowest(easy, time, TOLERANCE.time).toSorted((a, b) => reach(b) - reach(a))
}

/** If the user's log shows harm, changing nothing loses to any change that reduces the harm, or that may do so. */
function preferChange(results: Results, workload: Workload): Results {
  const today = results.find(({ mitigation }) => isBaseline(mitigation))
  if (today === undefined || !showsHarm(workload)) return results
  if (judge(today, workload) === 'unconfirmed') return keepLowest(results, (result) => Number(result === today))
  return keepLowest(results, ({ totals }) => wrongShare(totals), TOLERANCE.share)
}

function keepCorrect(results: Results, workload: Workload): Results {
  const graded = keepLowest(results, (result) => VERDICTS.indexOf(judge(result, workload)))
  const meeting = keepLowest(graded, (result) =>
    missesThreshold(result) && judge(result, workload) === 'safe' ? countMisses(result) : 0,
  )
  const reliable = keepLowest(meeting, ({ totals }) => failedShare(totals), TOLERANCE.share)
  // If every result has stale reads, small differences are chance, so those in which no job can fail are preferred.
  // An inferred 403 does not count here, because it would put a fixed wait before retries.
  const lasting = reliable.filter(({ totals, isUnconfirmed = false, ...row }) => {
    const neverStale = { ...row, totals: { ...totals, oldValue: 0, missedHandOver: 0 } }
    return judgeLag({ ...neverStale, isUnconfirmed: isUnconfirmed && row.doubt !== 'preflight' }, workload) === 'safe'
  })
  const fresh = keepLowest(
    lasting.length > 0 && reliable.every(({ totals }) => countOutdated(totals) > 0) ? lasting : reliable,
    ({ totals }) => outdatedShare(totals),
    MARGIN,
  )
  const curing = keepLowest(fresh, ({ openHarm = 0 }) => openHarm)
  // A margin of lag is worth nothing on a node that cannot keep up.
  return keepLowest(curing, (result) => Number(isOverloaded(result, workload)))
}

/**
 * Prefers the results that leave the active node spare capacity, or else those that load it least. Batch tokens compete
 * with revocable ones only if they take enough work off a busy node.
 */
function keepWithHeadroom(results: Results, workload: Workload): Results {
  const hasRoom = (result: ComparedMitigation): boolean => estimateBusy(result, workload) <= BUSY_MAX
  const findLeast = (among: Results): number => Math.min(...among.map(({ totals }) => totals.activeLoad))
  const revocable = results.filter((result) => !losesRevocation(result))
  if (revocable.some(hasRoom)) return revocable.filter(hasRoom)
  const relief = findLeast(revocable) - findLeast(results)
  const worthy = relief >= Math.max(TOLERANCE.busy, BATCH_RELIEF_MIN * findLeast(revocable)) ? results : revocable
  if (worthy.some(hasRoom)) return worthy.filter(hasRoom)
  const light = worthy.filter(({ totals }) => totals.activeLoad <= findLeast(worthy) * TOLERANCE.share + TOLERANCE.busy)
  return keepLowest(light, (result) => Number(isLoading(result) && !isBaseline(result.mitigation)))
}

function keepLowest(results: Results, figure: (result: ComparedMitigation) => number, factor: number = 1): Results {
  const lowest = Math.min(...results.map(figure))
  return results.filter((result) => figure(result) <= lowest * factor)
}

const losesRevocation = ({ mitigation }: MitigationResult): boolean =>
  mitigation.changes.some((change) => change.losesRevocation)

/**
 * Adds up the effort of a mitigation's changes. Changing a client that needs its own code adds the effort of a sidecar,
 * because that code must be written first.
 */
export function addEffort({ mitigation }: Pick<MitigationResult, 'mitigation'>, workload: Workload): number {
  const isGuess = listParts(mitigation, workload).includes('jobs') && workload.clients.some(needsOwnCode)
  return listChanges(mitigation, workload).reduce((sum, { effort }) => sum + effort, isGuess ? EFFORT.sidecar : 0)
}
