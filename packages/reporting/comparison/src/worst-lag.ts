/** Finds the worst lag of a scenario, which a mitigation must survive with a margin to be called safe. */

import { statedLag, TAIL_END, type LagModel } from '@fourtwelve/runtime-contract'
import { micros, milliseconds, nodeId, type Micros } from '@fourtwelve/protocol'
import { NODE_ROLES, type TimedFault } from '@fourtwelve/scenario'
import { getStatedLag, listLags, type Workload } from './workload.ts'

/**
 * The longest lag with `lag: raft`, which models a healthy cluster. A follower learns of a commit within two of Raft's
 * commit timeouts.
 */
export const RAFT_LAG_MAX: Micros = milliseconds(100)

/**
 * Returns a high lag of the model: the quantile `share` of its distribution, or the maximum of a uniform or recorded
 * one, plus the length of a stall if the model has stalls.
 */
function findHighLag(model: LagModel, share: number): Micros {
  if (model.kind === 'raft') return RAFT_LAG_MAX
  const isBounded = model.distribution.dist === 'uniform' || model.distribution.dist === 'trace'
  return micros((statedLag(model)?.quantile(isBounded ? 1 : share) ?? 0) + (model.spikes?.add ?? 0))
}

/** A fault, with the period of the run in which it can be in effect. */
interface FaultPeriod {
  readonly fault: TimedFault['fault']
  readonly from: number
  readonly until: number
  /** How long one injection of the fault lasts, or null if the scenario does not say. */
  readonly lasts: Micros | null
}

/** The kinds of faults that add to the lag. */
const DELAYS: readonly string[] = ['lag', 'spike', 'hold', 'slow-apply', 'slow-disk']

/** Returns the delay of a slow disk. An entry that arrives during a flush waits for it, and then for its own. */
const findDiskDelay = (fault: FaultPeriod['fault']): number => (fault.kind === 'slow-disk' ? 2 * fault.by : 0)

/** Lists the faults of a scenario. The exact times of steps and repeated faults are unknown, so they span the run. */
function listFaultPeriods({ faults, steps }: Workload): readonly FaultPeriod[] {
  const wholeRun = { from: 0, until: Infinity }
  return [...faults, ...steps].flatMap((row): readonly FaultPeriod[] => {
    if (row.kind === 'repeated') return row.faults.map((fault) => ({ fault, ...wholeRun, lasts: row.for?.max ?? null }))
    if (!('fault' in row)) return []
    if (row.kind !== 'once') return [{ fault: row.fault, ...wholeRun, lasts: row.for }]
    // A slow flush that has begun continues after its fault has ended.
    const until = row.at + (row.for ?? Infinity) + findDiskDelay(row.fault)
    return [{ fault: row.fault, from: row.at, until, lasts: row.for }]
  })
}

/** Returns the node at the receiving end of a fault's link, or null if the fault does not name that node by its ID. */
function findReceiver({ fault }: FaultPeriod): string | null {
  if (!('link' in fault) || typeof fault.link === 'string') return null
  const { to } = fault.link
  return NODE_ROLES.some((role) => to.endsWith(role)) ? null : to
}

/** Returns whether two faults can be in effect on the same link at the same time. */
function canOverlap(one: FaultPeriod, other: FaultPeriod): boolean {
  const receivers = [one, other].map(findReceiver)
  const canShareLink = receivers.includes(null) || receivers[0] === receivers[1]
  return canShareLink && one.from <= other.until && other.from <= one.until
}

/** Returns how long a hold can stop its link, together with the holds that overlap it and therefore prolong it. */
function findHeldTime(hold: FaultPeriod, periods: readonly FaultPeriod[], { duration, steps }: Workload): number {
  const holds = periods.filter(({ fault }) => fault.kind === 'hold')
  const joined = new Set([hold])
  for (const member of joined) for (const other of holds) if (canOverlap(member, other)) joined.add(other)
  const chain = [...joined]
  const total = chain.reduce((sum, { lasts }) => sum + (lasts ?? 0), 0)
  const span = Math.max(...chain.map(({ until }) => until)) - Math.min(...chain.map(({ from }) => from))
  if (chain.every(({ lasts }) => lasts !== null)) return Math.min(total, span)
  // A hold without `for` can last until both the duration and the steps are over.
  const waited = steps.reduce((sum, step) => sum + (step.kind === 'wait' ? step.for : 0), 0)
  return Math.max(total, duration ?? 0, waited)
}

/**
 * Returns an upper bound for the lag of any standby, including the delays that the scenario's faults add. Faults of
 * different kinds add up if they can be in effect at the same time, whichever standbys they target. Outages, such as a
 * partition or a crash, do not count as lag.
 */
export function findWorstLag(workload: Workload): Micros {
  const usual = Math.max(...listLags(getStatedLag(workload)).map((model) => findHighLag(model, TAIL_END)))
  const periods = listFaultPeriods(workload)
  // A slow active node does not lag behind anything, unless another fault turns that node into a standby.
  const keepsActiveNode = periods.every(({ fault }) => DELAYS.includes(fault.kind))
  const neverLagging: readonly string[] = keepsActiveNode ? ['active', nodeId(0, workload.topology[0].name)] : []

  const findAddedLag = (period: FaultPeriod): number => {
    const { fault } = period
    if ('node' in fault && neverLagging.includes(fault.node)) return 0
    if (fault.kind === 'lag') return findHighLag(fault.lag, TAIL_END) - usual
    if (fault.kind === 'spike') return fault.add
    if (fault.kind === 'hold') return findHeldTime(period, periods, workload)
    if (fault.kind === 'slow-apply') return fault.by
    return findDiskDelay(fault)
  }
  const delays = periods.map((period) => ({ ...period, lag: findAddedLag(period) }))
  const findLagAt = (time: number): number => {
    const current = delays.filter(({ from, until }) => from <= time && time < until)
    // A fault replaces an earlier fault of the same kind, so only the largest of each kind counts.
    const added = DELAYS.map((kind) =>
      Math.max(0, ...current.filter(({ fault }) => fault.kind === kind).map(({ lag }) => lag)),
    )
    return added.reduce((sum, lag) => sum + lag, usual)
  }
  return micros(Math.max(usual, ...periods.map(({ from }) => findLagAt(from))))
}
