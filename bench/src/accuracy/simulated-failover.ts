/** The failovers of `failover.ts` in simulated time, with the same clients. */

import {
  DEFAULT_SERVER_CONFIG,
  micros,
  MICROS_PER_MS,
  milliseconds,
  nodeId,
  seconds,
  vaultRequest,
  type NodeId,
} from '@fourtwelve/protocol'
import { activeNode, constantLag, oneCluster } from '@fourtwelve/runtime-contract'
import { createFakeCrypto, createSimulation, type SimulationOptions } from '@fourtwelve/simulation'
import { PAUSE_MS, STEP_DOWN_GAP_MS, WriteTimes, WRITTEN_PATH, type FailoverKind, type Outage } from './write-times.ts'

const FAULT_AT = milliseconds(300)
const RUN_MAX = seconds(120)

const constant = (value: number): SimulationOptions['flush'] => ({ dist: 'constant', value: micros(value) })

function simulateFailover(kind: FailoverKind, seed: number): Outage {
  const simulation = createSimulation({
    scenario: 'failover',
    seed,
    topology: oneCluster(2),
    config: { ...DEFAULT_SERVER_CONFIG, switches: { ...DEFAULT_SERVER_CONFIG.switches, edition: 'community' } },
    lag: { default: constantLag(micros(0)), links: [] },
    // The defaults of a scenario file.
    network: { client: constant(0), replication: constant(200), forwarding: constant(500) },
    flush: constant(100),
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
    given: [],
    rootToken: null,
    crypto: (random) => createFakeCrypto('bench', random),
    observe: () => undefined,
  })
  if (kind === 'second step-down') {
    let isDue = false
    simulation.inject({ kind: 'step-down', node: nodeId(0) })
    simulation.after(micros(milliseconds(STEP_DOWN_GAP_MS) - FAULT_AT), () => (isDue = true))
    simulation.run(RUN_MAX, () => isDue)
  }
  const active = activeNode(simulation.state())
  if (active === null) throw new Error(`the simulation of seed ${seed} has no active node before a ${kind}`)
  const times = new WriteTimes(simulation.nodes.length, simulation.nodes.indexOf(active))
  const now = (): number => simulation.now() / MICROS_PER_MS
  const body = { kind: 'json', value: { data: { v: 1 } } } as const
  const request = vaultRequest('POST', WRITTEN_PATH, { token: simulation.rootToken, body })
  let id = 0
  const write = (node: NodeId, at: number): void => {
    const sentAt = now()
    simulation.send(node, ++id, request, (result) => {
      if (result.kind === 'reply' && result.value.reply.status === 200) times.add(at, sentAt, now())
      simulation.after(milliseconds(PAUSE_MS[kind]), () => write(node, at))
    })
  }
  for (const [at, node] of simulation.nodes.entries())
    simulation.after(micros(simulation.random('first write').below(milliseconds(PAUSE_MS[kind]))), () =>
      write(node, at),
    )
  simulation.after(FAULT_AT, () => {
    simulation.inject(
      kind === 'crash' ? { kind: 'kill', node: active, loses: 'unflushed' } : { kind: 'step-down', node: active },
    )
    times.failedAt(now())
  })
  simulation.run(RUN_MAX, () => times.hasRecovered())
  if (!times.hasRecovered()) throw new Error(`the simulation of seed ${seed} does not recover from a ${kind}`)
  return times.outage()
}

export const simulateFailovers = (kind: FailoverKind, runs: number): Outage[] =>
  Array.from({ length: runs }, (_, run) => simulateFailover(kind, run + 1))
