/** `test:long` runs no heavy test, so the property has this second file for its many runs. */

import { runs } from '../../../../test/random-runs.ts'
import { testInterleavings } from './interleaving.ts'

/** A run starts several processes, and takes about half a second on a busy machine. */
const RUN_TIMEOUT_MS = 2_000

testInterleavings(runs(2000), runs(2000) * RUN_TIMEOUT_MS)
