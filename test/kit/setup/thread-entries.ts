/** Chooses the code that the threads of a test start with. */

import { inject } from 'vitest'
import { WORKER_ENTRY } from '../../../packages/tools/test-cluster/dist/cluster/worker-entry.js'
import { startThreadsFromBundle } from './use-bundle.js'

// After a failed build in watch mode, no test may pass on the earlier code.
if (inject('buildError')) throw new Error(inject('buildError') ?? '')
startThreadsFromBundle(inject('isBundled'))
// With this variable, the nodes have a known bug instead (docs/development/testing.md#mutants).
if (process.env['FOURTWELVE_MUTANT'])
  WORKER_ENTRY.href = new URL('../../repository/mutants/mutant-node-worker.js', import.meta.url).href
