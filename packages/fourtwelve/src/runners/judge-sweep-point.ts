/** Judges a scenario file as `run` does, for a point of a sweep. */

import type { Finding } from '@fourtwelve/checker'
import {
  explainFailuresWithoutLag,
  explainInvalidTotals,
  removeLag,
  totalsOf,
  type JobTotals,
} from '@fourtwelve/comparison'
import { summarizeRun, type RunSummary } from '@fourtwelve/report'
import type { ReadText, Scenario, Setting, Warn } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { UserError } from '@fourtwelve/text'
import { addFigures, judgeRun, selectFigures, type RunReport } from '@fourtwelve/verdict'
import { loadMitigation } from '../inputs/load-mitigation.ts'
import { loadRun } from '../inputs/load-run.ts'
import { openRepeats, type RunSource } from '../inputs/repeated-file.ts'
import { checkLoggedReads, completeRun } from './complete-run.ts'
import { simulateScenario, ViolationError } from './simulate-scenario.ts'

/** The arguments with which `run` judges one point of a sweep. */
export interface PointTask {
  readonly file: string
  readonly set: readonly Setting[]
  readonly seed: number
  readonly mitigation: string | undefined
  /**
   * The text that the main thread has read from each path. A worker does not read again, because a path may be a pipe.
   */
  readonly texts: ReadonlyMap<string, ReturnType<ReadText>>
}

export interface PointVerdict {
  readonly totals: JobTotals
  readonly summary: RunSummary
  /** Sentences that say why the figures are not valid. */
  readonly whyInvalid: readonly string[]
}

export async function judgePoint({ file, set, seed, mitigation, texts }: PointTask): Promise<PointVerdict> {
  const readText: ReadText = (path) => texts.get(path) ?? { error: 'was not read before the sweep began' }
  const findings: Finding[] = []
  const warn: Warn = (_, finding) => void findings.push(finding)
  const loaded = loadRun(file, { set, seed }, readText, warn)
  if ('problems' in loaded) throw new UserError(loaded.problems.join('\n'))
  const mitigate = await loadMitigation(mitigation)
  const source = { file, options: { set, ...(mitigation !== undefined && { mitigation }) }, readText, mitigate }
  const scenario = mitigate(loaded.scenario, findings)
  const report = addFigures(await judge(scenario, source, findings), openRepeats(source))
  const shown = selectFigures(report)
  const totals = totalsOf(shown.run, shown.scenario)
  // The jobs may fail even without lag only if some of them have failed with another error than a 412.
  const mayFailAnyway = report.result.verdict !== 'pass' && totals.failed > shown.run.measurements.counts().failed_412
  // In a file without jobs, a failed step is the harm that the sweep looks for.
  const checked = scenario.clients.length === 0 ? { ...totals, uncheckedStep: undefined } : totals
  const whyInvalid = [...explainInvalidTotals(checked), ...(mayFailAnyway ? explainOwnFailures(scenario) : [])]
  return { totals, summary: summarizeRun(report), whyInvalid }
}

async function judge(scenario: Scenario, source: RunSource, findings: readonly Finding[]): Promise<RunReport> {
  // The real cryptography is loaded only if it is needed, because it comes with the live runtime.
  const realCrypto =
    scenario.crypto === 'fake' ? null : await (await import('./scenario-crypto.ts')).realCryptoFor(scenario)
  try {
    const repeated = judgeRun(completeRun(simulateScenario(scenario, { realCrypto }), source))
    return judgeRun(repeated, [...findings, ...checkLoggedReads(repeated, source)])
  } catch (error) {
    if (error instanceof ViolationError) return error.report
    throw error
  }
}

function explainOwnFailures(scenario: Scenario): readonly string[] {
  const calm = removeLag({ ...scenario, crypto: 'fake' })
  const totals = totalsOf(runWorkload(calm, { isLean: true }), calm)
  return totals.failed === 0 || totals.unsupported.length > 0 ? [] : [explainFailuresWithoutLag(totals, scenario)]
}
