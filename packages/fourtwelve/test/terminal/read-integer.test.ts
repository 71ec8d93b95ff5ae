import { expect, test } from 'vitest'
import { ANY_NOTATION, readInteger } from '../../dist/terminal/read-integer.js'

const RANGE = { min: 0, max: 20 }

test('an integer flag accepts both ends of its range', () => {
  expect(['0', '07', '20'].map((text) => readInteger(text, RANGE))).toEqual([0, 7, 20])
})

test.each(['', '21', '-1', '1.5', '1e1', ' 1', 'x'])('an integer flag refuses "%s", and names its range', (text) => {
  expect(() => readInteger(text, RANGE)).toThrow('Use an integer from 0 to 20.')
})

test('a flag that allows any notation still needs an integer in its range', () => {
  const flag = { ...RANGE, form: ANY_NOTATION }
  expect(readInteger('1e1', flag)).toBe(10)
  for (const text of ['1.5', '-1', '1e2', 'x']) expect(() => readInteger(text, flag)).toThrow('from 0 to 20.')
})
