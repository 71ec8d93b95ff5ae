/** A random scenario that `fuzz` writes is judged by its invariants alone. */

import { writeScenarioFile } from '@fourtwelve/fuzzer'
import { expect, test } from 'vitest'
import { runSeed } from '../../dist/fuzzing/shrink-finding.js'
import { runJson } from '../commands/run/files.ts'

test.each([4, 6, 34, 36])('a correct node passes the scenario of seed %i only with only_invariants', async (seed) => {
  const { file } = runSeed(seed, null, {})
  expect(await runJson(writeScenarioFile({ ...file, expect: { only_invariants: true } }))).toMatchObject({ code: 0 })
  expect([1, 3]).toContain((await runJson(writeScenarioFile(file))).code)
})
