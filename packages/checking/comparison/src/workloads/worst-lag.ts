/** Finds the worst lag of a scenario, which a mitigation must survive with a margin to be called safe. */

import { findHighLag, isDelay, TAIL_END } from '@fourtwelve/runtime-contract'
import { getOrCreate, micros, nodeId, type Micros } from '@fourtwelve/protocol'
import type { TimedFault } from '@fourtwelve/scenario'
import { listStepsWithFaults } from './fault-requests.ts'
import { findHeldTimes } from './held-times.ts'
import { getStatedLag, listLags, type Workload } from './workload.ts'

/** A fault, with the period of the run in which it can be in effect. */
interface FaultPeriod {
  readonly fault: TimedFault['fault']
  readonly from: number
  readonly until: number
}

/**
 * Returns the lag that a `slow-disk` fault adds, or 0 for any other fault. The delay counts twice, because a log entry
 * can wait for the flush in progress and then for its own flush.
 */
export const findDiskDelay = (fault: FaultPeriod['fault']): number => (fault.kind === 'slow-disk' ? 2 * fault.by : 0)

/** Lists the faults of a scenario. The exact times of steps and repeated faults are unknown, so they span the run. */
function listFaultPeriods(workload: Workload): readonly FaultPeriod[] {
  const wholeRun = { from: 0, until: Infinity }
  return [...workload.faults, ...listStepsWithFaults(workload)].flatMap((row): readonly FaultPeriod[] => {
    if (row.kind === 'repeated') return row.faults.map((fault) => ({ fault, ...wholeRun }))
    if (!('fault' in row)) return []
    if (row.kind !== 'once') return [{ fault: row.fault, ...wholeRun }]
    // A slow flush that has begun continues after its fault has ended.
    const until = row.at + (row.for ?? Infinity) + findDiskDelay(row.fault)
    return [{ fault: row.fault, from: row.at, until }]
  })
}

/** The worst lag is cached, because a recommendation needs it each time that it judges a result. */
const WORST_LAGS = new WeakMap<Workload, Micros>()

/**
 * Returns the highest lag to expect on any standby, including the delays that the scenario's faults add. Faults of
 * different kinds add up if they can be in effect at the same time, whichever standbys they target. Outages, such as a
 * partition or a crash, do not count as lag.
 */
export function findWorstLag(workload: Workload): Micros {
  return getOrCreate(WORST_LAGS, workload, () => computeWorstLag(workload))
}

function computeWorstLag(workload: Workload): Micros {
  const usual = Math.max(...listLags(getStatedLag(workload)).map((model) => findHighLag(model, TAIL_END)))
  const periods = listFaultPeriods(workload)
  const heldTimes = findHeldTimes(workload)
  // A slow active node does not lag behind anything, unless another fault turns that node into a standby.
  const keepsActiveNode = periods.every(({ fault }) => isDelay(fault))
  const neverLagging: readonly string[] = keepsActiveNode ? ['active', nodeId(0, workload.topology[0].name)] : []

  const findAddedLag = ({ fault }: FaultPeriod): number => {
    if (!isDelay(fault) || ('node' in fault && neverLagging.includes(fault.node))) return 0
    // The switch has no default, so that a new delay does not compile until it has a case.
    switch (fault.kind) {
      case 'lag':
        return findHighLag(fault.lag, TAIL_END) - usual
      case 'spike':
        return fault.add
      case 'hold':
        return heldTimes.get(fault) ?? 0
      case 'release':
        return 0
      case 'slow-apply':
        return fault.by
      case 'slow-disk':
        return findDiskDelay(fault)
    }
  }
  const kinds = new Set(periods.map(({ fault }) => fault.kind))
  const delays = periods.map((period) => ({ ...period, lag: findAddedLag(period) }))
  const findLagAt = (time: number): number => {
    const current = delays.filter(({ from, until }) => from <= time && time < until)
    // A fault replaces an earlier fault of the same kind, so only the largest of each kind counts.
    const added = Array.from(kinds, (kind) =>
      Math.max(0, ...current.filter(({ fault }) => fault.kind === kind).map(({ lag }) => lag)),
    )
    return added.reduce((sum, lag) => sum + lag, usual)
  }
  const starts = new Set(periods.map(({ from }) => from))
  return micros(Math.max(usual, ...Array.from(starts, findLagAt)))
}
