/** Entry of a thread that runs workloads. */

import { totalsOf } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { parentPort } from 'node:worker_threads'
import { GivenError, runWorkload } from '@fourtwelve/runner'
import type { PoolReply } from './pool.ts'

const port = parentPort
if (port === null) throw new Error('this module is the entry of a thread: start it as a worker')

port.on('message', (scenario: Scenario) => port.postMessage(reply(scenario)))

function reply(scenario: Scenario): PoolReply {
  try {
    return { kind: 'done', totals: totalsOf(runWorkload(scenario), scenario) }
  } catch (error) {
    if (error instanceof GivenError) return { kind: 'invalid', message: error.message }
    return { kind: 'failed', why: error instanceof Error ? (error.stack ?? error.message) : String(error) }
  }
}
