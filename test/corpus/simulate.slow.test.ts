/** Checks that `simulate` still finds the bugs that it has found, and still passes the correct clients. */

import { expect, test, vi } from 'vitest'
import { leaveRowsToLong, sampleRows } from '../long-tests.ts'
import { runs } from '../random-runs.ts'
import { BUGS, CORRECT } from './clients/index.js'
import { IS_UPDATE, needsUpdate, readResults, storeResult } from './results.ts'
import { findFalseFailure, findsBug } from './simulate-client.ts'

vi.setConfig({ testTimeout: 1_200_000 })

/** A property that holds makes all its runs, so correct clients get fewer seeds. `FOURTWELVE_RUNS=5` gives them ten. */
const SEEDS_IF_CORRECT = runs(IS_UPDATE ? 2 : 1, 2)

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

  test.each(CORRECT)('measures the correct client $name', async (client) => {
    if (!needsUpdate('simulate', client)) return
    const failure = await findFalseFailure(client, SEEDS_IF_CORRECT)
    storeResult('simulate', client.name, failure === null ? 'pass' : 'fail')
    expect(failure).toBeNull()
  })
} else {
  const stored = readResults('simulate')
  const found = BUGS.filter(({ name }) => stored[name] === 'fail')
  const quick = found.filter(({ name }) => !SLOW_BUGS.includes(name))
  const slow = found.filter(({ name }) => SLOW_BUGS.includes(name))

  test.each([...sampleRows(20, quick), ...leaveRowsToLong(slow)])('finds $name', async (bug) => {
    expect(await findsBug(bug)).toBe(true)
  })

  test.each(sampleRows(16, CORRECT))('passes $name', async (client) => {
    expect(await findFalseFailure(client, SEEDS_IF_CORRECT)).toBeNull()
  })
}
