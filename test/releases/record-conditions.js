/** `node record-conditions.js BUILT_CLONE` prints conditions that a release draws, with the requests of each run. */

import * as fc from 'fast-check'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { listRequests } from './simulated-job.js'

const entry = pathToFileURL(join(process.argv[2], 'packages/fourtwelve/dist/index.js'))
const { anyConditions, simulate } = await import(entry.href)
const drawn = fc.sample(anyConditions({ faults: ['step-down', 'crash', 'pause', 'partition'] }), {
  seed: 1,
  numRuns: 20,
})
for (const conditions of drawn)
  console.log(JSON.stringify({ conditions, result: await listRequests(simulate, conditions) }))
