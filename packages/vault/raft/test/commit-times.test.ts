/** The commit times that a leader keeps for followers that reconnect. */

import { micros, seconds, walIndex, type Micros } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { COMMIT_TIMES_MAX, CommitTimes } from '../dist/commit-times.js'
import { NodeGroup } from '../../node/test/node-group.ts'

const commit = (through: number, at: number, sentIndex: number = through) => ({
  through: walIndex(through),
  at: micros(at),
  sentIndex: walIndex(sentIndex),
})

describe('commit times', () => {
  it('are found by what a follower may have missed, oldest first', () => {
    const times = new CommitTimes()
    for (const at of [1, 2, 3]) times.add(commit(at * 10, at, at * 10 + 5))
    expect(times.missedBy(walIndex(15)).map(({ through }) => through)).toEqual([10, 20, 30])
    expect(times.missedBy(walIndex(16)).map(({ through }) => through)).toEqual([20, 30])
    times.compact(walIndex(26))
    expect(times.missedBy(walIndex(0)).map(({ through }) => through)).toEqual([30])
  })

  it('are merged beyond COMMIT_TIMES_MAX, and never become earlier', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 5 * COMMIT_TIMES_MAX }), (count) => {
        const times = new CommitTimes()
        for (let at = 1; at <= count; at++) times.add(commit(at, at))
        const kept = times.missedBy(walIndex(0))
        expect(kept.length).toBeLessThanOrEqual(COMMIT_TIMES_MAX)
        expect(kept.at(-1)).toEqual(commit(count, count))
        for (const [at, { through }] of kept.entries()) {
          const before = kept[at - 1]?.through ?? 0
          expect(through).toBeGreaterThan(before)
          // One per microsecond: by so much is the first of those merged too late.
          expect(through - before).toBeLessThanOrEqual(Math.max(1, (4 * count) / COMMIT_TIMES_MAX))
        }
      }),
      { numRuns: leaveRunsToCi(20) },
    )
  })

  it('are merged into one if all are equal', () => {
    const times = new CommitTimes()
    for (let at = 1; at <= COMMIT_TIMES_MAX + 1; at++) times.add(commit(at, 7))
    expect(times.missedBy(walIndex(0))).toEqual([commit(COMMIT_TIMES_MAX + 1, 7)])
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

  it('receives a commit again if the message was lost', () => {
    const group = new NodeGroup({ standbys: 2 })
    const id = group.begin(0, group.request('POST', 'secret/data/a', { json: { data: {} } }))
    group.flush(0)
    for (const to of [1, 2]) {
      group.deliver(0, to)
      group.flush(to)
      group.deliver(to, 0)
    }
    expect(group.responseTo(id)?.reply.status).toBe(200)
    const first = [group.active.raft.log.lastIndex, group.now] as const
    // The commit message is in transit.
    group.cut(0, 2)
    group.pass(seconds(10))
    writeOne(group)
    group.heal(0, 2)
    group.deliver(2, 0)
    expect(commitsSent(group)).toEqual([first, [group.active.raft.log.lastIndex, group.now]])
  })

  it('and has missed nothing receives only the last commit', () => {
    const group = new NodeGroup({ standbys: 2 })
    for (let at = 0; at < 50; at++) writeOne(group)
    group.settle()
    expect(group.active.raft.log.commitTimes.missedBy(walIndex(0)).length).toBeLessThanOrEqual(2)
    group.cut(0, 2)
    group.heal(0, 2)
    group.deliver(2, 0)
    expect(commitsSent(group).at(-1)?.[0]).toBe(group.active.raft.log.lastIndex)
    expect(commitsSent(group).length).toBeLessThanOrEqual(2)
  })
})
