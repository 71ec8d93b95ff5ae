/** A random scenario that `fuzz` writes is judged by its invariants alone. */

import { writeScenarioFile } from '@fourtwelve/fuzzer'
import { expect, test } from 'vitest'
import { runSeed } from '../../dist/fuzzing/shrink-finding.js'
import { runJson } from '../commands/run/files.ts'

test.each([4, 6, 34, 36])('a correct node passes the scenario of seed %i only with only_stated', async (seed) => {
  const { file } = runSeed(seed, null, {})
  const run = (stated) => runJson(writeScenarioFile({ ...file, expect: { ...file.expect, only_stated: stated } }))
  expect(await run(true)).toMatchObject({ code: 0 })
  expect([1, 3]).toContain((await run(false)).code)
})
