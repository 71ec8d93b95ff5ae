/** The stated lag is the lag that a standby has, also through failovers and cuts. The referee is arithmetic. */

import {
  clusterLink,
  linkId,
  micros,
  milliseconds,
  nodeId,
  vaultRequest,
  type ClusterName,
  type HistoryRecord,
  type NodeId,
  type Switches,
} from '@fourtwelve/protocol'
import { activeNode, constantLag, oneCluster, type Fault } from '@fourtwelve/runtime-contract'
import { createFakeCrypto, createSimulation } from '@fourtwelve/simulation'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { findWrongApplies } from './due-times.ts'
import { configOf, constant } from './plan.ts'

/** Each message and each flush takes this long. */
const HOP = milliseconds(1)
/** A new connection needs a probe, its response, the entries and their flush, which may wait for another flush. */
const TOLERANCE = 5 * HOP

function start({ seed = 1, topology = oneCluster(2), failover = 'quick' as Switches['failover'], lagMs = 5_000 } = {}) {
  const history: HistoryRecord[] = []
  const replication = { replication_canary_write_interval_seconds: 0 }
  const simulation = createSimulation({
    scenario: 'due times',
    seed,
    topology,
    config: configOf({ seed, standbys: 0, actions: [], electionTimeout: 1_000, switches: { failover }, replication }),
    lag: { default: constantLag(milliseconds(lagMs)), links: [] },
    network: { client: constant(0), replication: constant(HOP), forwarding: constant(HOP) },
    flush: constant(HOP),
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
    given: [],
    rootToken: null,
    crypto: (random) => createFakeCrypto('test', random),
    observe: (record) => void history.push(record),
  })
  const { nodes, rootToken: token, inject } = simulation
  const findActive = (): NodeId => activeNode(simulation.state()) ?? nodes[0]
  let requests = 0

  function runUntil(begin: (end: () => void) => void): void {
    let isOver = false
    begin(() => (isOver = true))
    simulation.run(micros(simulation.now() + milliseconds(200_000)), () => isOver)
  }
  const pass = (ms: number): void => runUntil((end) => simulation.after(milliseconds(ms), end))

  function beginWrite(name: string, end = (): void => {}): void {
    const body = { kind: 'json', value: { data: {} } } as const
    simulation.send(findActive(), ++requests, vaultRequest('POST', `secret/data/${name}`, { token, body }), end)
  }

  return {
    history,
    nodes,
    inject,
    findActive,
    pass,
    beginWrite,
    after: simulation.after,
    write: (name: string): void => runUntil((end) => beginWrite(name, end)),
    /** Returns the seconds from the start until a node shows a secret, rounded to a tenth. */
    measureUntilShown(node: NodeId, name: string): number {
      const read = vaultRequest('GET', `secret/data/${name}`, { token })
      let isShown = false
      for (let polls = 0; polls < 2_000; polls++) {
        simulation.send(node, ++requests, read, (result) => {
          isShown = result.kind === 'reply' && result.value.reply.status === 200
        })
        pass(10)
        if (isShown) break
      }
      return Math.round(simulation.now() / 100_000) / 10
    },
  }
}

const anyStep = fc.record({
  // A write is committed after 4 ms, so the short pauses put a fault between any two of its messages.
  pauseMs: fc.constantFrom(0, 1.5, 2.5, 3.5, 4.5, 4.5, 30, 300, 1_500),
  action: fc.constantFrom('write', 'write', 'write', 'write', 'step-down', 'crash', 'cut', 'cut'),
  /** The target is counted from the active node. */
  target: fc.nat(4),
  lastsMs: fc.constantFrom(50, 700, 4_000),
})

const anyRun = fc.record({
  seed: fc.nat(),
  standbys: fc.constantFrom(2, 2, 4),
  failover: fc.constantFrom('quick', 'real'),
  /** The links take these lags in turn. */
  lagsMs: fc.array(fc.constantFrom(0, 200, 2_000, 5_000), { minLength: 1, maxLength: 4 }),
  steps: fc.array(anyStep, { maxLength: 25, size: 'max' }),
})

// The rule is docs/vault/replication.md#due-time.
test('a standby applies each entry at its commit time plus the lag, or as soon as it can know of the commit', () => {
  fc.assert(
    fc.property(anyRun, ({ seed, standbys, failover, lagsMs, steps }) => {
      const cluster = start({ seed, failover, topology: oneCluster(standbys) })
      const { nodes, inject } = cluster
      const findLag = (from: NodeId, to: NodeId) =>
        milliseconds(lagsMs[(nodes.indexOf(from) + nodes.indexOf(to)) % lagsMs.length])
      for (const from of nodes)
        for (const to of nodes)
          if (from !== to) inject({ kind: 'lag', link: linkId(from, to), lag: constantLag(findLag(from, to)) })
      for (const { pauseMs, action, target, lastsMs } of steps) {
        cluster.pass(pauseMs)
        const active = cluster.findActive()
        const pick = (offset: number): NodeId => nodes[(nodes.indexOf(active) + offset) % nodes.length]
        const [node, link] = [pick(target), linkId(active, pick(1 + (target % standbys)))]
        const injectUntil = (fault: Fault, end: Fault): void => {
          inject(fault)
          cluster.after(milliseconds(lastsMs), () => inject(end))
        }
        if (action === 'write') cluster.beginWrite('a')
        if (action === 'step-down') inject({ kind: 'step-down', node: active })
        if (action === 'crash') injectUntil({ kind: 'kill', node, loses: 'unflushed' }, { kind: 'restart', node })
        if (action === 'cut') injectUntil({ kind: 'cut', link, one_way: false }, { kind: 'heal', link })
      }
      cluster.pass(40_000)
      expect(findWrongApplies(cluster.history, { nodes, findLag, tolerance: TOLERANCE })).toEqual([])
    }),
    { numRuns: leaveRunsToCi(300) },
  )
})

describe('with a lag of 5 s, n2 shows a write', () => {
  const [N0, N1, N2] = [nodeId(0), nodeId(1), nodeId(2)]
  const [oldLink, newLink] = [linkId(N0, N2), linkId(N1, N2)]
  const STEP_DOWN: Fault = { kind: 'step-down', node: N0 }
  const CUT: Fault = { kind: 'cut', link: oldLink, one_way: false }
  const HEAL: Fault = { kind: 'heal', link: oldLink }
  const HOLD: Fault = { kind: 'hold', link: oldLink, after: null, rejections: null }
  const NO_LAG: Fault = { kind: 'lag', link: oldLink, lag: constantLag(micros(0)) }
  const [by, add] = [milliseconds(6_000), milliseconds(6_000)]

  test.each<[number, string, readonly Fault[], readonly Fault[]]>([
    [5, 'it was cut off from the former active node', [CUT], [STEP_DOWN]],
    [5, 'the old link is held', [HOLD], [STEP_DOWN]],
    [5, 'the old link has no lag, and lets one entry pass', [NO_LAG, { ...HOLD, after: 1 }], [STEP_DOWN]],
    [5, 'the old link has a spike', [{ kind: 'spike', link: oldLink, add }], [STEP_DOWN]],
    [11, 'the new link has a spike of 6 s', [{ kind: 'spike', link: newLink, add }], [STEP_DOWN]],
    [11, 'it applies 6 s later', [{ kind: 'slow-apply', node: N2, by }], [STEP_DOWN]],
    [6, 'a cut link has a spike of 6 s instead', [NO_LAG, { kind: 'spike', link: oldLink, add }, CUT], [HEAL]],
    [9, 'it needs a snapshot with a later write', [{ kind: 'shipper-buffer', node: N0, entries: 1 }, CUT], [HEAL]],
    [4, 'it is held, and restarts then', [HOLD], [{ kind: 'restart', node: N2 }]],
  ])('after %d s if %s', (expected, _, atStart, after4s) => {
    const cluster = start()
    for (const fault of atStart) cluster.inject(fault)
    cluster.write('first')
    cluster.pass(4_000)
    cluster.write('second')
    for (const fault of after4s) cluster.inject(fault)
    expect(cluster.measureUntilShown(N2, 'first')).toBe(expected)
  })

  test('after 5 s if a link that it never follows loses its lag during an election', () => {
    const cluster = start()
    cluster.write('first')
    cluster.pass(10)
    cluster.inject(CUT)
    cluster.pass(3_000)
    cluster.inject({ ...NO_LAG, link: newLink })
    cluster.inject(HEAL)
    expect(cluster.measureUntilShown(N2, 'first')).toBe(5)
  })
})

test.each(['east', 'west'])('a step-down in %s does not lengthen the lag between two clusters', (stepsDown) => {
  const [east, west] = ['east', 'west'] as ClusterName[]
  const cluster = start({
    lagMs: 0,
    topology: [
      { name: east, standbys: 2 },
      { name: west, standbys: 2 },
    ],
  })
  cluster.inject({ kind: 'lag', link: clusterLink(east, west), lag: constantLag(milliseconds(5_000)) })
  cluster.write('first')
  cluster.pass(3_000)
  cluster.write('second')
  cluster.inject({ kind: 'step-down', node: nodeId(0, stepsDown as ClusterName) })
  expect(cluster.measureUntilShown(nodeId(2, west), 'first')).toBe(5)
})
