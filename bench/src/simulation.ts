/**
 * Events per second of the simulation, next to those of a simulation in which nothing happens but timers. All rounds do
 * the same work: the seed is fixed, and any status but 200 is an error.
 */

import {
  DEFAULT_SERVER_CONFIG,
  isJsonObject,
  micros,
  milliseconds,
  nodeId,
  vaultRequest,
  type JsonObject,
  type NodeId,
  type RequestBody,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { constantLag, oneCluster } from '@fourtwelve/cluster'
import { createFakeCrypto, createSimulation, type Simulation, type SimulationOptions } from '@fourtwelve/simulation'
import { median } from './result.ts'
import { spreadOf, type Row, type Section } from './row.ts'

const SIMULATED_SECONDS = 8
const SESSIONS = 16
const THINK = milliseconds(5)
const STANDBYS = 3

const constant = (value: number): SimulationOptions['flush'] => ({ dist: 'constant', value: micros(value) })
const json = (value: JsonObject): RequestBody => ({ kind: 'json', value })
const standby = (n: number): NodeId => nodeId(1 + (n % STANDBYS))

/** Between two events of a client that does nothing. */
const TIMER = micros(100)

interface Workload {
  readonly name: string
  next(root: string, token: string): VaultRequest
  node(n: number): NodeId
  readonly eventsMin: number | null
  /** Why it may miss its target. */
  readonly reason: string
}

const TTL = { policies: ['default'], ttl: '1h' }
const WORKLOADS: readonly Workload[] = [
  {
    name: 'service tokens',
    next: (token) => vaultRequest('POST', 'auth/token/create', { token, body: json(TTL) }),
    node: () => nodeId(0),
    eventsMin: 500_000,
    reason: 'The nodes take two thirds of the time: one creates each token, and all four add its keys to their stores.',
  },
  {
    name: 'batch tokens on standbys',
    next: (token) => vaultRequest('POST', 'auth/token/create', { token, body: json({ ...TTL, type: 'batch' }) }),
    node: standby,
    eventsMin: null,
    reason: '',
  },
  {
    name: 'lookups on standbys',
    next: (_, token) => vaultRequest('GET', 'auth/token/lookup-self', { token }),
    node: standby,
    eventsMin: 1_000_000,
    reason: 'A lookup is three events, and the node takes two thirds of their time to authorize it and respond.',
  },
]

const newSimulation = (): Simulation =>
  createSimulation({
    scenario: 'bench',
    seed: 1,
    topology: oneCluster(STANDBYS),
    config: DEFAULT_SERVER_CONFIG,
    lag: { default: constantLag(micros(20_000)), links: [] },
    network: { client: constant(0), replication: constant(200), forwarding: constant(500) },
    flush: constant(100),
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
    given: [],
    rootToken: null,
    crypto: (random) => createFakeCrypto('bench', random),
    observe: () => undefined,
  })

const END = micros(SIMULATED_SECONDS * 1_000_000)

/** Events per second until END. */
function runToEnd(simulation: Simulation): number {
  const events = simulation.events()
  const began = process.hrtime.bigint()
  simulation.run(END, () => false)
  return (simulation.events() - events) / (Number(process.hrtime.bigint() - began) / 1e9)
}

function playRequests(workload: Workload): number {
  const simulation = newSimulation()
  let id = 0
  let token = ''
  const ask = (node: NodeId, request: VaultRequest, done: (body: JsonObject | null) => void): void => {
    id += 1
    simulation.send(node, id, request, (result) => {
      if (result.kind === 'lost' || result.value.reply.status !== 200)
        throw new Error('a request failed: this round is invalid')
      done(result.value.reply.body)
    })
  }
  const loop = (): void =>
    ask(workload.node(id), workload.next(simulation.rootToken, token), () => {
      if (simulation.now() < END) simulation.after(THINK, loop)
    })
  const first = vaultRequest('POST', 'auth/token/create', {
    token: simulation.rootToken,
    body: json({ policies: ['default'] }),
  })
  ask(nodeId(0), first, (body) => {
    const auth = body?.['auth']
    if (isJsonObject(auth) && typeof auth['client_token'] === 'string') token = auth['client_token']
  })
  simulation.run(milliseconds(100), () => false)
  for (let session = 0; session < SESSIONS; session++) loop()
  return runToEnd(simulation)
}

/** The limit. */
function playTimers(): number {
  const simulation = newSimulation()
  const loop = (): void => {
    if (simulation.now() < END) simulation.after(TIMER, loop)
  }
  for (let session = 0; session < SESSIONS; session++) loop()
  return runToEnd(simulation)
}

export function measureSimulation(rounds: number, only: string): Section {
  const rows = WORKLOADS.filter(({ name }) => name.includes(only)).map((workload): Row => {
    playRequests(workload) // warm-up
    playTimers()
    const played = Array.from({ length: rounds }, () => ({ own: playRequests(workload), timers: playTimers() }))
    const { name, eventsMin, reason } = workload
    return {
      name,
      value: median(played.map(({ own }) => own)),
      unit: 'events/s',
      ratio: spreadOf(played.map(({ own, timers }) => own / timers)),
      ...(eventsMin === null ? {} : { target: { atLeast: eventsMin } }),
      reason,
    }
  })
  return { title: `Simulation: events a second, ${STANDBYS} standbys. Ratio: to events that do nothing.`, rows }
}
