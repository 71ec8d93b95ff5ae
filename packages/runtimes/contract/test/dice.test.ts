import { diceOf } from '@fourtwelve/runtime-contract'
import { expect, test } from 'vitest'

const drawAt = (unit, from) => diceOf({ unit: () => unit, below: () => 0 }).weighted(from)

test('an item with the weight 0 is never drawn, even if rounding passes the last weight', () => {
  const items = Object.entries({ first: 0, a: 0.3, b: 0.1, last: 0 })
  expect([0, 0.7, 0.8, 1].map((unit) => drawAt(unit, items))).toEqual(['a', 'a', 'b', 'b'])
  expect(() => drawAt(0.5, [['a', 0]])).toThrow('every weight is 0')
})
