/** Bounds the load that a run puts on a real cluster. */

import { formatDuration, MICROS_PER_MS, MICROS_PER_SECOND, milliseconds, seconds, sumBy } from '@fourtwelve/protocol'
import { findJobRate, getWrittenName, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { count, UserError } from '@fourtwelve/text'

/** The default limit of requests per second to each address. */
export const DEFAULT_RATE = 100
export const RATE_MIN = 2
export const RATE_MAX = 1_000
/** The most requests that the steps and clients of a run may send. This also bounds what must be removed afterward. */
export const REQUESTS_MAX = 20_000
/** The most requests that may wait for the rate limit or for a response at one time. */
export const OPEN_REQUESTS_MAX = 500
/** The flags that an error suggests use only this share of a limit, because the next run will differ a little. */
const ADVISED_SHARE = 0.8

export interface Capacity {
  readonly addresses: number
  /** Each address gets at most this many requests a second. */
  readonly rate: number
}

const countAddresses = ({ flow, routing }: ClientLoad, { addresses }: Capacity): number =>
  routing.kind !== 'active-only' && routing.kind !== 'node' && flow.every(({ node }) => node === null) ? addresses : 1

const listLoops = ({ clients }: Scenario): readonly ClientLoad[] =>
  clients.filter(({ arrival }) => arrival.kind === 'closed')

/** Returns how many requests one address gets if every session of every closed loop runs one job. */
const countRound = (scenario: Scenario, capacity: Capacity): number =>
  sumBy(listLoops(scenario), (loop) => ((loop.sessions ?? 1) * loop.flow.length) / countAddresses(loop, capacity))

/** Returns the requests a second that the clients with a rate send to an address. */
const findFixedRate = ({ clients }: Scenario, capacity: Capacity): number =>
  sumBy(clients, (client) => (client.flow.length * findJobRate(client, clients)) / countAddresses(client, capacity))

/** Returns the one-way network delay that keeps the closed loops of a simulation within the rate limit. */
export function findLoopDelay(scenario: Scenario, capacity: Capacity): string {
  const sessions = sumBy(listLoops(scenario), (loop) => (loop.sessions ?? 1) / countAddresses(loop, capacity))
  return formatDuration(milliseconds(Math.ceil((1000 * sessions) / (2 * capacity.rate))))
}

/** Returns the flags with which the closed loops stay below the rate, or null if no `think` time achieves that. */
export function adviseThinking(scenario: Scenario, capacity: Capacity): string | null {
  const room = ADVISED_SHARE * capacity.rate - findFixedRate(scenario, capacity)
  const round = countRound(scenario, capacity)
  // No `think` time helps if one job in each session already exceeds the rate, because all sessions start at once.
  if (room <= 0 || round > room) return null
  const think = milliseconds(Math.ceil(1000 / Math.floor(room / round)))
  const hasty = listLoops(scenario).filter(({ arrival }) => arrival.kind === 'closed' && arrival.think < think)
  const names = [...new Set(hasty.map(getWrittenName))]
  return names.map((name) => `--set clients.${name}.arrival.think=${formatDuration(think)}`).join(' ') || null
}

/**
 * Estimates the requests of the real run from those of its simulation. `countSimulated` gets a client's name, or null
 * for the whole run. A closed loop waits for the rate limit, and so may send far fewer than in the simulation.
 */
export function estimateRequests(
  scenario: Scenario,
  countSimulated: (client: string | null) => number,
  capacity: Capacity,
): number {
  const loops = listLoops(scenario)
  const ofLoops = sumBy(loops, ({ name }) => countSimulated(name))
  const addresses = Math.max(1, ...loops.map((loop) => countAddresses(loop, capacity)))
  // The loops can send what the rate limit allows, plus one job for each session, because a begun job is completed.
  const allowed =
    (capacity.rate * addresses * (scenario.duration ?? 0)) / MICROS_PER_SECOND +
    sumBy(loops, ({ sessions, flow }) => (sessions ?? 1) * flow.length)
  return countSimulated(null) - Math.max(0, ofLoops - Math.ceil(allowed))
}

function adviseFewerRequests({ duration, clients }: Scenario, requests: number): string {
  const shorter = ((duration ?? 0) * ADVISED_SHARE * REQUESTS_MAX) / requests
  const isTimed = clients.some(({ arrival }) => arrival.kind === 'closed' || 'per' in arrival)
  const atOnce = sumBy(clients, ({ arrival, sessions, flow }) =>
    arrival.kind === 'once' || arrival.kind === 'closed' ? (sessions ?? 1) * flow.length : 0,
  )
  if (!isTimed || shorter < MICROS_PER_MS || atOnce > (1 - ADVISED_SHARE) * REQUESTS_MAX)
    return 'use fewer sessions or requests'
  const rounded =
    shorter < MICROS_PER_SECOND
      ? milliseconds(Math.floor(shorter / MICROS_PER_MS))
      : seconds(Math.floor(shorter / MICROS_PER_SECOND))
  return `shorten it, as with --set duration=${formatDuration(rounded)}`
}

/** Returns the flags that lower the rate of each client to `share` of what it is, or a little less. */
function adviseRates({ clients }: Scenario, share: number): string {
  const rated = clients.filter(({ arrival }) => 'per' in arrival)
  const flags = [...new Set(rated.map(getWrittenName))].map((name) => {
    const copies = rated.filter((client) => getWrittenName(client) === name)
    const rate = ADVISED_SHARE * share * sumBy(copies, (client) => findJobRate(client, clients))
    return `--set clients.${name}.arrival.rate=${rate >= 1 ? `${Math.floor(rate)}/s` : `${Math.ceil(rate * 3600)}/h`}`
  })
  return flags.join(' ')
}

/** Throws UserError if the scenario sends too many requests, in total or per second. `requests` is the estimate. */
export function checkLoad(scenario: Scenario, requests: number, capacity: Capacity): void {
  const wanted = findFixedRate(scenario, capacity)
  if (requests > REQUESTS_MAX)
    throw new UserError(
      `it sends about ${count(requests, 'request')}, and the limit is ${REQUESTS_MAX.toLocaleString('en-US')}: ${adviseFewerRequests(scenario, requests)}`,
    )
  if (wanted <= capacity.rate) return
  throw new UserError(
    `its clients send up to ${Math.ceil(wanted)} requests a second to an address, and the limit is ${capacity.rate}: lower their rates, as with ${adviseRates(scenario, capacity.rate / wanted)}, or raise --rate`,
  )
}
