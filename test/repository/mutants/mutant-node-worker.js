/** The entry point of a live node's thread that has the bug which FOURTWELVE_MUTANT names. */

import { loadMutant, requireMutant } from '@fourtwelve/mutants/loader'

loadMutant(process.env.FOURTWELVE_MUTANT)
await import('../../../packages/tools/test-cluster/dist/cluster/node-worker.js')
requireMutant(process.env.FOURTWELVE_MUTANT)
