import { expect, test } from 'vitest'
import { digestBody } from '../src/log/digest.ts'

test('the digest of a body depends on each nested value and its place, but not on the order of keys', () => {
  const values = [{ a: 1, b: 2 }, { a: 2, b: 1 }, { a: { b: 1 } }, { b: { a: 1 } }, [1, 2], [2, 1], null]
  expect(new Set(values.map((data) => digestBody({ data }))).size).toBe(values.length)
  expect(digestBody({ data: { a: 1, b: 2 }, cas: 0 })).toBe(digestBody({ cas: 0, data: { b: 2, a: 1 } }))
})

test('a body of any depth has a digest', () => {
  const deep = Array.from({ length: 50_000 }).reduce((inner) => ({ inner }), {})
  expect(digestBody({ a: 1, deep })).toBe(digestBody({ a: 1 }))
})
