/** Finds how long the `hold` faults of a scenario stop replication. A hold that begins during another prolongs it. */

import { sumBy } from '@fourtwelve/protocol'
import { NODE_ROLES, type TimedFault } from '@fourtwelve/scenario'
import type { Workload } from './workload.ts'

type PlannedFault = TimedFault['fault']

/** A period in which one or more holds stop a link without a break. */
interface HeldPeriod {
  readonly holds: PlannedFault[]
  readonly from: number
  until: number
}

/** Returns, for each hold, how long its link can be stopped by that hold and those that overlap it. */
export function findHeldTimes(workload: Workload): ReadonlyMap<PlannedFault, number> {
  const { faults, steps, duration } = workload
  const waited = sumBy(steps, (step) => (step.kind === 'wait' ? step.for : 0))
  // A hold without `for` can last until both the duration and the steps are over.
  const runTime = Math.max(duration ?? 0, waited)
  const timed = faults.flatMap((row) => (row.kind === 'once' ? placeHold(row.fault, row.at, row.for ?? runTime) : []))
  // Holds in `steps` or with `every` have no fixed start, so they can overlap any other hold. Each list below contains
  // the holds of the steps, or those of one fault with `every`.
  const series = [
    placeHoldsOfSteps(workload, waited),
    ...faults
      .filter((row) => row.kind === 'repeated')
      .map((row) => row.faults.flatMap((fault) => placeHold(fault, 0, row.for?.max ?? runTime))),
  ]

  const times = new Map<PlannedFault, number>()
  const all = [...timed, ...series.flat()]
  // Overlapping holds count for at most the length of the run, unless one hold alone is longer than that.
  const timeMax = duration === null ? Infinity : Math.max(runTime, ...all.map(measurePeriod))
  const record = ({ holds }: HeldPeriod, time: number): void => {
    for (const hold of holds) times.set(hold, Math.max(times.get(hold) ?? 0, Math.min(time, timeMax)))
  }
  const receivers = new Set(all.flatMap(({ holds }) => holds.map(findReceiver)))
  for (const receiver of receivers) {
    const canReach = ({ holds }: HeldPeriod): boolean =>
      holds.some((hold) => [receiver, null].includes(findReceiver(hold)))
    const untimed = series.map((periods) => mergePeriods(periods.filter(canReach), 0))
    const untimedLength = sumBy(untimed, (periods) => Math.max(0, ...periods.map(measurePeriod)))
    for (const period of untimed.flat()) record(period, untimedLength)
    // A hold without a fixed start can fill the gap between two holds with `at`, or come right before or after them.
    for (const period of mergePeriods(timed.filter(canReach), untimedLength))
      record(period, measurePeriod(period) + 2 * untimedLength)
  }
  return times
}

const measurePeriod = ({ from, until }: HeldPeriod): number => until - from

/** Returns the period of a hold, and no period for any other fault. */
const placeHold = (fault: PlannedFault, from: number, length: number): readonly HeldPeriod[] =>
  fault.kind === 'hold' ? [{ holds: [fault], from, until: from + length }] : []

/**
 * Returns the periods of the holds in `steps`. A hold's start is estimated as the sum of the `wait` steps before it.
 * `waited` is the sum of all `wait` steps.
 */
function placeHoldsOfSteps({ steps, duration }: Workload, waited: number): readonly HeldPeriod[] {
  const periods: HeldPeriod[] = []
  const nextReleases = new Map<string | null, number>()
  let time = waited
  for (const step of steps.toReversed()) {
    if (step.kind === 'wait') time -= step.for
    if (step.kind !== 'fault') continue
    const receiver = findReceiver(step.fault)
    if (step.fault.kind === 'release' && receiver !== null) nextReleases.set(receiver, time)
    // A hold without `for` lasts until its `release` step. The requests in between take an unknown time, so the hold
    // counts for at least the scenario's `duration`.
    const untilRelease = Math.max(duration ?? 0, (nextReleases.get(receiver) ?? waited) - time)
    periods.push(...placeHold(step.fault, time, step.for ?? untilRelease))
  }
  return periods
}

/** Joins the periods that overlap or are at most `gapMax` apart. */
function mergePeriods(periods: readonly HeldPeriod[], gapMax: number): readonly HeldPeriod[] {
  const merged: HeldPeriod[] = []
  for (const period of periods.toSorted((one, other) => one.from - other.from)) {
    const last = merged.at(-1)
    if (last === undefined || period.from > last.until + gapMax) {
      merged.push({ ...period, holds: [...period.holds] })
    } else {
      last.holds.push(...period.holds)
      last.until = Math.max(last.until, period.until)
    }
  }
  return merged
}

/**
 * Returns the node at the receiving end of a fault's link, or the link's name if it connects two clusters. Returns null
 * if the fault has no link, or names the node by a role such as `random-standby`, which is resolved only in the run.
 */
function findReceiver(fault: PlannedFault): string | null {
  if (!('link' in fault)) return null
  if (typeof fault.link === 'string') return fault.link
  const { to } = fault.link
  return NODE_ROLES.some((role) => to.endsWith(role)) ? null : to
}
