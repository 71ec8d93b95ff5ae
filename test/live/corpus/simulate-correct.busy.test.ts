/** Checks that `simulate` passes the correct clients. They have a file of their own, to run beside the broken ones. */

import { expect, test } from 'vitest'
import { searchRows } from '../../kit/search-rows.ts'
import { FIRST_SEED, runs } from '../../kit/random-runs.ts'
import { CORRECT } from './clients/index.js'
import { IS_UPDATE, needsUpdate, storeResult } from './results.ts'
import { findFalseFailure, RUNS, SEEDS } from './simulate-client.ts'

/** A property that holds makes all its runs for each seed, so only a measurement makes as many as a user would. */
const [seeds, numRuns] = IS_UPDATE ? [SEEDS.slice(0, 2), RUNS] : [[FIRST_SEED], runs(60)]

test.each(IS_UPDATE ? CORRECT : searchRows(16, CORRECT))('passes $name', async (client) => {
  if (!needsUpdate('simulate', client)) return
  const failure = await findFalseFailure(client, seeds, numRuns)
  if (IS_UPDATE) storeResult('simulate', client.name, failure === null ? 'pass' : 'fail')
  expect(failure).toBeNull()
})
