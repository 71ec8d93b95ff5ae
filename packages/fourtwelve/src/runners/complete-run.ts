/** Adds the further simulations that the result of a first run depends on, for `run`, `fuzz` and `bench`. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { sumBy } from '@fourtwelve/protocol'
import type { Scenario } from '@fourtwelve/scenario'
import { GivenError, InstantLoopError } from '@fourtwelve/scenario/simulated'
import { count } from '@fourtwelve/text'
import { addRepeats, judgeRun, needsSimulation, type MeasuredRun, type RunReport } from '@fourtwelve/verdict'
import { isDeepStrictEqual } from 'node:util'
import { loadRun } from '../inputs/load-run.ts'
import { openRepeats, type RunSource } from '../inputs/repeated-file.ts'
import { simulateScenario } from './simulate-scenario.ts'

export const simulateWithRepeats = (scenario: Scenario, source: RunSource): RunReport =>
  judgeRun(addRepeats(simulateScenario({ ...scenario, crypto: 'fake' }, { realCrypto: null }), openRepeats(source)))

/** Repeats a simulated run. A live run gets a simulation with repeats, if it has left something open. */
export function completeRun<Run extends MeasuredRun>(report: Run, source: RunSource): Run {
  if (report.runtime === 'simulation') return addRepeats(report, openRepeats(source))
  const { scenario } = report
  if (!needsSimulation(report)) return report
  const { thresholds, liveThresholds } = scenario.expect
  // The jobs that `expect.live` allows to fail may fail in the simulation too.
  const allowances = (liveThresholds ?? []).filter(({ metric }) => metric.name.endsWith('_jobs'))
  const kept = thresholds.filter(({ metric }) => !allowances.some((one) => isDeepStrictEqual(one.metric, metric)))
  const expect = { ...scenario.expect, thresholds: [...kept, ...allowances] }
  try {
    return { ...report, simulated: simulateWithRepeats({ ...scenario, expect }, source) }
  } catch (error) {
    // The live report is returned alone if the scenario cannot be simulated, for example because of a JWT's date, or
    // because the jobs of a closed loop would take no simulated time.
    if (error instanceof GivenError) return report
    throw error
  }
}

const hasHarmOrFailure = ({ run, result }: RunReport): boolean =>
  run.measurements.counts().wrong_jobs > 0 || result.verdict === 'fail' || result.verdict === 'threshold-missed'

/**
 * A pass says nothing about the stale reads of an imported audit log, unless the scenario reproduces them without the
 * flags that are meant to cure them.
 */
export function checkLoggedReads(report: RunReport, source: RunSource): readonly Finding[] {
  const { file, options, readText } = source
  const logged = sumBy(
    report.scenario.clients,
    ({ observed }) => (observed?.oldReads ?? 0) + (observed?.missingReads ?? 0),
  )
  if (logged === 0 || hasHarmOrFailure(report)) return []
  const { mitigation, ...unmitigated } = options
  const plainer = [
    ...(mitigation === undefined ? [] : [unmitigated]),
    ...(options.set.length === 0 ? [] : [{ set: [] }]),
  ]
  const isReproduced = plainer.some((flags) => {
    const loaded = loadRun(file, flags, readText)
    const plain: RunSource = { file, options: flags, readText, mitigate: (scenario) => scenario }
    try {
      return 'scenario' in loaded && hasHarmOrFailure(simulateWithRepeats(loaded.scenario, plain))
    } catch (error) {
      if (error instanceof InstantLoopError) return false
      throw error
    }
  })
  const advice = report.result.findings.some(({ code }) => code === 'stale-reads')
    ? 'no job of this file depends on such a read. Add `hand_over` if jobs need the write, or else remove `observed`'
    : 'no job of this file has one. Raise `lag` until some do, or remove `observed` if the file now has your fix'
  const text = `The audit log has ${count(logged, 'stale or missing read')}, but ${advice}.`
  return listFindings('not-reproduced', 'inconclusive', isReproduced ? null : text)
}
