/** Event notifications keep their promises with lag, crashes, step-downs and partitions (docs/vault/events.md#delivery). */

import { activeNode, constantLag, oneCluster } from '@fourtwelve/runtime-contract'
import {
  DEFAULT_SERVER_CONFIG,
  linkId,
  micros,
  milliseconds,
  seconds,
  vaultRequest,
  type NodeId,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { createFakeCrypto, createSimulation } from '@fourtwelve/simulation'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'

interface EventMetadata {
  readonly path: string
  readonly vault_index: string
}

const anyAction = fc.record({
  kind: fc.constantFrom(
    'write',
    'write',
    'write',
    'split-write',
    'crash',
    'crash-standby',
    'step-down',
    'isolate',
    'repair',
  ),
  // After a pause of a few milliseconds, the next fault comes while a write is appended but not yet committed.
  pauseMs: fc.constantFrom(0, 1, 3, 8, 50, 3000),
})
const anyPlan = fc.record({
  seed: fc.nat(),
  lagMs: fc.constantFrom(0, 20, 700, 5000),
  actions: fc.array(anyAction, { minLength: 6, maxLength: 20 }),
})
type Plan = typeof anyPlan extends fc.Arbitrary<infer Value> ? Value : never

/** Every write creates a secret of its own, so a 404 for the path of an event means that a read has missed the write. */
function runPlan({ seed, lagMs, actions }: Plan) {
  const violations: string[] = []
  const events: EventMetadata[] = []
  const seen = { rejectedReads: 0, lostWrites: 0, eventsAfterFailover: 0 }
  let committed = 0
  let hasFailedOver = false
  let requests = 0
  const delay = { dist: 'uniform', min: micros(200), max: milliseconds(3) } as const
  const simulation = createSimulation({
    scenario: 'events',
    seed,
    topology: oneCluster(2),
    config: {
      ...DEFAULT_SERVER_CONFIG,
      version: '1.20.0+ent',
      switches: { ...DEFAULT_SERVER_CONFIG.switches, failover: 'quick' },
    },
    lag: { default: constantLag(milliseconds(lagMs)), links: [] },
    network: { client: { dist: 'constant', value: micros(0) }, replication: delay, forwarding: delay },
    flush: delay,
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
    given: [],
    rootToken: null,
    crypto: (random) => createFakeCrypto('test', random),
    observe(record) {
      if (record.kind === 'commit') committed = Math.max(committed, record.index)
      if (record.kind === 'lead') hasFailedOver = true
    },
    notify({ notice }) {
      if (notice.kind !== 'event') return
      const { metadata } = (notice.body as unknown as { data: { event: { metadata: EventMetadata } } }).data.event
      events.push(metadata)
      if (hasFailedOver) seen.eventsAfterFailover++
      const index = Number(atob(metadata.vault_index).split(':')[2])
      if (!(index <= committed)) violations.push(`the event of ${metadata.path} was sent before its commit`)
      for (const wait of [0, lagMs + 20, 2000]) simulation.after(milliseconds(wait), () => readEverywhere(metadata))
    },
  })
  const { nodes, rootToken: token } = simulation

  function send(node: NodeId, request: VaultRequest, onStatus: (status: number | null) => void): void {
    simulation.send(node, ++requests, request, (sent) =>
      onStatus(sent.kind === 'reply' ? sent.value.reply.status : null),
    )
  }

  function readEverywhere({ path, vault_index }: EventMetadata): void {
    for (const node of nodes)
      send(node, vaultRequest('GET', path, { token, index: [vault_index] }), (status) => {
        if (status === 412) seen.rejectedReads++
        if (status === 404) violations.push(`${node} missed ${path} despite the index of its event`)
      })
  }

  function pass(ms: number): void {
    let isOver = false
    simulation.after(milliseconds(ms), () => (isOver = true))
    simulation.run(seconds(3600), () => isOver)
  }

  function subscribe(node: NodeId): void {
    const request = vaultRequest('GET', 'sys/events/subscribe/kv*', { token, query: { json: 'true' } })
    send(node, { ...request, isWebSocket: true }, () => undefined)
  }

  const written: string[] = []
  function write(node: NodeId): string {
    const path = `secret/data/${written.length}`
    written.push(path)
    send(node, vaultRequest('POST', path, { token, body: { kind: 'json', value: { data: {} } } }), () => undefined)
    return path
  }

  const killed = new Set<NodeId>()
  function kill(node: NodeId): void {
    killed.add(node)
    simulation.inject({ kind: 'kill', node, loses: 'unflushed' })
  }

  const othersOf = (node: NodeId): NodeId[] => nodes.filter((other) => other !== node)
  function repair(): void {
    for (const from of nodes)
      for (const to of othersOf(from)) simulation.inject({ kind: 'heal', link: linkId(from, to) })
    for (const node of killed) simulation.inject({ kind: 'restart', node })
    pass(20_000)
    for (const node of killed) subscribe(node)
    killed.clear()
    pass(2000)
  }

  for (const node of nodes) subscribe(node)
  pass(100)
  for (const { kind, pauseMs } of actions) {
    const active = activeNode(simulation.state())
    if (kind === 'repair' || active === null) repair()
    else if (kind === 'write') write(active)
    else if (kind === 'crash') kill(active)
    else if (kind === 'crash-standby') othersOf(active).slice(0, 1).forEach(kill)
    else if (kind === 'step-down') simulation.inject({ kind: 'step-down', node: active })
    else for (const to of othersOf(active)) simulation.inject({ kind: 'cut', link: linkId(active, to), one_way: false })
    pass(pauseMs)
  }
  repair()

  const active = activeNode(simulation.state())
  if (active === null) throw new Error('the repaired cluster has no active node')
  const last = write(active)
  pass(100)
  const heard = events.filter(({ path }) => path === last).length
  if (heard !== nodes.length) violations.push(`${heard} of ${nodes.length} subscribers got the event of the last write`)
  for (const path of written)
    send(active, vaultRequest('GET', path, { token }), (status) => {
      if (status === 200) return
      seen.lostWrites++
      if (events.some((event) => event.path === path)) violations.push(`${path} has an event, but was lost`)
    })
  pass(6000)
  return { violations, seen }
}

test('an event is sent only for a committed write, and a read with its index never misses that write', () => {
  const covered = new Set<string>()
  fc.assert(
    fc.property(anyPlan, (plan) => {
      const { violations, seen } = runPlan(plan)
      expect(violations).toEqual([])
      for (const [name, count] of Object.entries(seen)) if (count > 0) covered.add(name)
    }),
    { numRuns: 30 },
  )
  expect(covered).toEqual(new Set(['rejectedReads', 'lostWrites', 'eventsAfterFailover']))
})
