import type { HistoryRecord } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { checking } from '../checking.ts'
import { call, finalState, reply } from '../history.ts'
import { copied, secretVersion, started, W0, written, writtenThroughWest } from '../two-clusters.ts'

const { check, expectHeld, expectNotExercised, expectViolated } = checking('promotion-keeps-writes')

const promoted = (ms: number, index: number): readonly HistoryRecord[] => [
  call(90, ms, W0, { method: 'POST', path: 'sys/replication/performance/secondary/promote' }),
  ...written(ms, W0, index, { request: '90' }),
  reply(90, ms + 1, 200, W0, index),
]
const WRITTEN = [...started(), ...writtenThroughWest(1, 10, 6, 1), ...writtenThroughWest(2, 20, 7, 2)]

describe('promotion-keeps-writes', () => {
  it('holds if the promoted cluster has what it had copied', () => {
    expectHeld([...WRITTEN, ...copied(30, 6, 7, secretVersion(2)), ...promoted(40, 7)], 1)
  })

  it('checks nothing without a promotion', () => {
    expectNotExercised([...WRITTEN, ...copied(30, 6, 7, secretVersion(2)), finalState(50, W0, 6)])
  })

  it('lists what was not copied, which is lost', () => {
    const { verdict, notes } = check([...WRITTEN, ...copied(30, 6, 6, secretVersion(1)), ...promoted(40, 7)])
    expect(verdict).toBe('held')
    expect(notes).toEqual([
      'Acknowledged by east, but not copied when west was promoted at +0.041 s: secret/data/a version 2 (call 2).',
    ])
  })

  it('is violated by a copied write that is gone when the cluster is promoted', () => {
    expectViolated(
      [...WRITTEN, ...copied(30, 6, 7), ...promoted(40, 7)],
      'Expected the promoted cluster to keep version 2',
    )
  })

  it('expects the last write in the log, even if an earlier write was acknowledged after it', () => {
    const first = writtenThroughWest(1, 10, 6, 1)
    const lateReply = writtenThroughWest(1, 25, 6, 1).slice(-1)
    const writes = [...started(), ...first.slice(0, -1), ...writtenThroughWest(2, 20, 7, 2), ...lateReply]
    expectViolated([...writes, ...copied(30, 6, 7, secretVersion(1)), ...promoted(40, 7)], 'keep version 2')
  })

  it('is violated by a copied write that is gone at the end', () => {
    const kept = [...WRITTEN, ...copied(30, 6, 7, secretVersion(2)), ...promoted(40, 7)]
    const undone = written(50, W0, 8, { request: '0', facts: [secretVersion(1)] })
    expectViolated([...kept, ...undone, finalState(60, W0, 8)], 'but it has 1')
  })
})
