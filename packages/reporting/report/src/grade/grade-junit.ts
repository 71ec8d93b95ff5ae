/**
 * Formats the result of `grade` as JUnit XML. If a trial passed but was not fully tested, an extra skipped test case
 * makes that visible in CI.
 */

import { PLAIN } from '@fourtwelve/text'
import { junitXml, type Case } from '../run/junit.ts'
import { explainFailure } from './grade-details.ts'
import type { GradedTrial, GradeReport } from './grade-report.ts'
import { describeResult, listFailures } from './grade-sentences.ts'

export function gradeJunit(report: GradeReport): string {
  const cases = report.trials.flatMap((trial) => listCases(report, trial))
  return junitXml([{ kind: 'cases', name: `grade ${report.command}`, cases, result: report }])
}

function listCases(report: GradeReport, trial: GradedTrial): readonly Case[] {
  const { name, result, reason, untested } = trial
  const seconds = trial.duration_ms / 1000
  if (listFailures(report).includes(trial)) {
    const lines = [reason, ...explainFailure(trial, null, PLAIN, true), `  Failover timing: ${report.failover}`]
    return [{ name, outcome: 'failed', seconds, message: lines.join('\n') }]
  }
  const sentences = new Set([...(result === 'not-exercised' ? [reason] : []), untested ?? reason])
  const message = `${describeResult(trial)}: ${[...sentences].join(' ')}`
  if (report.incomplete.includes(name)) return [{ name, outcome: 'error', seconds, message }]
  if (result === 'not-exercised') return [{ name, outcome: 'skipped', seconds, message }]
  const passed: Case = { name, outcome: 'passed', seconds, message: reason }
  return untested === null ? [passed] : [passed, { name: `${name}, in full`, outcome: 'skipped', seconds: 0, message }]
}
