/** Says how many jobs a mitigation allows, and why an overloaded one is not safe. */

import {
  estimateBusy,
  estimateCapacity,
  getSituation,
  isOverloaded,
  jobTime,
  rateOf,
  type MitigationResult,
  type Workload,
} from '@fourtwelve/comparison'
import { count, formatShare, joinWords } from '@fourtwelve/text'
import { getCores, hasOwnServiceTimes } from '@fourtwelve/scenario'
import { nameChargedLogin, type ComparisonReport } from './comparison-report.ts'

export const ACTIVE_NODE = 'the active node'

/** In a sample of 100 jobs, the luck of the load balancer can make one node this many times as busy as another. */
const CHANCE_FACTOR = 1.5

/** Names the node that is full first, unless another sample could name the other one. */
export function nameFullNode(activeLoad: number, standbyLoad: number): string {
  if (activeLoad > CHANCE_FACTOR * standbyLoad) return ACTIVE_NODE
  return standbyLoad > CHANCE_FACTOR * activeLoad ? 'a standby' : 'a node'
}

export const findFullNode = ({ totals }: MitigationResult, workload: Workload): string =>
  nameFullNode(totals.activeLoad, totals.standbyLoad * (1 - getSituation(workload).activeBusy))

function describeSize(workload: Workload): string {
  const login = nameChargedLogin(workload)
  const { activeBusy } = getSituation(workload)
  return joinWords([
    hasOwnServiceTimes(workload) ? 'your service times' : `${count(getCores(workload), 'core')} (--cores)`,
    ...(login === null ? [] : [login]),
    ...(activeBusy === 0 ? [] : [`${formatShare(activeBusy)} other load`]),
  ])
}

export function describeCapacity(result: MitigationResult, workload: Workload): string {
  const capacity = estimateCapacity(result, workload)
  if (capacity === null) return ''
  return `With ${describeSize(workload)}, ${findFullNode(result, workload)} is full at ${capacity.jobsPerSecond} jobs/s.`
}

/** On a node that is busier than this, requests wait noticeably for each other. */
const BUSY_WITH_QUEUE = 0.5
/** On a node that is busier than this, the queue is still growing when a thinned sample ends. */
const BUSY_WITH_GROWING_QUEUE = 0.9
/** A simulated rate of at least this share of the stated rate counts as equal, because job intervals are rounded. */
const SAME_RATE = 0.99

/** Returns the load up to which the simulated jobs wait at a node about as long as real ones would. */
function findSimulatedLoad(workload: Workload): number {
  const { clients, serviceTime, isThinned } = workload
  const hasQueue = serviceTime.read + serviceTime.write + serviceTime.login > 0
  const hasRate = (rateOf({ clients }) ?? 0) >= SAME_RATE * (rateOf(workload) ?? 0)
  if (!hasQueue || !hasRate || getSituation(workload).activeBusy > 0) return BUSY_WITH_QUEUE
  return isThinned === true ? BUSY_WITH_GROWING_QUEUE : Infinity
}

/** Returns a sentence if the `p95` of one of these results is too low for the load of its busiest node. */
export function listOmittedWaits(
  results: readonly MitigationResult[],
  { scenario, runtime }: ComparisonReport,
): readonly string[] {
  const simulated = findSimulatedLoad(scenario)
  const isTooLow = (result: MitigationResult): boolean =>
    jobTime(result.totals, 95) !== null &&
    Math.max(estimateBusy(result, scenario), result.totals.standbyLoad) > simulated
  if (runtime === 'live' || !results.some(isTooLow)) return []
  return [`p95 omits some or all of the waiting at a node that is over ${formatShare(simulated)} busy.`]
}

/** Names the overloaded results, if any. Failed jobs do less work, so their rows are left out. */
export function listOverloads(results: readonly MitigationResult[], workload: Workload): readonly string[] {
  const names = results
    .filter((result) => result.totals.failed === 0 && isOverloaded(result, workload))
    .map((result) => `${result.mitigation.name} (full at ${estimateCapacity(result, workload)?.jobsPerSecond} jobs/s)`)
  return names.length === 0 ? [] : [`Overloaded with ${describeSize(workload)}: ${names.join(', ')}.`]
}
