/**
 * Shrinks the conditions of a failed run by listing simpler ones: fewer faults, a simpler route, and shorter times,
 * down to the millisecond.
 */

import { WORST_CASE } from './conditions.ts'
import type { Drawn, DrawnFault } from './draw.ts'
import type { Space } from './read-bounds.ts'

export interface Shrunk {
  readonly drawn: Drawn
  /**
   * The index of the strategy with which further shrinking starts. That is usually the strategy that produced these
   * conditions, because the ones before it have just been tried without success.
   */
  readonly step: number
}

type ShrinkStrategy = (drawn: Drawn, space: Space) => readonly Drawn[]

const withoutEach = <T>(list: readonly T[]): T[][] => list.map((_, at) => list.toSpliced(at, 1))

/**
 * Lists candidates below `value`, starting at `min` and halving the distance to `value` each time. For example,
 * `listBelow(8, 0)` is [0, 4, 6, 7].
 */
function listBelow(value: number, min: number): number[] {
  const smaller: number[] = []
  for (let gap = value - min; gap > 0; gap = Math.floor(gap / 2)) smaller.push(value - gap)
  return smaller
}

const dropFaults: ShrinkStrategy = (drawn) =>
  [...(drawn.faults.length > 1 ? [[]] : []), ...withoutEach(drawn.faults)].map((faults) => ({ ...drawn, faults }))

const simplifyRoute: ShrinkStrategy = (drawn, { standbys: [first = WORST_CASE] }) => {
  const { route } = drawn
  const shorter = route.length > 1 ? [[], ...[...new Set(route)].map((choice) => [choice])] : []
  const plainer = route.flatMap((choice, at) => {
    if (choice === WORST_CASE) return []
    return (choice === 'active' || choice === first ? [WORST_CASE] : [WORST_CASE, first]).map((to) =>
      route.with(at, to),
    )
  })
  return [...shorter, ...withoutEach(route), ...plainer].map((simpler) => ({ ...drawn, route: simpler }))
}

/**
 * Lists conditions with lower lags. If the standbys' lags differ, it first tries giving all of them the longest lag,
 * because a single lag is simpler and makes different seeds shrink to the same counterexample.
 */
const lowerLags: ShrinkStrategy = (drawn, { lag: { min } }) => {
  const { lagsMs } = drawn
  const longest = Math.max(...lagsMs)
  const capped = listBelow(longest, min).map((cap) => lagsMs.map((lag) => Math.min(lag, cap)))
  const lags = lagsMs.every((lag) => lag === longest)
    ? capped
    : [
        lagsMs.map(() => longest),
        ...capped,
        ...lagsMs.flatMap((lag, at) => listBelow(lag, min).map((lower) => lagsMs.with(at, lower))),
      ]
  return lags.map((lower) => ({ ...drawn, lagsMs: lower }))
}

const simplifyFaults: ShrinkStrategy = (drawn, { outage }) =>
  drawn.faults.flatMap((fault, at) => {
    const changes: readonly Partial<DrawnFault>[] = [
      // Try a fixed request number instead of a kind. Until a program repeats a request, its nth request has kind n.
      ...(fault.requestKind === null
        ? []
        : [{ request: Math.max(fault.request, fault.requestKind), requestKind: null }]),
      ...listBelow(fault.request, 1).map((request) => ({ request })),
      ...(fault.afterMicros === null
        ? []
        : [null, ...listBelow(fault.afterMicros, 1)].map((afterMicros) => ({ afterMicros }))),
      ...(fault.node === 'active' ? [] : [{ node: 'active' }]),
      ...listBelow(fault.forMs, outage.min).map((forMs) => ({ forMs })),
    ]
    return changes.map((change) => ({ ...drawn, faults: drawn.faults.with(at, { ...fault, ...change }) }))
  })

const resetSeed: ShrinkStrategy = (drawn) => (drawn.seed === 1 ? [] : [{ ...drawn, seed: 1 }])

const hastenHealthCheck: ShrinkStrategy = (drawn, { healthCheck }) =>
  drawn.faults.some(({ fault }) => fault === 'crash')
    ? listBelow(drawn.healthCheckMs, healthCheck.min).map((healthCheckMs) => ({ ...drawn, healthCheckMs }))
    : []

/** The two strategies below try at most this many positions, which limits the number of runs for a long program. */
const POSITIONS_MAX = 50

/**
 * Lists conditions that keep just one of the faults, moved to each request number in turn. The other faults, the route
 * or the lag may matter only because they cause retries, which shift the request numbers. A fault that waits for a kind
 * of request is not moved, because retries do not shift the kinds.
 *
 * Each candidate has fewer faults, a shorter route or less lag than the original, so shrinking terminates.
 */
const isolateFault: ShrinkStrategy = (drawn, { lag, requests }) => {
  const { faults, route, lagsMs } = drawn
  const isReducible = faults.length > 1 || route.length > 1
  const routes = isReducible ? [[], ['active']] : [route]
  const lags = [
    ...(lagsMs.some((ms) => ms > lag.min) ? [lagsMs.map(() => lag.min)] : []),
    ...(isReducible ? [lagsMs] : []),
  ]
  const positions = Array.from({ length: Math.min(requests, POSITIONS_MAX) }, (_, at) => at + 1)
  const moved = faults.flatMap((fault) =>
    fault.requestKind === null ? positions.map((request) => [{ ...fault, request }]) : [[fault]],
  )
  return lags.flatMap((lower) =>
    routes.flatMap((plain) => moved.map((alone) => ({ ...drawn, lagsMs: lower, route: plain, faults: alone }))),
  )
}

/**
 * Lists conditions with a lower lag, whose route sends the first requests to a standby and the later ones to
 * `worst-case`. Simpler routes can hide a stale read at a short lag: a standby waits up to 2 s for a write that it has
 * forwarded, and under `worst-case` the client waits after the 412 for its new token.
 *
 * The route can get longer, but no strategy raises the longest lag, so shrinking terminates.
 */
const rerouteAtLowerLag: ShrinkStrategy = (drawn, { lag, requests, standbys: [standby = WORST_CASE] }) => {
  const [lowest, longest] = [Math.max(lag.min, 1), Math.max(...drawn.lagsMs)]
  if (longest <= lowest) return []
  const later = Array<string>(Math.min(requests, POSITIONS_MAX)).fill(WORST_CASE)
  const routes = later.map((_, count) => [...Array<string>(count).fill(standby), ...later])
  return [...new Set([lowest, longest - 1])].flatMap((lower) =>
    routes.map((route) => ({ ...drawn, route, lagsMs: drawn.lagsMs.map(() => lower) })),
  )
}

const STEPS: readonly ShrinkStrategy[] = [
  resetSeed,
  dropFaults,
  simplifyRoute,
  lowerLags,
  simplifyFaults,
  hastenHealthCheck,
  isolateFault,
  rerouteAtLowerLag,
]

export function* shrink(space: Space, { drawn, step: first }: Shrunk): Generator<Shrunk> {
  for (let turn = 0; turn < STEPS.length; turn++) {
    const step = (first + turn) % STEPS.length
    // On a new route, bisect the lag next. Rerouting again would lower it by only a millisecond at a time.
    const next = STEPS[step] === rerouteAtLowerLag ? STEPS.indexOf(lowerLags) : step
    for (const simpler of STEPS[step]?.(drawn, space) ?? []) yield { drawn: simpler, step: next }
  }
}
