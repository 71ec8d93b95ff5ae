/** Simulates the same jobs that `live-jobs.ts` runs on a live cluster, with the default settings of a scenario file. */

import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { formatProblem, parseScenario } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { Latencies } from '../measuring/latencies.ts'
import { CREATE_PATH, describeReplication, describeToken, GIVEN, SECRET_PATH, type JobSettings } from './mitigations.ts'
import type { JobFigures } from './result.ts'

/**
 * Simulates the jobs of one row, and returns their median time in milliseconds and their 412s per job. `clientMs` is
 * the one-way network delay between the client and a node.
 */
export function simulateJobs({ mitigation, lagMs, standbys, rate, jobs }: JobSettings, clientMs?: number): JobFigures {
  const flow = [
    { post: CREATE_PATH, node: 'n0', body: describeToken(mitigation), save: { job: 'auth.client_token' } },
    { get: SECRET_PATH, node: mitigation.reader ?? 'n1', token: 'job' },
  ]
  const text = JSON.stringify({
    question: 'How long does the first read with a new token take?',
    topology: { standbys },
    lag: `${lagMs}ms`,
    duration: `${Math.ceil(jobs / rate)}s`,
    ...(clientMs !== undefined && { network: { client: `${clientMs}ms` } }),
    server: { replication: describeReplication(mitigation.forwardsNewTokens) },
    given: GIVEN,
    clients: [{ name: 'job', arrival: { rate: `${rate}/s` }, flows_max: jobs, mitigation: mitigation.preset, flow }],
  })
  const parsed = parseScenario(text, { file: 'first-read.yaml' })
  if ('problems' in parsed) throw new Error(parsed.problems.map(formatProblem).join('\n'))
  const latencies = new Latencies()
  const { measurements } = runWorkload(parsed.scenario, {
    isLean: true,
    onJob: ({ outcome, began, ended }) =>
      outcome === 'failed' ? latencies.addFailure() : latencies.add((ended - began) / MICROS_PER_MS),
  })
  return { p50Ms: latencies.percentile(50), rejections: measurements.counts().http_412 / latencies.count }
}
