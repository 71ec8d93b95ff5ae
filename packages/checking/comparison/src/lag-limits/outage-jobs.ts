/**
 * Tests a lag limit during the outages of a scenario file, such as a cut link or a killed node. A random sample has
 * few jobs at those times, and hardly any that stay on the affected node for all their retries.
 */

import { clusterOf, micros, milliseconds, type Micros, type NodeId } from '@fourtwelve/protocol'
import { isDelay, isOutageThat, nodesOfTopology } from '@fourtwelve/runtime-contract'
import { findAwaited, listChain, type ClientLoad, type Scenario, type TimedFault } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { withConstantLag, type LimitTest } from './limit-test.ts'
import { dryRun, removeFaults } from '../measuring/dry-run.ts'
import { followRoute, listRoutesToStandby, ON_ACTIVE, type Route } from './routes.ts'
import { putOffStart } from './worst-case-jobs.ts'

const JUST_AFTER: Micros = milliseconds(1)

export function listOutageTests(scenario: Scenario, client: ClientLoad): readonly LimitTest[] {
  if (client.routing.kind === 'active-only') return []
  const nodes = client.routing.kind === 'node' ? [client.routing.node] : nodesOfTopology(scenario.topology)
  return listOutages(scenario).flatMap((faults) => {
    const times = new Set(faults.flatMap(({ at, for: lasts }) => [at, at + (lasts ?? 0) / 2, at + (lasts ?? 0)]))
    const routes = listRoutesToStandby(scenario, client)
    return [...times].flatMap((time) =>
      routes.flatMap((route) => {
        // The request before the switch is sent at `time`, so that the affected node lacks what that request writes.
        const pauses = sumPauses(scenario, client, Math.max(1, route.from))
        const startsAt = Math.max(0, Math.round(time) + JUST_AFTER - pauses)
        const plan = (node: NodeId | null, lag: Micros): Scenario => {
          const clients = listLinkedClients(scenario, [client]).map((one) =>
            putOffStart(sendTo(scenario, one, one === client ? route : ON_ACTIVE, node), startsAt),
          )
          return withConstantLag(
            { ...removeFaults(scenario), faults, clients, duration: findEnd(scenario, faults) },
            lag,
          )
        }
        return nodes.map((node): LimitTest => ({
          weakness: 'outage',
          plan: (lag) => plan(node, lag),
          control: (lag) => plan(null, lag),
        }))
      }),
    )
  })
}

/** Returns how long a job waits before its first `count` requests, in its own pauses and for other jobs' writes. */
function sumPauses(scenario: Scenario, client: ClientLoad, count: number): number {
  const [writer] = listChain(client, scenario.clients)
  const write = writer?.flow.findIndex(({ handOver }) => handOver === findAwaited(client)) ?? 0
  const handedAt = writer === undefined ? 0 : sumPauses(scenario, writer, write + 1)
  return client.flow
    .slice(0, count)
    .reduce((time, { after, pause }) => (after === undefined ? time : Math.max(time, handedAt)) + pause, 0)
}

/**
 * Returns whether a job can spend its retries on a lagging standby, and then send its last attempt to a node that is
 * down. The outage tests keep all attempts on one node, so they do not cover that.
 */
export const mayRetryOnStoppedNode = (scenario: Scenario): boolean =>
  scenario.clients.some(({ routing }) => routing.kind !== 'active-only') &&
  listOutages(scenario)
    .flat()
    .some(({ fault }) => isOutageThat('refusesClients', fault.kind))

/** Returns when the last fault ends. The scenario's duration ends all faults, and a shorter run saves time. */
function findEnd({ duration }: Scenario, faults: readonly TimedFault[]): Micros {
  const last = Math.max(...faults.map(({ at }) => at)) + JUST_AFTER
  const end = Math.max(...faults.map(({ at, for: lasts }) => at + (lasts ?? Infinity)))
  return micros(Math.max(last, Math.min(end, duration ?? 0)))
}

/** Adds the next job at a constant rate, which can overlap with a job that the outage delays, and conflict with it. */
const planNextJob = ({ arrival, flowsMax }: ClientLoad): Partial<ClientLoad> =>
  arrival.kind === 'constant-rate' && flowsMax !== 1 ? { arrival, flowsMax: 2 } : {}

/** Returns a client whose jobs use whichever node is active, except where their route sends them to `node`. */
function sendTo(scenario: Scenario, client: ClientLoad, { from }: Route, node: NodeId | null): ClientLoad {
  return {
    ...followRoute(scenario, client, ON_ACTIVE),
    ...planNextJob(client),
    routing: { kind: 'active-only' },
    flow: client.flow.map((request, at) => {
      const isMoved = node !== null && at >= from && clusterOf(node) === (request.cluster ?? client.cluster)
      return { ...request, node: request.node ?? (isMoved ? node : null), longerPauses: undefined }
    }),
  }
}

/**
 * Returns the sets of faults to test. The faults with a known time stay together, because one can end or worsen
 * another. Each repeated fault is tested alone, for its longest time, and on both roles if its target is random.
 * Delays are left out, because `findWorstLag` accounts for them.
 */
function listOutages(scenario: Scenario): readonly (readonly TimedFault[])[] {
  const timed = scenario.faults.filter((row) => row.kind === 'once')
  let waited = 0
  for (const step of scenario.steps) {
    if (step.kind === 'wait') waited += step.for
    if (step.kind === 'fault') timed.push({ ...step, kind: 'once', at: micros(waited) })
  }
  const at = micros(dryRun(scenario).time + JUST_AFTER)
  const repeated = scenario.faults.flatMap((row) =>
    row.kind === 'once'
      ? []
      : row.faults
          .flatMap(listTargets)
          .map((fault): TimedFault[] => [{ kind: 'once', at, fault, for: row.for?.max ?? null }]),
  )
  return [timed, ...repeated]
    .map((faults) => faults.filter(({ fault }) => !isDelay(fault)))
    .filter((faults) => faults.length > 0)
}

function listTargets(fault: TimedFault['fault']): readonly TimedFault['fault'][] {
  if ('node' in fault && fault.node === 'random')
    return [
      { ...fault, node: 'standby' },
      { ...fault, node: 'active' },
    ]
  if (!('link' in fault) || typeof fault.link === 'string' || fault.link.from !== 'random') return [fault]
  return [fault, { ...fault, link: { ...fault.link, from: 'active' } }]
}
