/** Runs one row of a file on a live cluster, and turns the run into figures. */

import { formatDuration, micros, MICROS_PER_MS, MICROS_PER_SECOND, parseDuration, sumBy } from '@fourtwelve/protocol'
import { describeLagPlan, describeLags, explainVerdict } from '@fourtwelve/report'
import { describeOverload, simulateForSample, takeSamples, type LiveReport, type Side } from '@fourtwelve/verdict'
import { describeLag, quantileOf } from '@fourtwelve/runtime-contract'
import { getWrittenName, type Scenario, type Warn } from '@fourtwelve/scenario'
import { listCopies, summarizeJobs } from '../../runners/job-figures.ts'
import { runLive, type LiveRun } from '../../runners/live-run.ts'
import { checkRun } from './check-rows.ts'
import { countTraffic, type Traffic } from './count-traffic.ts'
import type { BenchFlags } from './outcome.ts'
import { listLagModels, type PlannedRow } from './plan-rows.ts'
import type { MeasuredRow } from './summarize-rows.ts'

/** Returns one row for all clients, or with `--by-client` a row for each. */
export async function measureRow(
  { name, title, over, scenario, source, flags: ofRow }: PlannedRow,
  flags: BenchFlags,
  warn: Warn,
  signal?: AbortSignal,
): Promise<
  Pick<Side, 'samples' | 'simulated'> & { readonly report: LiveReport; readonly rows: readonly MeasuredRow[] }
> {
  const traffic = countTraffic()
  const report = await runLive(scenario, { ...traffic, warn }, signal)
  const whyInvalid = explainInvalidRun(report)
  const check = flags.check && checkRun(report, source)
  const simulation = flags.json === true || flags.baseline !== undefined ? simulateForSample(scenario) : null
  const clients = flags.byClient === true ? [...new Set(scenario.clients.map(getWrittenName))] : [null]
  const [samples, simulated] = [takeSamples(report), simulation === null ? undefined : takeSamples(simulation)]
  return {
    report,
    samples,
    simulated,
    rows: clients.map((client) => ({
      name,
      title,
      over,
      whyInvalid,
      check,
      simulated: simulated?.get(client) ?? null,
      samples,
      flags: ofRow,
      ...summarizeRun(report, traffic, client),
    })),
  }
}

/** Describes a lag like `describeLags`, but gives the range of a trace instead of its length. */
export const labelLag = (scenario: Pick<Scenario, 'topology' | 'lag'>): string =>
  listLagModels(scenario.lag).reduce((label, model) => {
    if (model.kind !== 'sampled' || model.distribution.dist !== 'trace') return label
    const ends = [0, 1].map(quantileOf(model.distribution)).map((time) => formatDuration(micros(time)))
    return label.replace(describeLag({ ...model, spikes: null }), `${ends.join(' to ')} from a trace`)
  }, describeLags(scenario))

export type ClusterFacts = Pick<MeasuredRow, 'standbys' | 'lag' | 'lagLabel' | 'lagMs'>

export function describeCluster({ topology, lag: plan }: Pick<Scenario, 'topology' | 'lag'>): ClusterFacts {
  const lag = describeLagPlan(plan)
  const constant = parseDuration(lag)
  return {
    standbys: sumBy(topology, ({ standbys }) => standbys),
    lag,
    lagLabel: labelLag({ topology, lag: plan }),
    lagMs: constant === null ? null : constant / MICROS_PER_MS,
  }
}

function summarizeRun(
  report: LiveRun,
  traffic: Traffic,
  client: string | null,
): Omit<MeasuredRow, 'name' | 'whyInvalid' | 'check' | 'simulated' | 'samples' | 'flags'> {
  const { scenario, run, live } = report
  const { measurements } = run
  const names = listCopies(report, client)
  const figures = summarizeJobs(report, client)
  // All clients share one time, so that their rates add up to that of the run.
  const arrivalTime = Math.max(0, ...[...measurements.arrivals.values()].map(({ time }) => time))
  const divideByTime = (total: number): number | null =>
    arrivalTime === 0 ? null : (total * MICROS_PER_SECOND) / arrivalTime
  const started = names.flatMap((name) => measurements.arrivals.get(name) ?? [])
  const entries = client === null ? measurements.counts().wal_entries : sumBy(names, traffic.countEntries)
  return {
    ...figures,
    client,
    ...describeCluster(scenario),
    rate: started.length === 0 ? null : divideByTime(sumBy(started, (arrivals) => arrivals.jobs)),
    activeRate: divideByTime(sumBy(names, (name) => traffic.activeRequests.get(name) ?? 0)),
    durationMs: run.ended / MICROS_PER_MS,
    walEntries: entries / Math.max(1, figures.jobs),
    activeCpuMicros: null,
    isOverloaded: live.overload !== null,
  }
}

/** A failed step leaves the figures valid, because a mitigation can rightly change the response that a step expects. */
function explainInvalidRun(report: LiveReport): string | undefined {
  if (report.evaluation.invariants.some(({ verdict }) => verdict === 'violated')) return explainVerdict(report.result)
  const unsupported = report.run.measurements.unsupported().join(', ')
  if (unsupported === '') return describeOverload(report) ?? undefined
  return `The file needs ${unsupported}, which fourtwelve does not have, so the figures are not valid.`
}
