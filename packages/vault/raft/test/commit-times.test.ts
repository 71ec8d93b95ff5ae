/** The commit times that a node keeps for followers that reconnect. */

import { micros, seconds, walIndex, type Micros, type WalEntry } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { COMMIT_TIMES_MAX, CommitTimes } from '../dist/commit-times.js'
import { NodeGroup } from '../../node/test/node-group.ts'

const commit = (through: number, at: number) => ({ through: walIndex(through), at: micros(at) })

describe('commit times', () => {
  it('are listed after an index, oldest first', () => {
    const times = new CommitTimes()
    for (const at of [1, 2, 3]) times.add(commit(at * 10, at))
    expect(times.listAfter(walIndex(9))).toEqual([commit(10, 1), commit(20, 2), commit(30, 3)])
    expect(times.listAfter(walIndex(20))).toEqual([commit(30, 3)])
    expect(times.listAfter(walIndex(30))).toEqual([])
  })

  it('are exact for the last COMMIT_TIMES_MAX commits, and older ones are dropped', () => {
    const times = new CommitTimes()
    const all = Array.from({ length: 2.5 * COMMIT_TIMES_MAX }, (_, at) => commit(at + 1, at))
    for (const time of all) times.add(time)
    expect(times.listAfter(walIndex(0))).toEqual(all.slice(-COMMIT_TIMES_MAX))
  })

  it('are estimated from the writes, between the previous commit and now', () => {
    const times = new CommitTimes()
    times.add(commit(1, 100))
    const entries = [5, 150, 150, 900].map((time, at) => ({ index: at + 2, time }) as WalEntry)
    times.estimate(entries, micros(200))
    expect(times.listAfter(walIndex(1))).toEqual([commit(2, 100), commit(4, 150), commit(5, 200)])
  })
})

describe('a follower that reconnects', () => {
  const writeOne = (group: NodeGroup): void => {
    group.ask(0, 'POST', 'secret/data/a', { json: { data: {} } })
  }
  const commitsSent = (group: NodeGroup): readonly (readonly [number, Micros])[] =>
    group
      .underWay(0, 2)
      .flatMap((message) => (message.kind === 'commit' ? [[message.commit, message.commitTime] as const] : []))

  it('receives each commit with its time', () => {
    const group = new NodeGroup({ standbys: 2 })
    group.cut(0, 2)
    const expected: (readonly [number, Micros])[] = []
    for (let at = 0; at < 3; at++) {
      group.pass(seconds(10))
      writeOne(group)
      expected.push([group.active.raft.log.lastIndex, group.now])
    }
    group.pass(seconds(10))
    group.heal(0, 2)
    group.deliver(2, 0)
    expect(commitsSent(group)).toEqual(expected)
    group.catchUp()
    expect(group.node(2).raft.log.chain).toBe(group.active.raft.log.chain)
  })

  it('receives a commit again if the message was lost, and no snapshot', () => {
    const group = new NodeGroup({ standbys: 2 })
    const id = group.begin(0, group.request('POST', 'secret/data/a', { json: { data: {} } }))
    group.flush(0)
    for (const to of [1, 2]) {
      group.deliver(0, to)
      group.flush(to)
    }
    for (const from of [1, 2]) group.deliver(from, 0)
    expect(group.responseTo(id)?.reply.status).toBe(200)
    const first = [group.active.raft.log.lastIndex, group.now] as const
    // The commit message is in transit.
    group.cut(0, 2)
    group.pass(seconds(10))
    writeOne(group)
    group.heal(0, 2)
    group.deliver(2, 0)
    expect(commitsSent(group)).toEqual([first, [group.active.raft.log.lastIndex, group.now]])
    expect(group.underWay(0, 2).map(({ kind }) => kind)).not.toContain('snapshot')
  })

  it('receives no new commit before those that it has missed', () => {
    const group = new NodeGroup({ standbys: 2 })
    group.cut(0, 2)
    writeOne(group)
    const missed = [group.active.raft.log.lastIndex, group.now] as const
    group.pass(seconds(10))
    group.heal(0, 2)
    group.begin(0, group.request('POST', 'secret/data/a', { json: { data: {} } }))
    group.flush(0)
    group.deliver(0, 1)
    group.flush(1)
    group.deliver(1, 0)
    group.deliver(2, 0)
    expect(commitsSent(group)).toEqual([missed, [group.active.raft.log.lastIndex, group.now]])
  })

  it('and has missed nothing receives only the last commit', () => {
    const group = new NodeGroup({ standbys: 2 })
    for (let at = 0; at < 50; at++) writeOne(group)
    group.settle()
    group.cut(0, 2)
    group.heal(0, 2)
    group.deliver(2, 0)
    expect(commitsSent(group).at(-1)?.[0]).toBe(group.active.raft.log.lastIndex)
    expect(commitsSent(group).length).toBeLessThanOrEqual(2)
  })
})
