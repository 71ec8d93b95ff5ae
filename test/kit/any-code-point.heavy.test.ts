import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { anyCodePoint } from './any-code-point.ts'

test('anyCodePoint generates the same strings as the unit `binary`', () => {
  const sample = (unit: fc.StringConstraints['unit']): string[] =>
    fc.sample(fc.string({ unit }), { seed: 1, numRuns: 2_000 })
  expect(sample(anyCodePoint)).toEqual(sample('binary'))
})
