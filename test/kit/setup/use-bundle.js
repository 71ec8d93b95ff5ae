/** This file is JavaScript, so that the programs that tests start can import it too. */

import { isBundled, readSources, ROOT } from '../../../packages/fourtwelve/clone/sources.js'
import { FUZZ_ENTRY } from '../../../packages/fourtwelve/dist/fuzzing/fuzz-entry.js'
import { WORKLOAD_ENTRY } from '../../../packages/fourtwelve/dist/runners/workload-entry.js'
import { BALANCER_ENTRY, WORKER_ENTRY } from '../../../packages/tools/test-cluster/dist/cluster/worker-entry.js'

const ENTRIES = { node: WORKER_ENTRY, balancer: BALANCER_ENTRY, workload: WORKLOAD_ENTRY, fuzz: FUZZ_ENTRY }

/**
 * Makes threads start from the bundle, as they do for users, if the bundle is up to date. Each thread would otherwise
 * load several hundred files.
 */
export function startThreadsFromBundle(isUpToDate = isBundled(ROOT, readSources(ROOT))) {
  if (!isUpToDate) return
  for (const [name, entry] of Object.entries(ENTRIES))
    entry.href = new URL(`../../../release/dist/${name}-worker.cjs`, import.meta.url).href
}
