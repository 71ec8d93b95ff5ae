/** Describes what leaves a pass in doubt: failures that the scenario does not check, and checks that were not made. */

import { formatDuration, sumBy } from '@fourtwelve/protocol'
import { isUncheckedStep, type ConditionResult, type MissedLimit, type Scenario } from '@fourtwelve/scenario'
import { count } from '@fourtwelve/text'
import { describeOverload } from './live-text.ts'
import { describeRangeDoubt } from './range-text.ts'
import type { RunReport } from './run-report.ts'
import {
  createCountReader,
  describeJobGroups,
  listUncheckedJobs,
  type JobGroup,
  type ReadCount,
} from './unchecked-jobs.ts'
import { describeHarm, findHarmful } from './unmet-text.ts'

export interface Unchecked {
  readonly kind: 'steps' | 'jobs' | 'conditions' | 'durations' | 'rate' | 'lags' | 'faults'
  readonly text: string
}

type RanStep = Parameters<typeof isUncheckedStep>[0] & { readonly step: number }

interface Results {
  readonly steps: readonly RanStep[]
  /** `jobs` has only the jobs that no condition counts. */
  readonly jobs: readonly JobGroup[]
  readonly conditions: readonly ConditionResult[]
}

export function describeUnchecked(
  { steps, jobs, conditions }: Results,
  scenario: Scenario,
  read: ReadCount,
): readonly Unchecked[] {
  const ofJobs =
    jobs.length === 0 ? null : `${describeJobGroups(jobs, scenario, read)}, and the file does not check that.`
  return [
    ...listAs('steps', describeSteps(steps)),
    ...listAs('jobs', ofJobs),
    ...listAs('conditions', describeEmptyConditions(conditions)),
  ]
}

const listAs = (kind: Unchecked['kind'], text: string | null): readonly Unchecked[] =>
  text === null ? [] : [{ kind, text }]

function describeSteps(steps: readonly RanStep[]): string | null {
  const [first, ...others] = steps.filter(isUncheckedStep)
  if (first === undefined) return null
  const more = others.length === 0 ? '' : ` ${count(others.length, 'more step')} failed unchecked, too.`
  return `Step ${first.step} got ${first.reply?.status || 'no response'}, and the file does not check that.${more}`
}

/** Each reason completes a sentence such as "The condition was not checked, because …". */
export const UNCHECKED_REASONS: Readonly<Record<NonNullable<ConditionResult['unchecked']>, string>> = {
  'impossible-rate': 'every rate meets it',
  'no-jobs': 'no such job ran',
  'no-requests': 'no such request was sent',
}

/**
 * Describes the conditions that had no jobs or requests to check. A threshold such as `rate<5` is left out, because it
 * puts a pass in doubt only if jobs have failed.
 */
function describeEmptyConditions(conditions: readonly ConditionResult[]): string | null {
  const [first, ...others] = conditions.filter(
    ({ unchecked }) => unchecked === 'no-jobs' || unchecked === 'no-requests',
  )
  if (first?.unchecked === undefined) return null
  const more = others.length === 0 ? '' : ` ${count(others.length, 'more condition')} had nothing to check, too.`
  return `${first.text} was not checked, because ${UNCHECKED_REASONS[first.unchecked]}.${more}`
}

export const describeMissedLimit = ({ took, within }: MissedLimit): string =>
  `took ${formatDuration(took)}, but \`within\` is ${formatDuration(within)}`

function describeMissedLimits({ scenario, run }: RunReport): string | null {
  const ofSteps = run.steps.flatMap(({ step, missedLimit }) =>
    missedLimit == null ? [] : [{ ...missedLimit, times: 1, subject: `Step ${step}` }],
  )
  const ofJobs = scenario.clients.flatMap(({ name, flow }) =>
    flow.flatMap(({ method, path }, at) => {
      const { missedLimit } = run.measurements.flowSteps.find(name, at)
      return missedLimit === null ? [] : [{ ...missedLimit, subject: `In a job of ${name}, ${method} ${path}` }]
    }),
  )
  const all = [...ofSteps, ...ofJobs]
  const [first] = all
  if (first === undefined) return null
  const others = sumBy(all, ({ times }) => times) - 1
  const more = others === 0 ? '' : ` ${count(others, 'more request')} took too long.`
  return `${first.subject} ${describeMissedLimit(first)}.${more} The cause may be a slow machine.`
}

export function listUnchecked(report: RunReport): readonly Unchecked[] {
  const { scenario, run, evaluation } = report
  const conditions = [...evaluation.thresholds, ...evaluation.mustHappen]
  const results = { steps: run.steps, jobs: listUncheckedJobs(report), conditions }
  return [
    ...listAs('rate', describeOverload(report)),
    ...describeUnchecked(results, scenario, createCountReader(report)),
    ...listAs('durations', describeMissedLimits(report)),
    ...listAs('lags', describeRangeDoubt(report)),
    ...listAs(findHarmful(report)?.kind === 'repeated-fault' ? 'faults' : 'lags', describeHarm(report)),
  ]
}

export const joinUnchecked = (unchecked: readonly Unchecked[]): string => unchecked.map(({ text }) => text).join(' ')

/** Returns whether the run passed only because something was not checked. */
export const isUnchecked = (report: RunReport): boolean =>
  report.evaluation.verdict === 'pass' && listUnchecked(report).length > 0

/** Hints suggest this YAML, which makes a scenario fail if any job fails or reads stale data. */
export const CHECK_ALL_JOBS = 'expect: {thresholds: {wrong_jobs: [count==0]}}'

/** Returns the hint on how to add the missing check. It suggests `--strict` only if that flag is not already set. */
export function suggestCheck({ kind }: Unchecked, isStrict: boolean): string {
  switch (kind) {
    case 'steps':
      return 'correct the step, or put its status into `expect` (0 for no response)'
    case 'lags':
    case 'faults':
      return isStrict
        ? 'the result is undecided, and fails only because of --strict'
        : 'with --strict, such a run exits with 3'
    case 'jobs':
      return isStrict ? `to check them in the file: ${CHECK_ALL_JOBS}` : `check them with --strict or ${CHECK_ALL_JOBS}`
    case 'conditions':
      return 'let a client run jobs within `duration`, or remove the condition'
    case 'rate':
      return 'a simulation keeps any rate: run it without --live'
    case 'durations':
      return 'to check `within` with exact times, run it without --live'
  }
}
