/** Every seed with which `npm run search` has once failed is a regression test. */

import { expect, test } from 'vitest'
import { TEST_FILES } from '../setup/kinds.ts'
import { formatRepeatCommand, readFailingSeeds } from './failing-seeds.js'
import { runRound } from './round.js'

const SEEDS = readFailingSeeds()

test('every stored seed names a test file that exists', () => {
  expect(SEEDS.filter(({ file }) => !TEST_FILES.includes(file))).toEqual([])
})

test.each(SEEDS)('$file passes with the seed $seed', async (stored) => {
  const outcome = await runRound({ ...stored, tests: [stored.test] })
  expect(outcome, formatRepeatCommand(stored)).toMatchObject({ failures: [], broken: null })
  expect(outcome.passed, `no test is named "${stored.test}": correct its name in failing-seeds.json`).toBeGreaterThan(0)
})
