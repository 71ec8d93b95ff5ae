/**
 * Replication under one leader with random messages, flushes, lags, lost connections and time: applied entries are a
 * prefix of the log, responses show only committed state, and every request gets one.
 */

import { micros, milliseconds, seconds, walIndex, type ServerConfig, type WalIndex } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { givenUser, login, NodeGroup, withConfig } from '../../node/test/node-group.ts'

type Command =
  | { readonly do: 'ask'; readonly on: number; readonly what: keyof typeof REQUESTS }
  | { readonly do: 'flush'; readonly on: number; readonly share: number }
  | { readonly do: 'deliver'; readonly standby: number; readonly back: boolean; readonly count: number }
  | { readonly do: 'apply'; readonly on: number; readonly share: number }
  | { readonly do: 'cut' | 'heal'; readonly standby: number; readonly first: boolean }
  | { readonly do: 'pass'; readonly ms: number }
  | { readonly do: 'restart'; readonly standby: number; readonly forgotten: number }
  | { readonly do: 'checkpoint'; readonly on: number }
  | { readonly do: 'settle' | 'catch up' }

const REQUESTS = {
  write: (group: NodeGroup) => group.request('POST', 'secret/data/a', { json: { data: { at: group.now } } }),
  token: (group: NodeGroup) => group.request('POST', 'auth/token/create', { json: { policies: ['default'] } }),
  login: () => login(),
  read: (group: NodeGroup) => group.request('GET', 'secret/data/a'),
  'forwarded read': (group: NodeGroup) => group.request('GET', 'secret/data/a', { forward: 'active-node' }),
  mount: (group: NodeGroup) =>
    group.request('POST', `sys/mounts/kv-${group.active.raft.log.lastIndex}`, { json: { type: 'kv' } }),
} as const

const ordinal = fc.nat(4)
/** The share of pending entries to flush or to apply; often all of them. */
const share = fc.integer({ min: 1, max: 6 }).map((fifths) => Math.min(fifths, 5) / 5)
const commands: fc.Arbitrary<readonly Command[]> = fc.array(
  fc.oneof(
    {
      weight: 5,
      arbitrary: fc.record({
        do: fc.constant('ask' as const),
        on: ordinal,
        what: fc.constantFrom(...(Object.keys(REQUESTS) as (keyof typeof REQUESTS)[])),
      }),
    },
    { weight: 5, arbitrary: fc.record({ do: fc.constant('flush' as const), on: ordinal, share }) },
    {
      weight: 8,
      arbitrary: fc.record({
        do: fc.constant('deliver' as const),
        standby: ordinal,
        back: fc.boolean(),
        count: fc.integer({ min: 1, max: 3 }),
      }),
    },
    { weight: 4, arbitrary: fc.record({ do: fc.constant('apply' as const), on: ordinal, share }) },
    {
      weight: 2,
      arbitrary: fc.record({
        do: fc.constantFrom('cut' as const, 'heal' as const),
        standby: ordinal,
        first: fc.boolean(),
      }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('pass' as const), ms: fc.nat(3_000) }) },
    {
      weight: 1,
      arbitrary: fc.record({
        do: fc.constant('restart' as const),
        standby: ordinal,
        forgotten: fc.constantFrom(0, 0, 1, 5),
      }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('checkpoint' as const), on: ordinal }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constantFrom('settle' as const, 'catch up' as const) }) },
  ),
  { maxLength: 120, size: 'max' },
)

const configs: fc.Arbitrary<ServerConfig> = fc
  .record({
    storage: fc.constantFrom('raft' as const, 'consul' as const),
    forwarded_reply_wait: fc.constantFrom('on' as const, 'off' as const),
    token_create: fc.constantFrom('rpc' as const, 'forward' as const),
    buffer: fc.constantFrom(2, 8, 16_384),
    wait: fc.constantFrom(0, 500, 2_000),
  })
  .map(({ buffer, wait, ...switches }) =>
    withConfig(
      switches,
      {
        allow_forwarding_via_header: true,
        logshipper_buffer_length: buffer,
        best_effort_wal_wait_duration: milliseconds(wait),
      },
      { max_request_duration: seconds(5) },
    ),
  )

const given = givenUser()

/** The request, the node that received it, and the head of the active node at that time. */
interface SentRequest {
  readonly id: number
  readonly on: number
  readonly head: WalIndex
}

function runCommand(group: NodeGroup, command: Command, sent: SentRequest[]): void {
  const size = group.ids.length
  switch (command.do) {
    case 'ask': {
      const on = command.on % size
      const id = group.begin(on, REQUESTS[command.what](group))
      sent.push({ id, on, head: group.active.raft.log.lastIndex })
      return
    }
    case 'flush': {
      const on = command.on % size
      const { persisted } = group.node(on).raft.log
      const through = persisted + Math.ceil((group.unflushed(on) - persisted) * command.share)
      if (through > persisted) group.flush(on, walIndex(through))
      return
    }
    case 'apply': {
      // The lag may have passed for entries that this node has not received, or that are not committed.
      const on = command.on % size
      const { released } = group.node(on).raft.log
      return group.apply(
        on,
        walIndex(released + Math.ceil((group.active.raft.log.lastIndex - released) * command.share)),
      )
    }
    case 'pass':
      return group.pass(milliseconds(command.ms))
    case 'checkpoint':
      return group.checkpoint(command.on % size)
    case 'settle':
      return group.settle()
    case 'catch up':
      return group.catchUp()
    case 'deliver':
    case 'cut':
    case 'heal':
    case 'restart':
      if (size > 1) changeLink(group, command, 1 + (command.standby % (size - 1)))
  }
}

function changeLink(group: NodeGroup, command: Extract<Command, { standby: number }>, standby: number): void {
  switch (command.do) {
    case 'deliver':
      group.deliver(command.back ? standby : 0, command.back ? 0 : standby, command.count)
      return
    case 'restart':
      return group.restart(standby, command.forgotten)
    case 'cut':
      if (!group.isCut(0, standby) || !group.isCut(standby, 0)) group.cut(0, standby)
      return
    case 'heal': {
      // Either end may notice it first, and the other one much later.
      const [end, other] = command.first ? [0, standby] : [standby, 0]
      if (group.isCut(end, other)) group.healEnd(end, other)
    }
  }
}

function check(group: NodeGroup): void {
  const { active } = group
  const onDisk = group.ids
    .map((_, at) => group.node(at).raft.log.persisted)
    .filter((received) => received >= active.raft.log.committed)
  expect(onDisk.length).toBeGreaterThan(group.ids.length / 2)
  // A restarted node may not know of the last commits.
  const everCommitted = Math.max(group.founded, ...group.committed)
  for (let at = 1; at < group.ids.length; at++) {
    const { raft, localIndex } = group.node(at)
    // The leader sends nothing that it could still lose.
    expect(raft.log.lastIndex).toBeLessThanOrEqual(active.raft.log.persisted)
    expect(raft.log.applied).toBeLessThanOrEqual(raft.log.persisted)
    expect(raft.log.applied).toBeLessThanOrEqual(raft.log.committed)
    expect(raft.log.committed).toBeLessThanOrEqual(everCommitted)
    expect(localIndex).toBeLessThanOrEqual(Math.min(raft.log.applied, raft.log.released))
    expect(raft.log.chain).toBe(group.chainAt(raft.log.applied))
  }
}

/** Each apply starts where the last one ended. */
function checkApplied(group: NodeGroup): void {
  for (const id of group.ids) {
    const own = group.applied.filter(({ node }) => node === id)
    for (const [at, { from, through, chain }] of own.entries()) {
      // If they are equal, the node has restarted from its disk.
      if (at > 0 && from !== through) expect(from).toBe(own[at - 1]?.through)
      expect(through).toBeGreaterThanOrEqual(from)
      // The active node lost entries before any standby had them, and then wrote others at their indexes.
      if (id !== group.active.id) expect(chain).toBe(group.chainAt(through))
    }
  }
}

function checkResponses(group: NodeGroup, sent: readonly SentRequest[]): void {
  for (const { id, on, head } of sent) {
    const response = group.responseTo(id)
    const left = group.leftAt.get(id)
    if (response === null && !group.isAwaited(id)) continue // its node was restarted
    if (response === null || left === undefined) throw new Error(`request ${id} got no response`)
    const { reply, served } = response
    if (reply.status >= 500) continue
    if (on === 0) expect(left.committed).toBeGreaterThanOrEqual(head)
    // A plain standby, such as one that has restarted and not caught up, forwards every request, and waits only as
    // configured.
    else if (served.lastWritten > 0 && !served.waitTimedOut && served.forwarded !== 'plain-standby')
      expect(left.localIndex).toBeGreaterThanOrEqual(served.lastWritten)
    if (served.waitTimedOut) expect(on).toBeGreaterThan(0)
  }
}

/** Heals all connections, and lets enough time pass for every wait. */
function end(group: NodeGroup): void {
  const size = group.ids.length
  for (let a = 0; a < size; a++) for (let b = 0; b < size; b++) if (group.isCut(a, b)) group.healEnd(a, b)
  group.settle()
  // No test waits for a heartbeat here: a standby that restarted, and missed the last message, gets a new
  // link.
  for (let standby = 1; standby < size; standby++) {
    if (group.node(standby).active !== null) continue
    group.cut(0, standby)
    group.heal(0, standby)
  }
  group.catchUp()
  // On Consul, a request whose question to a peer was lost waits for half an election timeout, which is longer
  // than this test runs. That wait also ends when the standby's links break.
  for (let standby = 1; standby < size; standby++) {
    if ([...group.node(standby).waiting.reads.values()].every(({ asked }) => asked.length === 0)) continue
    const peers = [...group.ids.keys()].filter((peer) => peer !== standby)
    for (const peer of peers) group.cut(peer, standby)
    for (const peer of peers) group.heal(peer, standby)
  }
  group.catchUp()
  group.pass(seconds(6))
  group.catchUp()
}

const contents = (group: NodeGroup, at: number): unknown => new Map(group.node(at).store.entries())

describe.each([1, 2, 3, 5])('in a cluster of %i nodes', (nodes) => {
  test('nothing is applied or returned too early, and nothing is lost', () => {
    fc.assert(
      fc.property(configs, commands, (config, script) => {
        const group = new NodeGroup({ standbys: nodes - 1, config, given })
        const sent: SentRequest[] = []
        for (const command of script) {
          runCommand(group, command, sent)
          check(group)
        }
        end(group)
        check(group)
        checkApplied(group)
        checkResponses(group, sent)
        for (let at = 1; at < nodes; at++) {
          expect(group.node(at).raft.log.applied).toBe(group.active.raft.log.lastIndex)
          expect(contents(group, at)).toEqual(contents(group, 0))
        }
        // No request is left pending: the cluster works.
        expect(group.ask(0, 'GET', 'auth/token/lookup-self').reply.status).toBe(200)
        expect(group.active.waiting.commits.length).toBe(0)
        for (let at = 0; at < nodes; at++) {
          const { applies, calls } = group.node(at).waiting
          expect([applies.length, calls.size]).toEqual([0, 0])
        }
      }),
      { numRuns: leaveRunsToCi(20) },
    )
  })
})

test('each wait ends once, when its time has passed', () => {
  const group = new NodeGroup({ config: withConfig({}, { allow_forwarding_via_header: true }) })
  const ids = Array.from({ length: 20 }, () => group.begin(1, REQUESTS.write(group)))
  group.settle()
  group.pass(micros(0))
  expect(ids.map((id) => group.responseTo(id))).toEqual(ids.map(() => null))
  group.pass(seconds(2))
  expect(ids.map((id) => group.responseTo(id)?.served.waitTimedOut)).toEqual(ids.map(() => true))
})
