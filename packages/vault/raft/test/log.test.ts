/** The log holds all entries from `firstIndex` to `lastIndex`. */

import { term, walIndex, WAL_FORMAT, type ClusterId, type Micros, type WalEntry } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { append, createLog, entriesBetween, compact, truncate } from '../dist/log.js'

const entryOf = (index: number): WalEntry => ({
  format: WAL_FORMAT,
  cluster: 'log' as ClusterId,
  term: term(1),
  index: walIndex(index),
  time: 0 as Micros,
  request: '0',
  changes: [],
  digest: index,
})

test('returns the entries between two indexes, or null if some are compacted', () => {
  fc.assert(
    fc.property(
      fc.array(
        fc.oneof(
          fc.record({ append: fc.integer({ min: 1, max: 700 }) }),
          fc.record({ compact: fc.integer({ min: 0, max: 8 }).map((eighths) => eighths / 8) }),
        ),
        { maxLength: 30, size: 'max' },
      ),
      fc.array(fc.tuple(fc.integer({ min: 0, max: 8 }), fc.integer({ min: 0, max: 8 })), { minLength: 5 }),
      (script, ranges) => {
        const log = createLog()
        let gone = 0
        for (const command of script) {
          if ('append' in command) for (let n = 0; n < command.append; n++) append(log, entryOf(log.lastIndex + 1))
          else {
            const through = Math.floor(log.lastIndex * command.compact)
            compact(log, walIndex(through))
            gone = Math.max(gone, through)
          }
          expect([log.firstIndex, log.lastIndex]).toEqual([gone + 1, log.lastIndex])
          for (const [a, b] of ranges) {
            const [after, through] = [
              Math.floor((log.lastIndex * Math.min(a, b)) / 8),
              Math.floor((log.lastIndex * Math.max(a, b)) / 8),
            ]
            const expected = after < gone ? null : Array.from({ length: through - after }, (_, at) => after + 1 + at)
            const entries = entriesBetween(log, walIndex(after), walIndex(through))
            expect(entries === null ? null : entries.map(({ index }) => index)).toEqual(expected)
          }
        }
      },
    ),
    { numRuns: leaveRunsToCi(60) },
  )
})

test('throws on an entry that does not follow the last one', () => {
  const log = createLog()
  append(log, entryOf(1))
  for (const index of [1, 3, 0]) expect(() => append(log, entryOf(index))).toThrow('does not follow 1: ')
  expect(log.lastIndex).toBe(1)
})

test('committed entries cannot be truncated, even if a lagging standby has not applied them', () => {
  const log = createLog()
  for (let index = 1; index <= 7; index++) append(log, entryOf(index))
  Object.assign(log, { applied: 2, matched: 5, committed: 7 })
  expect(() => truncate(log, walIndex(4))).toThrow('everything up to 5 is committed')
  expect(log.lastIndex).toBe(7)
  // The entries after `matched` may be those of a former leader.
  truncate(log, walIndex(5))
  expect(log.lastIndex).toBe(5)
})
