import { expect, test } from 'vitest'
import { LateWrites } from '../dist/measure/late-writes.js'

test('a late write is pending until a read shows its position', () => {
  const writes = new LateWrites()
  writes.add(1)
  writes.add(2)
  writes.confirm(0, 0)
  for (const position of [1, 1, 3]) writes.seePosition(position)
  expect(writes.isPending()).toBe(true)
  writes.seePosition(2)
  expect(writes.isPending()).toBe(false)
})

test('a version that was skipped proves one late write', () => {
  const writes = new LateWrites()
  writes.confirm(1, 0)
  writes.add(2)
  writes.confirm(3, 0)
  expect(writes.isPending()).toBe(false)
  writes.add(4)
  writes.confirm(4, 0)
  expect(writes.isPending()).toBe(true)
})

test('a late write counts as lost after 90 s of confirmed writes, to which a stall does not count', () => {
  const writes = new LateWrites()
  writes.confirm(1, 0)
  writes.add(2)
  writes.confirm(2, 200_000)
  writes.confirm(3, 289_000)
  expect(writes.isPending()).toBe(true)
  writes.confirm(4, 290_000)
  expect(writes.isPending()).toBe(false)
})
