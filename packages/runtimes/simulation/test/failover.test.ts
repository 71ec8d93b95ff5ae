/** How long a failover takes, and what clients see meanwhile. `npm run bench:failover` compares it with Vault. */

import { constantLag, oneCluster, activeNode, type Fault } from '@fourtwelve/runtime-contract'
import {
  DEFAULT_SERVER_CONFIG,
  linkId,
  micros,
  milliseconds,
  nodeId,
  seconds,
  vaultRequest,
  type NodeId,
  type ServerConfig,
  type Switches,
  type VaultReply,
} from '@fourtwelve/protocol'
import { createFakeCrypto, createSimulation } from '@fourtwelve/simulation'
import { describe, expect, test } from 'vitest'

const [N0, N1, N2] = [nodeId(0), nodeId(1), nodeId(2)]
const CRASH: Fault = { kind: 'kill', node: N0, loses: 'unflushed' }
const STEP_DOWN: Fault = { kind: 'step-down', node: N0 }

function start({
  seed = 1,
  failover = 'real' as Switches['failover'],
  storage = 'raft' as Switches['storage'],
  flushMs = 1,
  config = {} as Partial<ServerConfig>,
} = {}) {
  const constant = (ms: number) => ({ dist: 'constant', value: milliseconds(ms) }) as const
  const simulation = createSimulation({
    scenario: 'failover',
    seed,
    topology: oneCluster(2),
    config: { ...DEFAULT_SERVER_CONFIG, ...config, switches: { ...DEFAULT_SERVER_CONFIG.switches, failover, storage } },
    lag: { default: constantLag(micros(0)), links: [] },
    network: { client: constant(0), replication: constant(1), forwarding: constant(1) },
    flush: constant(flushMs),
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
    given: [],
    rootToken: null,
    crypto: (random) => createFakeCrypto('test', random),
    observe: () => {},
  })
  const now = () => simulation.now() / 1000
  const active = () => activeNode(simulation.state())
  let id = 0
  return {
    now,
    active,
    inject: (fault: Fault) => simulation.inject(fault),
    pass(ms: number) {
      let isOver = false
      simulation.after(milliseconds(ms), () => (isOver = true))
      simulation.run(seconds(600), () => isOver)
    },
    /** Returns the time in ms. */
    untilActive() {
      simulation.run(seconds(600), () => active() !== null)
      return now()
    },
    /** Reads from a node, and returns the reply. */
    read(node: NodeId, path: string, query = {}) {
      const replies: VaultReply[] = []
      simulation.send(node, ++id, vaultRequest('GET', path, { token: simulation.rootToken, query }), (sent) => {
        if (sent.kind === 'reply') replies.push(sent.value.reply)
      })
      simulation.run(seconds(600), () => replies.length > 0)
      return replies[0]
    },
    /** The result is filled in when the response arrives. */
    write(node = N0) {
      const result: { status?: number; to?: string | undefined; at?: number } = {}
      const body = { kind: 'json', value: { data: { v: 1 } } } as const
      const request = vaultRequest('POST', 'secret/data/a', { token: simulation.rootToken, body })
      simulation.send(node, ++id, request, (sent) => {
        if (sent.kind === 'reply')
          Object.assign(result, { status: sent.value.reply.status, to: sent.value.reply.redirectTo, at: now() })
      })
      return result
    },
  }
}

function crashTimes(failover: Switches['failover']) {
  const times = Array.from({ length: 100 }, (_, seed) => {
    const cluster = start({ seed, failover })
    cluster.inject(CRASH)
    return cluster.untilActive()
  })
  return times.toSorted((a, b) => a - b)
}

// The rules are docs/vault/failover.md#election, docs/vault/failover.md#failover-timeline and
// docs/vault/failover.md#quick-failover.
describe('after a crash', () => {
  // Two independent timers of hashicorp/raft give a median of 10.3 s.
  test('the later of two survivors decides, after one to three timeouts', () => {
    const times = crashTimes('real')
    expect(times[0]).toBeGreaterThan(5_000)
    expect(Math.abs((times[50] ?? 0) - 10_300)).toBeLessThan(800)
    expect(times[97]).toBeLessThan(15_100)
  })

  test('with the quick timing, the earlier one decides, after one to two', () => {
    const times = crashTimes('quick')
    expect(times[0]).toBeGreaterThan(5_000)
    expect(times[50]).toBeLessThan(7_000)
    expect(times[97]).toBeLessThan(10_100)
  })

  test.each([
    ['real', { status: 307, to: N0 }],
    ['quick', { status: 500 }],
  ] as const)('%s: a standby without a majority answers %j', (failover, answer) => {
    const cluster = start({ failover })
    for (const node of [N0, N2]) cluster.inject({ ...CRASH, node })
    cluster.pass(20_000)
    const write = cluster.write(N1)
    cluster.pass(10)
    expect(write).toMatchObject(answer)
  })

  test('a survivor that has just restarted takes three to six timeouts from its start', () => {
    const cluster = start()
    cluster.inject({ ...CRASH, node: N1 })
    cluster.inject({ kind: 'restart', node: N1 })
    cluster.pass(1_000)
    cluster.inject(CRASH)
    expect(cluster.untilActive()).toBeGreaterThan(15_000)
    expect(cluster.now()).toBeLessThan(30_100)
  })

  test('a restart at once does not make it shorter than a timeout', () => {
    const cluster = start()
    cluster.inject(CRASH)
    cluster.inject({ kind: 'restart', node: N0 })
    expect(cluster.untilActive()).toBeGreaterThan(5_000)
  })
})

// The rules are docs/vault/failover.md#step-down, docs/vault/failover.md#finding and
// docs/vault/failover.md#quick-failover.
describe('a step-down', () => {
  test('completes writes that have begun, and holds new ones for half a second', () => {
    const cluster = start({ flushMs: 10 })
    const begun = cluster.write()
    cluster.pass(5)
    cluster.inject(STEP_DOWN)
    const [own, forwarded] = [cluster.write(), cluster.write(N2)]
    cluster.pass(490)
    expect([begun.status, own, forwarded, cluster.active()]).toEqual([200, {}, {}, null])
    cluster.pass(20)
    expect([own, forwarded]).toMatchObject([{ status: 500 }, { status: 307, to: N0 }])
  })

  test('is followed by a setup of four commits, for which clients of the new active node wait', () => {
    const doneAt = (flushMs: number) => {
      const cluster = start({ flushMs })
      cluster.inject(STEP_DOWN)
      cluster.pass(510)
      const write = cluster.write(N1)
      const activeAt = cluster.untilActive()
      cluster.pass(200)
      expect(write.status).toBe(200)
      expect(write.at).toBeGreaterThan(activeAt)
      return activeAt
    }
    // A commit takes a flush on the leader, and then one on a standby.
    expect(doneAt(20) - doneAt(10)).toBe(4 * 2 * 10)
  })

  test('a standby that connects during the setup redirects for a second, and another does not', () => {
    const cluster = start({ flushMs: 10 })
    cluster.inject(STEP_DOWN)
    cluster.pass(520)
    const writes = []
    for (; cluster.active() === null; cluster.pass(5)) writes.push(cluster.write(N2))
    const idle = cluster.write(N0)
    cluster.pass(900)
    const early = cluster.write(N2)
    cluster.pass(150)
    const late = cluster.write(N2)
    cluster.pass(100)
    expect([...new Set(writes.map(({ status, to }) => `${status} ${to}`))]).toEqual(['307 n0', '307 n1'])
    expect([idle, early, late]).toMatchObject([{ status: 200 }, { status: 307, to: N1 }, { status: 200 }])
  })

  test('requests that wait for a setup fail when the node loses its majority', () => {
    const cluster = start({ flushMs: 10 })
    cluster.inject(STEP_DOWN)
    cluster.pass(510)
    for (const node of [N0, N2]) cluster.inject({ ...CRASH, node })
    const write = cluster.write(N1)
    cluster.pass(2_000)
    expect(write).toEqual({})
    cluster.pass(1_000)
    expect(write.status).toBe(500)
  })

  test('with the quick timing, takes only an election', () => {
    const cluster = start({ failover: 'quick' })
    cluster.inject(STEP_DOWN)
    expect(cluster.untilActive()).toBeLessThan(10)
  })
})

// The rule is docs/vault/failover.md#second-step-down.
describe('a second step-down', () => {
  function stepDownTwice(gapMs: number, options = {}) {
    const cluster = start(options)
    cluster.write()
    cluster.pass(0)
    cluster.inject(STEP_DOWN)
    cluster.pass(gapMs)
    cluster.inject({ kind: 'step-down', node: N1 })
    return cluster
  }

  test.each([
    [3_000, {}, 7_500],
    [7_500, {}, 3_000],
    [10_000, {}, 500],
    [3_000, { failover: 'quick' }, 0],
    [3_000, { storage: 'consul' }, 500],
  ])('after %d ms with %j leaves no active node for %d ms', (gapMs, options, outageMs) => {
    const cluster = stepDownTwice(gapMs, options)
    expect(cluster.untilActive() - gapMs).toBeCloseTo(outageMs, -2)
    cluster.pass(100)
    const writes = [N0, N1, N2].map((node) => cluster.write(node))
    cluster.pass(100)
    expect(writes.map(({ status }) => status)).toEqual([200, 200, 200])
  })

  // The responses to writes are those of Vault 1.19.0 and 2.0.1, and those to reads are those of OpenBao 2.7.2.
  test('leaves three standbys, which answer at once', () => {
    const cluster = stepDownTwice(3_000)
    cluster.pass(2_000)
    const nodes = [N0, N1, N2]
    const writes = nodes.map((node) => cluster.write(node))
    cluster.pass(10)
    expect(writes).toMatchObject([{ status: 307, to: N1 }, { status: 500 }, { status: 307, to: N1 }])
    expect(nodes.map((node) => cluster.read(node, 'secret/data/a')?.status)).toEqual([200, 200, 200])
    expect(nodes.map((node) => cluster.read(node, 'sys/health')?.status)).toEqual([473, 473, 473])
    expect(cluster.read(N0, 'sys/leader')?.body).toMatchObject({ is_self: false, leader_address: 'http://n1:8200' })
  })

  test('does not make a sleeping node active that has lost its majority meanwhile', () => {
    const cluster = stepDownTwice(3_000)
    cluster.pass(1_000)
    for (const node of [N1, N2]) cluster.inject({ ...CRASH, node })
    cluster.pass(7_000)
    expect(cluster.read(N0, 'sys/health')?.status).toBe(429)
  })
})

// The expected responses are those of Vault 1.19.0 and 2.0.1, except that their standbys return 429 instead of 473.
// The rule is docs/vault/system.md#cut-off.
describe.each(['real', 'quick'] as const)('sys/health of a standby, with the %s timing', (failover) => {
  function startVersion(config: Partial<ServerConfig> = {}) {
    const cluster = start({ failover, config: { version: '1.19.0+ent', ...config } })
    const askHealth = (node: NodeId, query = {}) => {
      const { status, body } = cluster.read(node, 'sys/health', query) ?? {}
      return [status, body?.['ha_connection_healthy'], body?.['last_request_forwarding_heartbeat_ms']]
    }
    const leaveAlone = (survivor: NodeId) => {
      for (const node of [N0, N1, N2]) if (node !== survivor) cluster.inject({ ...CRASH, node })
    }
    return { ...cluster, askHealth, leaveAlone }
  }

  test('is 474 from ten seconds after the last echo, whatever else is accepted', () => {
    const { pass, askHealth, leaveAlone } = startVersion()
    pass(7_000)
    expect(askHealth(N0)).toEqual([200, undefined, undefined])
    expect(askHealth(N1)).toEqual([473, true, 2_000])
    leaveAlone(N1)
    pass(7_999)
    expect(askHealth(N1).slice(1)).toEqual([true, 9_999])
    pass(1)
    expect(askHealth(N1, { standbyok: 'true', perfstandbyok: 'true' })).toEqual([474, false, 10_000])
    expect(askHealth(N1, { haunhealthycode: '299' })).toEqual([299, false, 10_000])
  })

  test.each([
    [linkId(N0, N1), false],
    [linkId(N0, N1), true],
    [linkId(N1, N0), true],
  ])('is 474 while %s is cut (one way: %s)', (link, oneWay) => {
    const { pass, askHealth, inject } = startVersion()
    inject({ kind: 'cut', link, oneWay })
    pass(11_000)
    expect([askHealth(N1)[0], askHealth(N2)[0]]).toEqual([474, 473])
    inject({ kind: 'heal', link })
    pass(2_000)
    expect(askHealth(N1)).toEqual([473, true, 3_000])
  })

  test.each([5, 300])('is healthy despite lag and a step-down, with an election timeout of %d s', (timeout) => {
    const { pass, askHealth, inject } = startVersion({ election_timeout: seconds(timeout) })
    for (const from of [N0, N1]) inject({ kind: 'lag', link: linkId(from, N2), lag: constantLag(seconds(100)) })
    inject(STEP_DOWN)
    for (let round = 0; round < 20; round++) {
      pass(3_300)
      expect([N0, N1, N2].map((node) => askHealth(node)[1])).toEqual([true, undefined, true])
    }
  })

  test('counts from a restart', () => {
    const { pass, askHealth, inject } = startVersion()
    for (const node of [N0, N1, N2]) inject({ ...CRASH, node })
    pass(20_000)
    inject({ kind: 'restart', node: N1 })
    pass(9_000)
    expect(askHealth(N1)).toEqual([429, true, 9_000])
    pass(1_000)
    expect(askHealth(N1)).toEqual([474, false, 10_000])
  })

  test.each([
    ['a former active node', N0, {}],
    ['the default version', N1, { version: DEFAULT_SERVER_CONFIG.version }],
    ['OpenBao', N1, { dialect: 'openbao', version: '2.7.2' }],
  ] as const)('says nothing about the connection for %s', (_, node, config) => {
    const { pass, askHealth, leaveAlone } = startVersion(config)
    leaveAlone(node)
    pass(30_000)
    expect(askHealth(node)).toEqual([429, undefined, undefined])
  })
})

describe.each(['real', 'quick'] as const)('with a %s failover', (failover) => {
  const seal = (node: NodeId): Fault => ({ kind: 'condition', node, condition: 'sealed' })

  test.each(['sealed', 'uninitialized', 'plain-standby'] as const)('a step-down skips a %s node', (condition) => {
    const cluster = start({ failover })
    cluster.inject({ kind: 'condition', node: N1, condition })
    cluster.inject(STEP_DOWN)
    cluster.pass(600)
    expect(cluster.active()).toBe(N2)
  })

  test('a sealed standby is not elected after a crash', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const cluster = start({ failover, seed })
      for (const fault of [seal(N1), CRASH]) cluster.inject(fault)
      cluster.untilActive()
      expect(cluster.active()).toBe(N2)
    }
  })

  test('a candidate that is sealed before its votes arrive does not win', () => {
    const cluster = start({ failover })
    cluster.inject(STEP_DOWN)
    cluster.pass(failover === 'real' ? 502 : 2)
    cluster.inject(seal(N1))
    cluster.untilActive()
    expect([N0, N2]).toContain(cluster.active())
  })

  test('the former active node returns if all standbys are sealed', () => {
    const cluster = start({ failover })
    for (const fault of [seal(N1), seal(N2), STEP_DOWN]) cluster.inject(fault)
    cluster.pass(60_000)
    expect(cluster.active()).toBe(N0)
  })

  test('a standby is elected once its condition has ended', () => {
    const cluster = start({ failover })
    for (const fault of [seal(N1), seal(N2), CRASH]) cluster.inject(fault)
    cluster.pass(60_000)
    expect(cluster.active()).toBeNull()
    cluster.inject({ kind: 'condition', node: N1, condition: 'normal' })
    cluster.untilActive()
    expect(cluster.active()).toBe(N1)
  })

  test('the condition sealed on the active node causes no election', () => {
    const cluster = start({ failover })
    cluster.inject(seal(N0))
    cluster.pass(60_000)
    expect(cluster.active()).toBe(N0)
    expect(cluster.read(N0, 'sys/health')?.status).toBe(503)
  })
})
