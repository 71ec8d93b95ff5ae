/** Checks that `simulate` still finds the bugs that it has found. */

import { expect, test } from 'vitest'
import { searchLongRows, searchRows } from '../../kit/search-rows.ts'
import { BUGS } from './clients/index.js'
import { IS_UPDATE, needsUpdate, readResults, storeResult } from './results.ts'
import { findsBug } from './simulate-client.ts'

/** These bugs take thousands of requests for each seed. */
const SLOW_BUGS = [
  'fortieth-request',
  'spins-on-5xx',
  'waits-in-seconds',
  'trusts-retry-after',
  'daemon-dies-at-renewal',
]

if (IS_UPDATE) {
  test.each(BUGS)('measures the bug $name', async (bug) => {
    if (!needsUpdate('simulate', bug)) return
    storeResult('simulate', bug.name, (await findsBug(bug)) ? 'fail' : 'pass')
  })
} else {
  const stored = readResults('simulate')
  const found = BUGS.filter(({ name }) => stored[name] === 'fail')
  const quick = found.filter(({ name }) => !SLOW_BUGS.includes(name))
  const slow = found.filter(({ name }) => SLOW_BUGS.includes(name))

  test.each([...searchRows(40, quick), ...searchLongRows(slow.length, slow)])('finds $name', async (bug) => {
    expect(await findsBug(bug)).toBe(true)
  })
}
