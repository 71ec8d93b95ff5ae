/** Describes the failed jobs and steps that a scenario does not check, and that therefore leave its pass in doubt. */

import { isUncheckedStep, type Scenario } from '@fourtwelve/scenario'
import { count } from '@fourtwelve/text'
import type { RunReport } from './run-report.ts'
import {
  createCountReader,
  describeJobGroups,
  listUncheckedJobs,
  type JobGroup,
  type ReadCount,
} from './unchecked-jobs.ts'

export interface Unchecked {
  readonly kind: 'steps' | 'jobs'
  readonly text: string
}

type RanStep = Parameters<typeof isUncheckedStep>[0] & { readonly step: number }

/** Describes the unchecked failures of a run, given all its `steps` and only its unchecked `jobs`. */
export function describeUnchecked(
  steps: readonly RanStep[],
  jobs: readonly JobGroup[],
  scenario: Scenario,
  read: ReadCount,
): readonly Unchecked[] {
  const unchecked: Unchecked[] = []
  const [first, ...others] = steps.filter(isUncheckedStep)
  if (first !== undefined) {
    const more = others.length === 0 ? '' : ` ${count(others.length, 'more step')} failed unchecked, too.`
    const text = `Step ${first.step} got ${first.reply?.status || 'no response'}, and the file does not check that.${more}`
    unchecked.push({ kind: 'steps', text })
  }
  if (jobs.length > 0)
    unchecked.push({
      kind: 'jobs',
      text: `${describeJobGroups(jobs, scenario, read)}, and the file does not check that.`,
    })
  return unchecked
}

export const listUnchecked = (report: RunReport): readonly Unchecked[] =>
  describeUnchecked(report.run.steps, listUncheckedJobs(report), report.scenario, createCountReader(report))

export const joinUnchecked = (unchecked: readonly Unchecked[]): string => unchecked.map(({ text }) => text).join(' ')

/** Returns whether the run passed only because the file does not check a job or a step. */
export const isUnchecked = (report: RunReport): boolean =>
  report.evaluation.verdict === 'pass' && listUnchecked(report).length > 0

/** Hints suggest this YAML, which makes a scenario fail if any job fails or reads stale data. */
export const CHECK_ALL_JOBS = 'expect: {thresholds: {wrong_jobs: [count==0]}}'

/** Returns the hint on how to add the missing check. It suggests `--strict` only if that flag is not already set. */
export function suggestCheck({ kind }: Unchecked, isStrict: boolean): string {
  if (kind === 'steps') return 'correct the step, or put its status into `expect` (0 for no response)'
  return isStrict ? `to check them in the file: ${CHECK_ALL_JOBS}` : `check them with --strict, or ${CHECK_ALL_JOBS}`
}
