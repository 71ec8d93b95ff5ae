/** Draws conditions, with a bias toward the unlucky ones, and writes them as options. */

import {
  hasDuration,
  isNodeFault,
  WORST_CASE,
  type Conditions,
  type PlannedFault,
  type PlannedFaultName,
} from './conditions.ts'
import type { Range, Space } from './read-bounds.ts'

export interface DrawnFault {
  readonly fault: PlannedFaultName
  readonly request: number
  /** Null: before the request. */
  readonly afterMicros: number | null
  readonly node: string
  readonly forMs: number
}

/** Conditions in numbers. */
export interface Drawn {
  /** One for each link, and a last one for the first active node, which is a standby after a failover. */
  readonly lagsMs: readonly number[]
  readonly route: readonly string[]
  readonly faults: readonly DrawnFault[]
  readonly healthCheckMs: number
  readonly seed: number
}

/** Returns an integer from `min` through `max`. */
type DrawInteger = (min: number, max: number) => number

const ROUTE_LENGTH_MAX = 12
const SEED_MAX = 1_000_000
const FAULT_COUNTS = [0, 1, 1, 2, 2, 3, 3, 3]
/** About the time that a write takes on the active node, and through a standby. */
const WRITE_MICROS = [400, 1_300]

export function draw(space: Space, integer: DrawInteger): Drawn {
  const isOneIn = (count: number): boolean => integer(1, count) === 1
  const pick = <T>(values: readonly T[]): T => values[integer(0, values.length - 1)] as T
  const repeat = <T>(length: number, create: () => T): T[] => Array.from({ length }, create)
  // A client fails at a long time, and a short one gets lost among them.
  const drawTime = ({ min, max }: Range): number => {
    if (isOneIn(4)) return max
    return integer(min, isOneIn(3) ? min + ((max - min) >> integer(1, 12)) : max)
  }
  const drawRoute = (): readonly string[] => {
    if (isOneIn(3)) return []
    if (isOneIn(5)) return [pick(space.standbys)]
    const choices = [WORST_CASE, 'active', ...space.standbys]
    return repeat(integer(2, ROUTE_LENGTH_MAX), () => pick(choices))
  }
  const drawFault = (): DrawnFault => {
    const fault = pick(space.faults)
    return {
      fault,
      // Most programs are short.
      request: integer(1, isOneIn(4) ? Math.min(4, space.requests) : space.requests),
      afterMicros: isNodeFault(fault) && isOneIn(3) ? integer(1, pick(WRITE_MICROS)) : null,
      node: isNodeFault(fault) && fault !== 'step-down' && isOneIn(4) ? pick(space.standbys) : 'active',
      forMs: hasDuration(fault) ? drawTime(space.outage) : space.outage.min,
    }
  }
  const faults = space.faults.length === 0 ? [] : repeat(pick(FAULT_COUNTS), drawFault)
  // The retries that a lag causes use up the numbers of requests, so only a short lag lets a fault reach a late step.
  const common = faults.length > 0 && isOneIn(3) ? space.lag.min : isOneIn(3) ? drawTime(space.lag) : null
  return {
    lagsMs: repeat(space.links.length + 1, () => common ?? drawTime(space.lag)),
    route: drawRoute(),
    faults,
    healthCheckMs: drawTime(space.healthCheck),
    seed: integer(1, SEED_MAX),
  }
}

const writeMs = (value: number): string => `${value}ms`

export function writeConditions(
  { size, links }: Space,
  { lagsMs, route, faults, healthCheckMs, seed }: Drawn,
): Conditions {
  const usual = writeMs(lagsMs.at(-1) ?? 0)
  const byLink = Object.fromEntries(links.map((link, at) => [link, writeMs(lagsMs[at] ?? 0)]))
  // The lag between two clusters has no default.
  const isCommon = new Set(lagsMs).size === 1 && (size.clusters ?? 1) === 1
  return {
    ...size,
    lag: isCommon ? usual : { default: usual, links: byLink },
    route: [...route],
    faults: faults.toSorted((a, b) => a.request - b.request).map(writeFault),
    ...(healthCheckMs > 0 && faults.some(({ fault }) => fault === 'crash')
      ? { healthCheck: writeMs(healthCheckMs) }
      : {}),
    ...(seed === 1 ? {} : { seed }),
  }
}

const writeFault = ({ fault, request, afterMicros, node, forMs }: DrawnFault): PlannedFault => ({
  fault,
  request,
  ...(afterMicros === null ? {} : { after: `${afterMicros}us` }),
  ...(isNodeFault(fault) && fault !== 'step-down' ? { node } : {}),
  ...(hasDuration(fault) ? { for: writeMs(forMs) } : {}),
})
