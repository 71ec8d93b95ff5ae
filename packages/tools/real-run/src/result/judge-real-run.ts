/** Finds what decides the verdict of a run on a real cluster, which shows less than a simulation does. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { evaluateRun, getWrittenName, listThresholds, type MetricName, type Scenario } from '@fourtwelve/scenario'
import { count } from '@fourtwelve/text'
import { listRunFindings, type MeasuredRun, type RunReport } from '@fourtwelve/verdict'
import type { Plan } from '../plan/check-scenario.ts'
import { adviseThinking, type Capacity } from '../plan/load.ts'
import type { RemoteRun } from '../remote/run-remotely.ts'
import { findShortfall } from './shortfall.ts'

/** A passing run is inconclusive if the rate limit delayed more than this share of its requests, as delays hide lag. */
const DELAYED_SHARE_MAX = 0.05

/** `observable` is the scenario as it ran on the real cluster. */
export function measureRealRun(simulated: RunReport, observable: Scenario, { run }: RemoteRun): MeasuredRun {
  const { thresholds, mustHappen } = simulated.scenario.expect
  // No response shows `stale_reads`, so a condition on it cannot be checked, but still allows for stale jobs.
  const allowsStale = [...thresholds, ...mustHappen].some(
    ({ metric, limit }) => metric.name === 'stale_reads' && limit > 0,
  )
  const evaluation = evaluateRun(observable, run, [], true)
  const uncounted = evaluation.uncounted.filter(({ outcome }) => !allowsStale || outcome === 'failed')
  const { seed, events } = simulated
  return {
    scenario: observable,
    seed,
    runtime: 'live',
    fingerprint: null,
    events,
    run,
    evaluation: { ...evaluation, uncounted },
  }
}

/** Says why the jobs did not run at the pace that the file states, or returns null if they did. */
export function describeSlowPace(
  report: MeasuredRun,
  simulated: RunReport,
  { delayed }: RemoteRun,
  capacity: Capacity,
): string | null {
  const { requests } = report.run.measurements.counts()
  if (delayed <= DELAYED_SHARE_MAX * requests) return findShortfall(report, simulated)
  const flags = adviseThinking(report.scenario, capacity)
  return `--rate delayed ${delayed} of ${count(requests, 'request')}, which hides lag: raise it, or send less${flags === null ? '' : `, as with ${flags}`}`
}

/** Lists the findings of a run on a real cluster. `slow` says why the jobs did not keep the file's pace, or is null. */
export function listRealFindings(report: MeasuredRun, plan: Plan, slow: string | null): readonly Finding[] {
  const { requests, lost } = report.run.measurements.counts()
  if (requests > 0 && requests === lost) return listFindings('no-response', 'inconclusive', 'no request got a response')
  const found = listRunFindings(report).filter(({ code }) => code !== 'nothing-tested' && code !== 'not-checked')
  if (found.some(({ severity }) => severity === 'fail' || severity === 'threshold-missed')) return found
  const unseen =
    'the file expects nothing that a real response can show: expect a status, or add a threshold on failed_jobs'
  return [
    ...found,
    ...listFindings('nothing-tested', 'inconclusive', hasChecks(report) ? findUnjudgedRead(report, plan) : unseen),
    ...listFindings('overloaded', 'inconclusive', slow),
  ]
}

const hasChecks = ({ scenario, run, evaluation }: MeasuredRun): boolean =>
  scenario.clients.length + evaluation.thresholds.length + evaluation.mustHappen.length > 0 ||
  run.steps.some(({ verdict }) => verdict === 'pass')

/** Names a read whose staleness a condition counts, although no response shows it. Returns null if there is none. */
function findUnjudgedRead({ scenario }: MeasuredRun, { unjudgedReads }: Plan): string | null {
  const metrics = [...listThresholds(scenario, true), ...scenario.expect.mustHappen].map(({ metric }) => metric)
  for (const load of scenario.clients) {
    const written = getWrittenName(load)
    const stated = metrics.filter((metric) => (metric.client ?? written) === written).map(({ name }) => name)
    const checked: readonly MetricName[] = stated.length === 0 ? ['wrong_jobs'] : stated
    for (const [metric, [path]] of Object.entries(unjudgedReads.get(load.name) ?? {}))
      if (path !== undefined && checked.some((name) => name === metric || name === 'wrong_jobs'))
        return `no response tells whether ${path} has a stale value: expect its body, and check failed_jobs instead of ${checked.includes('wrong_jobs') ? 'wrong_jobs' : metric}`
  }
  return null
}
