/** If a condition of a file harms jobs, each simulating command shows the harm or names the condition. */

import { describe, expect, test } from 'vitest'
import { sampleRows } from '../kit/long-tests.ts'
import { ask, CONTROLS, ROWS } from './rows.ts'

const isHarmed = (row) => row.failed + row.old_value > 0

/** Each command has its line, and the test of whether its result is clean. */
const COMMANDS = {
  run: ['run --strict', ({ code }) => code === 0],
  fuzz: ['fuzz --seeds 1..3 --jobs 1', ({ json }) => json.verdict === 'pass'],
  sweep: ['sweep --only none --over standbys=2 --jobs 1', ({ json }) => !json.points[0].rows.some(isHarmed)],
  compare: ['compare --only none --jobs 1', ({ json }) => json.rows[0].verdict === 'safe'],
}

describe('harmful conditions', () => {
  test.each(sampleRows(12, ROWS))('$name', async ({ word, timing, file, proof }) => {
    // A threshold that is missed at once spares the repeats.
    const proven = await ask({ ...file, ...proof, expect: { thresholds: { jobs: ['count==0'] } } }, 'run')
    expect(proven.json.counters.wrong_jobs).toBeGreaterThan(0)
    // A single fault has been tested at its stated time, and only `compare` claims more than that.
    for (const [line, isClean] of timing === 'once' ? [COMMANDS.compare] : Object.values(COMMANDS)) {
      const result = await ask(file, line)
      const isSilent = isClean(result) && !result.unmet.some((name) => name.includes(word))
      expect(isSilent, line).toBe(false)
    }
  })
})

describe('the same jobs without a condition', () => {
  test.each(sampleRows(6, CONTROLS))('$name', async ({ file }) => {
    for (const [line, isClean] of Object.values(COMMANDS)) {
      const result = await ask(file, line)
      expect([isClean(result), result.unmet], line).toEqual([true, []])
    }
  })
})
