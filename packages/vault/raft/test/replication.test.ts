/**
 * Log replication: persist, send, acknowledge, commit, apply; lost connections; snapshots
 * (docs/vault/replication.md#replication-lag).
 */

import { micros, nodeId, seconds, walIndex, type WalIndex } from '@fourtwelve/protocol'
import { committedState } from '@fourtwelve/raft'
import { describe, expect, test } from 'vitest'
import { dataIn, errorsIn, NodeGroup, tokenIn, withConfig } from '../../node/test/node-group.ts'

const writeOne = (group: NodeGroup, path = 'a'): number =>
  group.begin(0, group.request('POST', `secret/data/${path}`, { json: { data: { path } } }))

const kinds = (group: NodeGroup, from: number, to: number): readonly string[] =>
  group.underWay(from, to).map(({ kind }) => kind)

describe('entries', () => {
  test('are sent when the leader has persisted them, in one message per flush', () => {
    const group = new NodeGroup({ standbys: 2 })
    const before = group.active.raft.log.lastIndex
    writeOne(group, 'a')
    writeOne(group, 'b')
    expect([kinds(group, 0, 1), kinds(group, 0, 2)]).toEqual([[], []])
    group.flush(0)
    for (const to of [1, 2]) {
      const [message, ...others] = group.underWay(0, to)
      if (message?.kind !== 'append') throw new Error('no entries were sent')
      const { lastIndex } = group.active.raft.log
      expect(message.entries.map(({ index }) => index)).toEqual(
        Array.from({ length: lastIndex - before }, (_, at) => before + 1 + at),
      )
      expect(others).toEqual([])
    }
  })

  test('are sent in part when they are persisted in part', () => {
    const group = new NodeGroup()
    const before = group.active.raft.log.lastIndex
    writeOne(group)
    group.flush(0, walIndex(before + 1))
    const [message] = group.underWay(0, 1)
    expect(message?.kind === 'append' ? message.entries.map(({ index }) => index) : []).toEqual([before + 1])
  })

  test('are acknowledged when the follower has persisted them', () => {
    const group = new NodeGroup()
    writeOne(group)
    group.flush(0)
    group.deliver(0, 1)
    expect(kinds(group, 1, 0)).toEqual([])
    group.flush(1)
    expect(group.underWay(1, 0)).toEqual([
      { kind: 'append-response', term: group.active.raft.term, matchIndex: group.active.raft.log.lastIndex },
    ])
  })

  test('that arrive twice are appended once', () => {
    const group = new NodeGroup()
    writeOne(group)
    group.flush(0)
    const [message] = group.underWay(0, 1)
    if (message?.kind !== 'append') throw new Error('no entries were sent')
    group.deliver(0, 1)
    const again = group.happen(1, { kind: 'message', from: nodeId(0), message })
    expect(again.filter(({ kind }) => kind === 'append')).toEqual([])
    // Of a message that overlaps, only new entries are appended.
    writeOne(group, 'b')
    group.flush(0)
    const [next] = group.underWay(0, 1)
    if (next?.kind !== 'append') throw new Error('no entries were sent')
    const both = { ...next, entries: [...message.entries, ...next.entries] }
    const effects = group.happen(1, { kind: 'message', from: nodeId(0), message: both })
    expect(effects.find(({ kind }) => kind === 'append')).toEqual({
      kind: 'append',
      origin: 'received',
      entries: next.entries,
    })
    expect(group.node(1).raft.log.lastIndex).toBe(group.active.raft.log.lastIndex)
  })

  test('after a gap make the follower throw', () => {
    const group = new NodeGroup()
    writeOne(group)
    group.flush(0)
    const { lastIndex } = group.node(1).raft.log
    const [message] = group.underWay(0, 1)
    if (message?.kind !== 'append') throw new Error('no entries were sent')
    const gap = { ...message, entries: message.entries.slice(1) }
    expect(() => group.happen(1, { kind: 'message', from: nodeId(0), message: gap })).toThrow(
      `does not follow ${lastIndex}: `,
    )
  })
})

describe('commit', () => {
  test.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
  ])('of %i nodes, %i must have persisted an entry', (nodes, majority) => {
    const group = new NodeGroup({ standbys: nodes - 1 })
    const before = group.active.raft.log.committed
    const id = writeOne(group)
    const { lastIndex } = group.active.raft.log
    const durable: (() => void)[] = [
      () => group.flush(0),
      ...Array.from({ length: nodes - 1 }, (_, at) => () => {
        group.deliver(0, at + 1)
        group.flush(at + 1)
        group.deliver(at + 1, 0)
      }),
    ]
    for (const [at, makeDurable] of durable.entries()) {
      makeDurable()
      const isCommitted = at + 1 >= majority
      expect(group.active.raft.log.committed).toBe(isCommitted ? lastIndex : before)
      expect(group.responseTo(id)?.reply.status).toBe(isCommitted ? 200 : undefined)
    }
    expect(group.committed).toEqual([lastIndex])
  })

  test('needs the disk of the leader, because it sends nothing before', () => {
    const group = new NodeGroup({ standbys: 2 })
    const before = group.active.raft.log.committed
    writeOne(group)
    for (const to of [1, 2]) expect(group.deliver(0, to)).toBe(0)
    expect(group.active.raft.log.committed).toBe(before)
  })

  test('is announced to every follower, with its time', () => {
    const group = new NodeGroup({ standbys: 2 })
    writeOne(group)
    group.flush(0)
    group.deliver(0, 1)
    group.flush(1)
    group.pass(seconds(1))
    group.deliver(1, 0)
    const { lastIndex } = group.active.raft.log
    for (const to of [1, 2]) {
      expect(group.underWay(0, to).at(-1)).toEqual({
        kind: 'commit',
        term: group.active.raft.term,
        commit: lastIndex,
        commitTime: group.now,
      })
    }
  })

  test('is not changed by a late acknowledgement', () => {
    const group = new NodeGroup({ standbys: 2 })
    writeOne(group)
    group.settle()
    const commits = [...group.committed]
    group.happen(0, {
      kind: 'message',
      from: nodeId(2),
      message: { kind: 'append-response', term: group.active.raft.term, matchIndex: walIndex(1) },
    })
    expect(group.committed).toEqual(commits)
    expect(group.active.raft.log.committed).toBe(group.active.raft.log.lastIndex)
  })
})

// The rule is docs/vault/replication.md#commit-before-reply.
describe('no dirty reads', () => {
  test('on the active node: a response waits until the state that it shows is committed', () => {
    const group = new NodeGroup()
    const write = writeOne(group)
    const read = group.begin(0, group.request('GET', 'secret/data/a'))
    const none = group.begin(0, group.request('GET', 'secret/data/none'))
    const refused = group.begin(0, group.request('GET', 'secret/data/none', { token: 'unknown' }))
    for (const id of [write, read, none, refused]) expect(group.responseTo(id)).toBeNull()
    group.settle()
    expect([write, read, none, refused].map((id) => group.responseTo(id)?.reply.status)).toEqual([200, 200, 404, 403])
  })

  test('a response waits for no later write', () => {
    const group = new NodeGroup()
    const early = group.begin(0, group.request('GET', 'secret/data/a'))
    expect(group.responseTo(early)?.reply.status).toBe(404)
    const first = writeOne(group, 'a')
    const { lastIndex } = group.active.raft.log
    const second = writeOne(group, 'b')
    group.flush(0, lastIndex)
    group.deliver(0, 1)
    group.flush(1)
    group.deliver(1, 0)
    expect(group.responseTo(first)?.reply.status).toBe(200)
    expect(group.responseTo(second)).toBeNull()
  })

  test('on a standby: it shows a write when that is committed and the replication lag has passed', () => {
    const group = new NodeGroup({ standbys: 2 })
    writeOne(group)
    group.flush(0)
    group.deliver(0, 1)
    group.flush(1)
    group.apply(1, group.active.raft.log.lastIndex)
    const read = (): number => group.ask(1, 'GET', 'secret/data/a').reply.status
    const direct = group.begin(1, group.request('GET', 'secret/data/a'))
    expect(group.responseTo(direct)?.reply.status).toBe(404)
    // The lag has passed already; only the commit was missing.
    group.deliver(1, 0)
    group.deliver(0, 1)
    expect(read()).toBe(200)
  })

  test('the reply to a call waits for its commit too', () => {
    const group = new NodeGroup()
    const id = group.begin(1, group.request('POST', 'auth/token/create', { json: { policies: ['default'] } }))
    group.deliver(1, 0)
    expect(kinds(group, 0, 1)).toEqual([])
    group.flush(0)
    expect(kinds(group, 0, 1)).toEqual(['append'])
    group.catchUp()
    expect(group.responseTo(id)?.served).toMatchObject({ servedBy: 'n1', forwarded: 'rpc' })
  })
})

describe('without a quorum', () => {
  test('writes and reads fail after max_request_duration', () => {
    const group = new NodeGroup({ config: withConfig({}, {}, { max_request_duration: seconds(5) }) })
    group.cut(0, 1)
    const write = writeOne(group)
    group.pass(seconds(2))
    const read = group.begin(0, group.request('GET', 'secret/data/a'))
    group.settle()
    group.pass(micros(seconds(3) - 1))
    expect([group.responseTo(write), group.responseTo(read)]).toEqual([null, null])
    group.pass(micros(1))
    const response = group.responseTo(write)
    expect([response?.reply.status, response === null ? null : errorsIn(response)]).toEqual([
      500,
      ['context deadline exceeded'],
    ])
    expect(group.responseTo(read)).toBeNull()
    group.pass(seconds(2))
    expect(group.responseTo(read)?.reply.status).toBe(500)
  })

  test('a write that has timed out may still be committed later', () => {
    const group = new NodeGroup({ config: withConfig({}, {}, { max_request_duration: seconds(5) }) })
    group.cut(0, 1)
    const write = writeOne(group)
    group.pass(seconds(6))
    expect(group.responseTo(write)?.reply.status).toBe(500)
    group.heal(0, 1)
    group.catchUp()
    expect(dataIn(group.ask(1, 'GET', 'secret/data/a'))).toMatchObject({ data: { path: 'a' } })
  })
})

describe('a lost connection', () => {
  /** What can be lost at each step of a write. */
  const steps: readonly (readonly [string, (group: NodeGroup) => void])[] = [
    ['before the entries are sent', () => undefined],
    ['with the entries in transit', (group) => group.flush(0)],
    [
      'with entries that the follower has not persisted',
      (group) => {
        group.flush(0)
        group.deliver(0, 1)
      },
    ],
    [
      'with the acknowledgement in transit',
      (group) => {
        group.flush(0)
        group.deliver(0, 1)
        group.flush(1)
      },
    ],
    [
      'with the commit message in transit',
      (group) => {
        group.flush(0)
        group.deliver(0, 1)
        group.flush(1)
        group.deliver(1, 0)
      },
    ],
  ]

  test.each(steps)('%s loses no write', (_, until) => {
    const group = new NodeGroup()
    const id = writeOne(group)
    until(group)
    group.cut(0, 1)
    group.heal(0, 1)
    group.catchUp()
    expect(group.responseTo(id)?.reply.status).toBe(200)
    expect(group.ask(1, 'GET', 'secret/data/a').reply.status).toBe(200)
    expect(group.node(1).raft.log.chain).toBe(group.active.raft.log.chain)
  })

  test.each(steps)('%s loses no write when it happens twice', (_, until) => {
    const group = new NodeGroup()
    writeOne(group)
    until(group)
    group.cut(0, 1)
    group.heal(0, 1)
    group.deliver(1, 0)
    group.cut(0, 1)
    writeOne(group, 'b')
    group.flush(0)
    group.flush(1)
    group.heal(0, 1)
    group.catchUp()
    expect(group.node(1).raft.log.chain).toBe(group.active.raft.log.chain)
  })

  test('a follower that reconnects learns when each commit was, so its replication lag has passed', () => {
    const group = new NodeGroup({ standbys: 2 })
    group.cut(0, 2)
    writeOne(group)
    group.settle()
    const committedAt = group.now
    group.pass(seconds(10))
    group.heal(0, 2)
    group.deliver(2, 0)
    const news = group.underWay(0, 2).filter(({ kind }) => kind === 'append' || kind === 'commit')
    expect(news).toMatchObject([
      { kind: 'commit', commit: group.active.raft.log.lastIndex, commitTime: committedAt },
      { kind: 'append', commit: group.active.raft.log.lastIndex, commitTime: committedAt },
    ])
  })

  test.each([
    [0, 1],
    [1, 0],
  ])('may be restored at one end first (n%i): what arrives too early is sent again', (first, second) => {
    const group = new NodeGroup()
    const id = writeOne(group)
    group.flush(0)
    group.deliver(0, 1)
    group.flush(1)
    group.cut(0, 1)
    group.healEnd(first, second)
    group.settle()
    group.healEnd(second, first)
    group.catchUp()
    expect(group.responseTo(id)?.reply.status).toBe(200)
    expect(group.ask(1, 'GET', 'secret/data/a').reply.status).toBe(200)
  })

  test.each([
    [0, 1],
    [1, 0],
  ])('with only a commit message lost sends that again (n%i first)', (first, second) => {
    const group = new NodeGroup({ standbys: 2 })
    writeOne(group)
    group.flush(0)
    for (const to of [1, 2]) {
      group.deliver(0, to)
      group.flush(to)
    }
    group.deliver(1, 0)
    group.deliver(2, 0)
    group.cut(0, 1)
    group.healEnd(first, second)
    group.settle()
    group.healEnd(second, first)
    group.catchUp()
    expect(group.node(1).raft.log.applied).toBe(group.active.raft.log.lastIndex)
  })

  test('does not affect other followers', () => {
    const group = new NodeGroup({ standbys: 2 })
    group.cut(0, 2)
    const id = writeOne(group)
    group.settle()
    expect(group.responseTo(id)?.reply.status).toBe(200)
    group.apply(1)
    expect(group.ask(1, 'GET', 'secret/data/a').reply.status).toBe(200)
    expect(group.ask(2, 'GET', 'secret/data/a').reply.status).toBe(404)
  })

  test('changes nothing when it is reported twice', () => {
    const group = new NodeGroup()
    const event = (kind: 'connected' | 'disconnected') => group.happen(0, { kind, peer: nodeId(1) })
    expect(event('connected')).toEqual([])
    group.cut(0, 1)
    expect(event('disconnected')).toEqual([])
    group.heal(0, 1)
    expect(event('connected')).toEqual([])
  })
})

describe('a follower that lacks compacted entries', () => {
  const BUFFER = 8
  const away = (writes: number): NodeGroup => {
    const config = withConfig({}, { logshipper_buffer_length: BUFFER })
    const group = new NodeGroup({ standbys: 2, config })
    group.ask(0, 'POST', 'secret/data/old', { json: { data: { n: 1 } } })
    group.catchUp()
    group.cut(0, 2)
    for (let n = 0; n < writes; n++) {
      group.ask(0, 'POST', `secret/data/new-${n}`, { json: { data: { n } } })
      group.settle()
    }
    return group
  }
  /** Reconnects the follower. Returns whether it gets entries or a snapshot. */
  const back = (group: NodeGroup): string | undefined => {
    group.heal(0, 2)
    group.deliver(2, 0)
    return kinds(group, 0, 2).find((kind) => kind === 'append' || kind === 'snapshot')
  }

  test('gets a snapshot, and entries when they are not compacted', () => {
    const within = away(1)
    expect(within.active.raft.log.lastIndex - within.node(2).raft.log.lastIndex).toBeLessThanOrEqual(BUFFER)
    expect(back(within)).toBe('append')
    expect(back(away(BUFFER + 1))).toBe('snapshot')
  })

  test('serves reads from its old state until the snapshot may be applied', () => {
    const group = away(BUFFER + 1)
    const before = group.node(2).raft.log.applied
    expect(back(group)).toBe('snapshot')
    group.deliver(0, 2)
    const reads = (): readonly number[] =>
      ['old', 'new-0', `new-${BUFFER}`].map((path) => group.ask(2, 'GET', `secret/data/${path}`).reply.status)
    expect(reads()).toEqual([200, 404, 404])
    group.settle()
    group.apply(2, walIndex(group.active.raft.log.lastIndex - 1))
    expect(reads()).toEqual([200, 404, 404])
    expect(group.node(2).raft.log.applied).toBe(before)
    group.apply(2)
    expect(reads()).toEqual([200, 200, 200])
    expect(group.applied.at(-1)).toEqual({
      node: 'n2',
      from: before,
      through: group.active.raft.log.lastIndex,
      chain: group.active.raft.log.chain,
    })
  })

  test('gets later entries after the snapshot', () => {
    const group = away(BUFFER + 1)
    back(group)
    writeOne(group, 'later')
    group.catchUp()
    expect(group.ask(2, 'GET', 'secret/data/later').reply.status).toBe(200)
    expect(group.node(2).raft.log.chain).toBe(group.active.raft.log.chain)
    expect([...group.node(2).store.entries()].length).toBe(group.active.store.size)
  })

  test('acknowledges the snapshot when it has persisted it', () => {
    const group = away(BUFFER + 1)
    group.cut(0, 1)
    const id = writeOne(group)
    group.flush(0)
    group.heal(0, 2)
    group.deliver(2, 0)
    group.deliver(0, 2)
    expect(group.responseTo(id)).toBeNull()
    group.flush(2)
    group.deliver(2, 0)
    expect(group.responseTo(id)?.reply.status).toBe(200)
  })

  test('gets only committed state in the snapshot, and the rest as entries', () => {
    const group = away(BUFFER + 1)
    const { committed } = group.active.raft.log
    writeOne(group, 'later')
    const { lastIndex } = group.active.raft.log
    expect(back(group)).toBe('snapshot')
    const [snapshot] = group.underWay(0, 2).filter((message) => message.kind === 'snapshot')
    expect(snapshot).toMatchObject({ snapshot: { index: committed, term: group.active.raft.term } })
    const paths = JSON.stringify(snapshot)
    expect([paths.includes('new-0'), paths.includes('later')]).toEqual([true, false])
    // The leader has not persisted them yet.
    expect(kinds(group, 0, 2)).not.toContain('append')
    group.flush(0, walIndex(lastIndex - 1))
    group.flush(0)
    const appended = group.underWay(0, 2).flatMap((message) => (message.kind === 'append' ? message.entries : []))
    expect(appended.map(({ index }) => index)).toEqual(
      Array.from({ length: lastIndex - committed }, (_, at) => committed + 1 + at),
    )
    group.catchUp()
    expect(group.node(2).raft.log.chain).toBe(group.active.raft.log.chain)
  })

  test('keeps acknowledged entries after the index of a snapshot', () => {
    // Only the leader and n1 have persisted all entries. n1 has learned of no commit, n2 of some.
    const group = new NodeGroup({
      standbys: 2,
      config: withConfig({}, { logshipper_buffer_length: 2 }, { election_timeout: seconds(5) }),
    })
    const known = walIndex(group.founded + 2)
    const ids = Array.from({ length: 5 }, (_, n) =>
      group.begin(0, group.request('POST', 'cubbyhole/a', { json: { n } })),
    )
    group.flush(0, known)
    group.flush(0)
    for (const to of [1, 2]) {
      group.deliver(0, to)
      group.flush(to, known)
    }
    group.deliver(2, 0)
    group.deliver(0, 2)
    group.apply(2)
    group.flush(1)
    group.deliver(1, 0)
    expect(ids.map((id) => group.responseTo(id)?.reply.status)).toEqual([204, 204, 204, 204, 204])
    group.kill(0)
    group.happen(2, {
      kind: 'message',
      from: nodeId(0),
      message: { kind: 'timeout-now', term: group.node(2).raft.term, fallbacks: [] },
    })
    const sent: string[] = []
    for (let round = 0; round < 5; round++) {
      sent.push(...kinds(group, 2, 1))
      group.deliver(2, 1)
      group.flush(1)
      group.deliver(1, 2)
    }
    expect(group.activeOrdinal).toBe(2)
    expect(sent).not.toContain('snapshot')
    const { raft, store } = group.active
    const snapshot = committedState(raft, store.entries())
    expect(snapshot.index).toBe(known)
    group.happen(1, { kind: 'message', from: nodeId(2), message: { kind: 'snapshot', term: raft.term, snapshot } })
    group.flush(1)
    // The new leader crashes before it has persisted its first entry.
    group.restart(2)
    group.heal(1, 2)
    group.elect()
    expect(dataIn(group.ask(1, 'GET', 'cubbyhole/a'))).toEqual({ n: 4 })
  })

  test('acknowledges the entries after a snapshot that it has persisted already', () => {
    const group = new NodeGroup({ config: withConfig({}, { logshipper_buffer_length: 2 }) })
    const ids = Array.from({ length: 5 }, (_, n) =>
      group.begin(0, group.request('POST', 'cubbyhole/a', { json: { n } })),
    )
    group.flush(0)
    group.deliver(0, 1)
    group.flush(1, walIndex(group.founded + 2))
    group.deliver(1, 0)
    group.flush(1)
    group.restart(1)
    group.heal(0, 1)
    group.settle()
    expect(ids.map((id) => group.responseTo(id)?.reply.status)).toEqual([204, 204, 204, 204, 204])
  })

  test('acknowledges what it has persisted while it knew of no leader', () => {
    const config = withConfig({}, { logshipper_buffer_length: 2 }, { election_timeout: seconds(1) })
    const group = new NodeGroup({ standbys: 2, config })
    for (let n = 0; n < 5; n++) group.begin(0, group.request('POST', 'cubbyhole/a', { json: { n } }))
    group.flush(0)
    group.deliver(0, 1)
    group.flush(1, walIndex(group.founded + 2))
    group.deliver(1, 0)
    // n2 keeps the leader's lease alive, but its disk stalls.
    for (let round = 0; round < 30; round++) {
      group.pass(micros(100_000))
      group.deliver(0, 2)
      group.deliver(2, 0)
    }
    expect(group.node(1).raft.leader).toBeNull()
    group.flush(1)
    group.deliver(0, 1)
    group.deliver(1, 0)
    expect(group.active.raft.log.committed).toBe(group.founded + 5)
  })

  test('gets the snapshot again if it was lost', () => {
    const group = away(BUFFER + 1)
    expect(back(group)).toBe('snapshot')
    group.cut(0, 2)
    expect(back(group)).toBe('snapshot')
    group.catchUp()
    expect(group.node(2).raft.log.chain).toBe(group.active.raft.log.chain)
  })

  test('may lose the connection before it acknowledges the snapshot', () => {
    const group = away(BUFFER + 1)
    back(group)
    group.deliver(0, 2)
    group.cut(0, 2)
    group.flush(2)
    group.heal(0, 2)
    group.catchUp()
    expect(group.node(2).raft.log.chain).toBe(group.active.raft.log.chain)
    expect(group.active.raft.peers.get(nodeId(2))?.matchIndex).toBe(group.active.raft.log.lastIndex)
  })

  test('finds mounts that came with the snapshot', () => {
    const group = away(BUFFER + 1)
    group.ask(0, 'POST', 'sys/mounts/kv', { json: { type: 'kv' } })
    group.ask(0, 'POST', 'kv/a', { json: { n: 1 } })
    group.settle()
    expect(group.ask(2, 'GET', 'kv/a').reply.status).toBe(404)
    expect(back(group)).toBe('snapshot')
    group.catchUp()
    expect(group.ask(2, 'GET', 'kv/a').reply.status).toBe(200)
  })

  test('accepts tokens that came with the snapshot', () => {
    const group = away(BUFFER + 1)
    const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['default'] } }))
    const lookup = (): number => group.ask(2, 'GET', 'auth/token/lookup-self', { token }).reply.status
    expect(lookup()).toBe(412)
    back(group)
    group.settle()
    expect(lookup()).toBe(412)
    group.apply(2)
    expect(lookup()).toBe(200)
  })
})

test('entries are compacted when every follower has them', () => {
  const group = new NodeGroup({ standbys: 2 })
  const held = (): number => group.active.raft.log.lastIndex + 1 - group.active.raft.log.firstIndex
  group.cut(0, 2)
  writeOne(group)
  group.settle()
  expect(held()).toBeGreaterThan(0)
  group.heal(0, 2)
  group.catchUp()
  expect(held()).toBe(0)
  const index: WalIndex = group.active.raft.log.lastIndex
  expect(group.node(2).raft.log).toMatchObject({ lastIndex: index, persisted: index, committed: index, applied: index })
})
