import { applyMitigation, builtInWorkload, parseMitigation, shareRuns, totalsOf } from '@fourtwelve/comparison'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import type { Scenario } from '@fourtwelve/scenario'
import { describe, expect, it } from 'vitest'

function workload(name: string, lag: string): Scenario {
  const built = builtInWorkload('job', [['lag', lag]])
  const mitigation = parseMitigation(name)
  if ('problems' in built || 'error' in mitigation) throw new Error(name)
  const changed = applyMitigation(mitigation, built.scenario)
  if (changed === null) throw new Error(`${name} does not apply`)
  return changed
}

/** Plays the same workload under each mitigation. Returns those that had a run of their own. */
async function listSimulated(names: readonly string[], lag: string): Promise<readonly string[]> {
  const ran: Scenario[] = []
  const run = shareRuns(async (scenario) => {
    ran.push(scenario)
    return totalsOf(runWorkload(scenario), scenario)
  })
  const workloads = names.map((name) => workload(name, lag))
  const results = await Promise.all(workloads.map(run))
  for (const [at, scenario] of workloads.entries())
    expect(results[at]).toEqual(totalsOf(runWorkload(scenario), scenario))
  return names.filter((_, at) => ran.includes(workloads[at] as Scenario))
}

describe('shareRuns', () => {
  it('runs a workload once for clients that needed no more retries', async () => {
    const names = ['go', 'go-retry-5', 'read-your-writes', 'agent-retry', 'sticky', 'go+sticky', 'fast-retry']
    // Agent differs from the Go client, because it ignores Retry-After.
    expect(await listSimulated(names, '1500ms')).toEqual([
      'go',
      'read-your-writes',
      'agent-retry',
      'sticky',
      'fast-retry',
    ])
  })

  it('runs it for each client where jobs failed', async () => {
    expect(await listSimulated(['none', 'go', 'go-retry-5'], '4s')).toEqual(['none', 'go', 'go-retry-5'])
  })
})
