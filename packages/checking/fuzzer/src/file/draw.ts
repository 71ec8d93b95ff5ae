/**
 * Generates the lags and faults that one seed of `fuzz FILE` adds to a file. It favors the highest lag, and faults
 * between two requests.
 */

import { clusterOf, micros, MICROS_PER_MS, milliseconds, nodeId, type Micros, type NodeId } from '@fourtwelve/protocol'
import { getWrittenName, measureLead, type ClientLoad, type Scenario, type TimeRange } from '@fourtwelve/scenario'
import type { Dice } from '@fourtwelve/runtime-contract'
import {
  findFirstNode,
  findLagMax,
  listFollowers,
  listNodes,
  type Bounds,
  type Conditions,
  type DrawnFault,
} from './conditions.ts'
import type { Simulator } from './simulate-once.ts'

/**
 * Returns the clients that shrinking may give a fixed route: those with `round-robin` or `random` routing after the
 * mitigation. Returns none if the scenario has faults, because a fixed route would keep sending a client to a node that
 * is down.
 */
export function listBalanced(scenario: Scenario, simulator: Simulator): readonly ClientLoad[] {
  const { clients, faults, steps } = scenario
  if (faults.length > 0 || steps.some(({ kind }) => kind === 'fault')) return []
  const mitigated = simulator.mitigate(scenario)
  if (typeof mitigated === 'string') throw new Error(`the mitigation was not checked: ${mitigated}`)
  const spreadsRequests = ({ routing }: ClientLoad): boolean =>
    routing.kind === 'round-robin' || routing.kind === 'random'
  // A route applies to all programs that share a client, so it must be possible for each of them.
  return clients.filter(({ name }) => {
    const copies = mitigated.clients.filter((copy) => getWrittenName(copy) === name)
    return copies.length > 0 && copies.every(spreadsRequests)
  })
}

/**
 * Returns the node for each request of a client's flow. A request that names its node keeps it. For any other, `choose`
 * picks one of the nodes of the request's cluster.
 */
export const planRoute = (
  scenario: Scenario,
  client: ClientLoad,
  choose: (nodes: readonly NodeId[], position: number) => NodeId | undefined,
): readonly NodeId[] =>
  client.flow.map(({ node, cluster }, at) => {
    const name = cluster ?? client.cluster
    const nodes = listNodes(scenario).filter((one) => clusterOf(one) === name)
    return node ?? choose(nodes, at) ?? nodeId(0, name)
  })

const SHAPES = [
  ['highest', 2],
  ['same', 3],
  ['each', 2],
  ['changing', 1],
] as const

/** With `isHighest`, each lag is the upper end of its range. */
export function drawLags(dice: Dice, scenario: Scenario, bounds: Bounds, isHighest: boolean = false): Conditions {
  const { min } = bounds.lag
  const draw = (max: Micros): Micros => drawTime(dice, { min: isHighest ? max : min, max })
  const shape = dice.weighted(SHAPES)
  const highest = micros(Math.max(bounds.lag.max, ...Object.values(bounds.higherLags ?? {})))
  const same = shape === 'same' ? draw(highest) : highest
  const lags = listFollowers(scenario).map((name) => {
    const max = findLagMax(bounds, name)
    return [name, shape === 'each' ? draw(max) : micros(Math.min(same, max))] as const
  })
  const every = milliseconds(dice.pick([20, 200, 2_000]))
  return {
    lags: Object.fromEntries(lags),
    changes: shape === 'changing' && !isHighest && min < highest ? { every, min } : null,
    spikes: bounds.spikes,
    routes: {},
    faults: [],
  }
}

/**
 * Returns a random time in the range. In half of the draws, the range is first halved a random number of times, which
 * makes a few milliseconds about as likely as a few seconds.
 */
function drawTime(dice: Dice, { min, max }: TimeRange): Micros {
  const span = Math.floor((max - min) / MICROS_PER_MS)
  const halvings = dice.happens(0.5) ? 0 : dice.between(0, span.toString(2).length)
  return micros(min + MICROS_PER_MS * dice.between(0, Math.ceil(span / 2 ** halvings)))
}

/**
 * Returns the shortest duration for a generated fault. It is at least 1 ms, because a scenario file does not allow a
 * fault of 0s.
 */
export const findShortestOutage = ({ outage }: Bounds): Micros => micros(Math.max(outage.min, MICROS_PER_MS))

/**
 * Returns those of `times` at which the scenario may have a fault: not while writers wait for their readers' head start
 * (`measureLead`), and before its `duration` ends.
 */
export function listFaultTimes({ clients, duration }: Scenario, times: readonly Micros[]): readonly Micros[] {
  const first = Math.max(0, ...clients.map((client) => measureLead(client, clients)))
  return times.filter((time) => time >= first && time < (duration ?? Infinity))
}

/**
 * Generates up to two random faults that do not overlap, each starting at or just after a request. `times` are the
 * times of the requests in the same run without these faults.
 */
export function drawFaults(dice: Dice, scenario: Scenario, bounds: Bounds, times: readonly Micros[]): DrawnFault[] {
  const nodes = listNodes(scenario)
  const outage = { ...bounds.outage, min: findShortestOutage(bounds) }
  const faults: DrawnFault[] = []
  let from = 0
  for (let left = dice.happens(0.7) ? 1 : 2; left > 0; left -= 1) {
    // The offset from the request is in microseconds. With 0, the fault is injected just before the request. With the
    // others, it hits the request in flight.
    const offset = dice.pick([0, 0, 300, 1_000])
    const later = times.flatMap((time) => (time >= from ? micros(time + offset) : []))
    const allowed = listFaultTimes(scenario, later)
    if (allowed.length === 0) break
    const [at, node, lasts] = [
      dice.pick(allowed),
      dice.pick(nodes),
      dice.happens(0.3) ? outage.max : drawTime(dice, outage),
    ]
    faults.push({ name: dice.pick(bounds.faults), node: dice.happens(0.6) ? findFirstNode(node) : node, at, lasts })
    from = at + lasts + 1
  }
  return faults
}
