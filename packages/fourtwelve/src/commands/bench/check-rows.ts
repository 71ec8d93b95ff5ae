/** Decides the result of `bench FILE`, from the findings of the run behind each row. */

import { decideResult, listFindings, type Finding, type Result } from '@fourtwelve/checker'
import { isSuccessStatus } from '@fourtwelve/protocol'
import { isCountName, listThresholds, listUnmet, NOTHING_EXPECTED, type Scenario } from '@fourtwelve/scenario'
import { joinUnmet, listRunFindings, type LiveReport } from '@fourtwelve/verdict'
import type { RunSource } from '../../inputs/repeated-file.ts'
import { completeRun } from '../../runners/complete-run.ts'

/** A step that accepts these statuses cannot fail. The status 0 stands for no response. */
const ALL_STATUSES: readonly number[] = Array.from({ length: 600 }, (_, status) => status)

/** A mitigation can rightly change the response that a step expects, so `bench` judges only the jobs. */
const acceptAllSteps = (scenario: Scenario): Scenario => ({
  ...scenario,
  steps: scenario.steps.map((step) =>
    step.kind === 'request'
      ? { ...step, request: { ...step.request, expect: { ...NOTHING_EXPECTED, status: ALL_STATUSES } } }
      : step,
  ),
})

/** Returns the result of one row with `--check`. */
export function checkRun(report: LiveReport, source: RunSource): Result {
  const { scenario, run, live } = report
  const steps = run.steps.filter(({ verdict }) => verdict !== 'fail')
  const completed = completeRun(
    { ...report, scenario: acceptAllSteps(scenario), run: { ...run, steps } },
    { ...source, mitigate: (varied) => acceptAllSteps(source.mitigate(varied)) },
  )
  // A mitigation can also prevent what the file says must happen.
  const found = listRunFindings(completed).filter(({ code }) => code !== 'did-not-happen' && code !== 'delayed-jobs')
  const disturbed = listThresholds(scenario, true).flatMap(({ text, metric }, at) =>
    live.disturbed.includes(text) && !isCountName(metric.name) && report.evaluation.thresholds[at]?.holds === true
      ? `${text} was not checked, because this machine delayed some jobs.`
      : [],
  )
  const absent = listUnmet(scenario, run).filter(({ kind, occurred }) => !occurred && kind !== 'fault')
  const untested = `The live run did not have ${joinUnmet(absent)}. Raise \`duration\`, or use \`fourtwelve run\`.`
  return decideResult([
    ...found.filter(({ code }) => absent.length === 0 || code !== 'simulated-instead'),
    ...listFindings('slow-machine', 'inconclusive', disturbed),
    ...listFindings('not-tested', 'inconclusive', absent.length === 0 ? null : untested),
    ...listStepErrors(report, 'inconclusive'),
  ])
}

/** A step that has failed with an error may not have prepared what the jobs need. */
export function listStepErrors({ run }: LiveReport, severity: Finding['severity']): readonly Finding[] {
  const step = run.steps.find(({ verdict, reply }) => verdict === 'fail' && !isSuccessStatus(reply?.status ?? 0))
  return listFindings(
    'step-failed',
    severity,
    step === undefined ? null : `Step ${step.step} failed: see \`fourtwelve run\`.`,
  )
}
