/** A random scenario that `fuzz` writes is judged by its invariants alone. */

import { writeScenarioFile } from '@fourtwelve/fuzzer'
import { expect, test } from 'vitest'
import { runSeed } from '../../dist/fuzzing/shrink-finding.js'
import { runJson, runOn } from '../commands/run/files.ts'

test.each([4, 6, 34, 36])('a correct node passes the scenario of seed %i only with only_invariants', async (seed) => {
  const { file } = runSeed(seed, null, {})
  expect(await runJson(writeScenarioFile({ ...file, expect: { only_invariants: true } }))).toMatchObject({ code: 0 })
  expect([1, 3]).toContain((await runJson(writeScenarioFile(file))).code)
})

test('a correct node passes the scenarios of 40 seeds, although some have faults without effect', async () => {
  const codes = new Set()
  for (let seed = 1; seed <= 40; seed++) {
    const { file } = runSeed(seed, null, {})
    const { code, out } = await runOn(
      writeScenarioFile({ ...file, expect: { only_invariants: true } }),
      'run',
      '--json',
    )
    expect(code, `seed ${seed}`).toBe(0)
    for (const finding of JSON.parse(out).findings) codes.add(finding.code)
  }
  expect(codes).toContain('fault-without-effect')
})
