/**
 * If a condition of a file harms jobs, no command with a verdict passes under its default flags, and a command that
 * only measures shows the harm or names the condition.
 */

import { describe, expect, test } from 'vitest'
import { searchRows } from '../../kit/search-rows.ts'
import { ask, CONTROLS, judge, ROWS, UNCOUNTED } from './rows.ts'

const JUDGES = ['run', 'fuzz --seeds 1..3 --jobs 1']

/** Each command that prints figures has its line, and the test of whether its result is clean. */
const SWEEP = ['sweep --over standbys=2 --jobs 1', ({ code }) => code === 0]
const COMPARE = ['compare --only none --jobs 1', ({ json }) => json.rows[0].verdict === 'safe']

describe('harmful conditions', () => {
  test.each(searchRows(36, ROWS))('$name', async ({ word, timing, file, proof }) => {
    // A threshold that is missed at once spares the repeats.
    const proven = await ask({ ...file, ...proof, expect: { thresholds: { jobs: ['count==0'] } } }, 'run')
    expect(proven.json.counters.wrong_jobs).toBeGreaterThan(0)
    // A single fault has been tested at its stated time, and only `compare` claims more than that.
    const isOnce = timing === 'once'
    for (const line of JUDGES)
      expect((await ask(isOnce ? { ...file, ...proof } : file, line)).code, line).toBeOneOf([1, 2, 3])
    for (const [line, isClean] of isOnce ? [COMPARE] : [SWEEP, COMPARE]) {
      const result = await ask(file, line)
      const names = [...result.unmet, ...(result.err.match(/fault \S+ is cut short/g) ?? [])]
      expect(isClean(result) && !names.some((name) => name.includes(word)), line).toBe(false)
    }
  })
})

test.each(UNCOUNTED)('harm fails a file with $name', async ({ file }) => {
  for (const line of JUDGES) expect(await judge(file, line), line).toMatch(/^(?:fail|threshold-missed)$/)
})

describe('the same jobs without a condition', () => {
  test.each(searchRows(6, CONTROLS))('$name', async ({ file }) => {
    for (const line of JUDGES) expect(await judge(file, `${line} --strict`), line).toBe('pass')
    for (const [line, isClean] of [SWEEP, COMPARE]) {
      const result = await ask(file, line)
      expect([isClean(result), result.unmet], line).toEqual([true, []])
    }
  })
})
