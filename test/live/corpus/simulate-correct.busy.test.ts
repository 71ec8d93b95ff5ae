/** Checks that `simulate` passes the correct clients. They have a file of their own, to run beside the broken ones. */

import { expect, test } from 'vitest'
import { sampleRows } from '../../kit/long-tests.ts'
import { listSeeds } from '../../kit/random-runs.ts'
import { CORRECT } from './clients/index.js'
import { IS_UPDATE, needsUpdate, storeResult } from './results.ts'
import { findFalseFailure, SEEDS } from './simulate-client.ts'

/** A property that holds makes all 300 runs for each seed, so a correct client gets few seeds. */
const seeds = IS_UPDATE ? SEEDS.slice(0, 2) : listSeeds(1)

test.each(IS_UPDATE ? CORRECT : sampleRows(16, CORRECT))('passes $name', async (client) => {
  if (!needsUpdate('simulate', client)) return
  const failure = await findFalseFailure(client, seeds)
  if (IS_UPDATE) storeResult('simulate', client.name, failure === null ? 'pass' : 'fail')
  expect(failure).toBeNull()
})
