import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { runs } from '../../../../test/random-runs.ts'
import { lacksOnWindows } from '../../../../test/skip.ts'
import { checkInterleaving, interleavings, TITLE } from './interleaving.ts'

test.skipIf(lacksOnWindows('shell syntax'))(TITLE, () => fc.assert(interleavings, { numRuns: runs(40) }))

describe.skipIf(lacksOnWindows('shell syntax'))('after one run has handed a new state over to another', () => {
  const file = '../outside/terraform.tfstate'
  const write = (who) => ({ who, does: 'write', file })
  const handOver = [write('second'), write('first'), { who: 'first', does: 'end' }]

  test.each([
    [[], null],
    [['second'], null],
    [['user'], 'user 3'],
    [['user', 'second'], 'user 3'],
  ])('writes by %j leave %j', async (writers, content) => {
    const project = await checkInterleaving([], [...handOver, ...writers.map(write)])
    expect(project.read(file)).toBe(content)
  })
})
