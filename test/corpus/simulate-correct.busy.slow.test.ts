/** Checks that `simulate` passes the correct clients. They have a file of their own, to run beside the broken ones. */

import { expect, test } from 'vitest'
import { sampleRows } from '../kit/long-tests.ts'
import { runs } from '../kit/random-runs.ts'
import { CORRECT } from './clients/index.js'
import { IS_UPDATE, needsUpdate, storeResult } from './results.ts'
import { findFalseFailure } from './simulate-client.ts'

/**
 * The number of seeds for each correct client. It is low, because a property that holds makes all 300 runs for each
 * seed. `FOURTWELVE_RUNS=5` raises it to ten in `test:long`.
 */
const SEEDS = runs(IS_UPDATE ? 2 : 1, 2)

test.each(IS_UPDATE ? CORRECT : sampleRows(16, CORRECT))('passes $name', async (client) => {
  if (!needsUpdate('simulate', client)) return
  const failure = await findFalseFailure(client, SEEDS)
  if (IS_UPDATE) storeResult('simulate', client.name, failure === null ? 'pass' : 'fail')
  expect(failure).toBeNull()
})
