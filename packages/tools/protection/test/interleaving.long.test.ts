/** `test:long` runs no heavy test, so the property has this second file for its many runs. */

import * as fc from 'fast-check'
import { test } from 'vitest'
import { runs } from '../../../../test/kit/random-runs.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { extendTimeout } from '../../../../test/kit/timeouts.ts'
import { interleavings, TITLE } from './interleaving.ts'

/** A run starts several processes, and takes about half a second on a busy machine. */
const RUN_TIMEOUT_MS = 2_000

test.skipIf(lacksOnWindows('shell syntax'))(
  TITLE,
  () => fc.assert(interleavings, { numRuns: runs(2000) }),
  extendTimeout(runs(2000) * RUN_TIMEOUT_MS),
)
