/**
 * Makes `startCluster` start its nodes from the bundle, as it does for users, if the bundle is up to date. Every node
 * is a thread, which would otherwise load several hundred files.
 */

import { inject } from 'vitest'
import { BALANCER_ENTRY, WORKER_ENTRY } from '../../packages/tools/test-cluster/dist/cluster/worker-entry.js'

// After a failed build in watch mode, no test may pass on the earlier code.
if (inject('buildError')) throw new Error(inject('buildError') ?? '')
if (inject('isBundled')) {
  WORKER_ENTRY.href = new URL('../../release/dist/node-worker.cjs', import.meta.url).href
  BALANCER_ENTRY.href = new URL('../../release/dist/balancer-worker.cjs', import.meta.url).href
}
// With this variable, the nodes have a known bug instead (docs/development/testing.md#mutants).
if (process.env['FOURTWELVE_MUTANT'])
  WORKER_ENTRY.href = new URL('../mutants/mutant-node-worker.js', import.meta.url).href
