/** Shrinks the generated conditions of a failure toward no faults and the lowest lag, to the millisecond. */

import { micros, MICROS_PER_MS } from '@fourtwelve/protocol'
import { findHighestLag, setLags, type Conditions, type DrawnFault } from './conditions.ts'
import { findShortestOutage, listFaultTimes } from './draw.ts'
import type { Trial } from './fuzz-file.ts'
import type { Search } from './search.ts'

/** How many of a run's earliest request times are tried as a new start time for a fault. */
const TIMES_TRIED = 12

const change = (search: Search, conditions: Partial<Conditions>): Partial<Trial> => ({
  conditions: { ...search.best.conditions, ...conditions },
})

/**
 * Removes the faults that the failure does not need, and shortens the others. It also moves each fault earlier, so that
 * the jobs after it can be removed.
 */
export function shrinkFaults(search: Search): void {
  const faults = (): readonly DrawnFault[] => search.best.conditions.faults
  for (const fault of faults()) search.attempt(change(search, { faults: faults().filter((one) => one !== fault) }))
  for (const [nth, fault] of faults().entries()) {
    const edit = (parts: Partial<DrawnFault>): Partial<Trial> =>
      change(search, { faults: faults().with(nth, { ...(faults()[nth] ?? fault), ...parts }) })
    const times = listFaultTimes(search.best.scenario, search.best.times).filter((time) => time < fault.at)
    search.attemptAny(times.slice(0, TIMES_TRIED).map((at) => edit({ at })))
    if (fault.name !== 'step-down')
      search.bisect(findShortestOutage(search.subject.bounds), fault.lasts, MICROS_PER_MS, (lasts) =>
        edit({ lasts: micros(lasts) }),
      )
  }
}

/**
 * Lowers the lags as far as the failure allows. It first tries one constant lag for all standbys and secondary
 * clusters, because that is the easiest to understand.
 */
export function shrinkLags(search: Search): void {
  const { min } = search.subject.bounds.lag
  const current = (): Conditions => search.best.conditions
  const level = (lag: number): Partial<Trial> => ({ conditions: { ...setLags(current(), () => lag), changes: null } })
  if (current().spikes !== undefined) search.attempt(change(search, { spikes: undefined }))
  if (current().ownLag !== undefined) search.attempt({ conditions: setLags(current(), (lag) => lag) })
  const distinct = [...new Set([min, ...Object.values(current().lags)])].toSorted((a, b) => a - b)
  const isLevel = (): boolean => new Set(Object.values(current().lags)).size === 1
  if (!isLevel() || current().changes !== null) search.attemptAny(distinct.map(level))
  search.bisect(min, findHighestLag(current()), MICROS_PER_MS, (most) => ({
    conditions: setLags(current(), (lag) => Math.min(lag, most)),
  }))
  if (isLevel() || current().ownLag !== undefined) return
  for (const [name, lag] of Object.entries(current().lags))
    search.bisect(min, lag, MICROS_PER_MS, (less) =>
      change(search, { lags: { ...current().lags, [name]: micros(less) } }),
    )
}
