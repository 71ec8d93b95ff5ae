/** Tests that `compare` simulates another job's write during the lag, even if that job waits for a hand-over. */

import { runWorkload } from '@fourtwelve/scenario/simulated'
import { expect, test } from 'vitest'
import { listInterruptions } from '../../dist/lag-limits/interrupted-jobs.js'
import { APART } from '../../dist/lag-limits/worst-case-jobs.js'
import { dryRun } from '../../dist/measuring/dry-run.js'
import { client, ofClients, READ_OTHER, READ_VERSION, reader, S, WRITE, writer } from './small-inputs.ts'

const give = (handOver) => ({ ...WRITE, path: `secret/data/${handOver}`, handOver })
const take = (after) => ({ ...READ_OTHER, after })
const CHECK_AND_SET = { ...WRITE, body: { ...WRITE.body, options: { cas: '${version}' } } }
/** Only one job of this client runs, so only other clients can interrupt it. */
const JOB = client([READ_VERSION, CHECK_AND_SET], { flowsMax: 1 })

test.each([
  ['after its own wait', [[take('a'), WRITE]]],
  ['before its own wait', [[WRITE, take('a')]]],
  [
    'after a hand-over that comes before the wait of its giver',
    [
      [give('b'), take('a')],
      [take('b'), WRITE],
    ],
  ],
])('a client that writes %s does so while the standby lags', (_, flows) => {
  const others = flows.map((flow, at) => ({ ...reader(flow), name: `other-${at}` }))
  const workload = ofClients(JOB, writer([give('a')]), ...others)
  const tests = listInterruptions(workload, JOB)
  const timeLastRequest = (scenario) => {
    let end = 0
    runWorkload(scenario, { observe: ({ kind, t }) => kind === 'call' && (end = t) })
    return end
  }
  // The lag begins with the fourth phase, and the interrupted job sends its requests after the write.
  const lagBegins = 3 * (dryRun(workload).time + APART)
  expect(tests).not.toEqual([])
  for (const { plan } of tests) expect(timeLastRequest(plan(S))).toBeGreaterThanOrEqual(lagBegins)
})
