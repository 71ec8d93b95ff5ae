/**
 * Checks a table of lag limits. Each finite limit must have a counterexample. If a row has `failsAt`, a random run
 * must fail at that lag, and pass just below the limit.
 */

import { applyMitigation, compareMitigations, parseMitigation, shareRuns } from '@fourtwelve/comparison'
import { formatDuration } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { sampleRows } from '../../../../../test/kit/long-tests.ts'
import { planDryRun } from '../../dist/measuring/dry-run.js'
import { replayCounterexample } from '../replay-counterexample.ts'
import { load, run } from '../run-comparison.ts'
import { FILES } from './files.ts'
import { WORKLOADS } from './workloads.ts'

function describeLimit({ limit, weakness, doubt }) {
  if (doubt !== undefined) return `unknown ${doubt.key ?? doubt}`
  return typeof limit === 'number' ? `${formatDuration(limit)} ${weakness}` : limit
}

test.each(sampleRows(6, [...FILES, ...WORKLOADS]))(
  '%s',
  async (_, input, expected, { mitigation = 'none', failsAt } = {}) => {
    const mitigate = (workload) => applyMitigation(parseMitigation(mitigation), workload)
    const workload = 'serviceTime' in input ? input : load(input)
    // A row whose sample fails gets no limit, so the sample is one job without lag.
    const options = { runs: 1, run: (sample) => run(planDryRun(sample)), simulate: shareRuns(run) }
    const {
      results: [row],
    } = await compareMitigations(workload, { ...options, mitigations: [parseMitigation(mitigation)] })
    expect(describeLimit(row)).toBe(expected)
    replayCounterexample(row, mitigate(workload))
    if (failsAt === undefined) return
    const countFailed = async (lag) => (await run(mitigate(load({ ...input, lag })))).failed
    expect(await countFailed(failsAt)).toBeGreaterThan(0)
    if (row.doubt === undefined) expect(await countFailed(`${0.95 * row.limit}us`)).toBe(0)
  },
)
