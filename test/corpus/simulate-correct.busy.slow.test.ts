/** Checks that `simulate` passes the correct clients. They have a file of their own, to run beside the broken ones. */

import { expect, test } from 'vitest'
import { leaveRowsToLong, sampleRows } from '../kit/long-tests.ts'
import { runs } from '../kit/random-runs.ts'
import { CORRECT } from './clients/index.js'
import { IS_UPDATE, needsUpdate, storeResult } from './results.ts'
import { findFalseFailure, withEachReach } from './simulate-client.ts'

/**
 * The number of seeds for each correct client. It is low, because a property that holds makes all 300 runs for each
 * seed. `FOURTWELVE_RUNS=5` raises it to ten in `test:long`.
 */
const SEEDS = runs(IS_UPDATE ? 2 : 1, 2)

const ROWS = withEachReach(CORRECT)
const listRows = (wanted: string) => ROWS.filter(({ reach }) => reach === wanted)
const TESTED = IS_UPDATE ? ROWS : [...sampleRows(16, listRows('numbered')), ...leaveRowsToLong(listRows('all'))]

test.each(TESTED)('passes $name in $reach requests', async (client) => {
  if (!needsUpdate('simulate', client)) return
  const failure = await findFalseFailure(client, SEEDS, client.reach)
  if (IS_UPDATE && client.reach === 'numbered') storeResult('simulate', client.name, failure === null ? 'pass' : 'fail')
  expect(failure).toBeNull()
})
