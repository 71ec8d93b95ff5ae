/** Lets the trials of `grade` judge the rows of `bench --check -- COMMAND`, and words their results for `bench`. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import type { Grades } from '@fourtwelve/grader'
import type { GradedTrial } from '@fourtwelve/report'
import { joinWords } from '@fourtwelve/text'
import { findTrialLagMs, needsTrials, type ClusterRow, type ProgramPlan } from './plan-clusters.ts'
import type { Runner } from './run-jobs.ts'

const PROVIDED_TOKEN =
  'The token from bench counts as new, as after a login step. If your token is always old, add --skip new-token.'
const NOT_RUN = 'The trials have not run.'

/** `bench` reports the findings of `grade` with these codes unchanged. */
const SHARED_CODES: readonly string[] = ['untested-request', 'partial-coverage', 'data-too-large']

export const listTriedRows = ({ groups, trials }: ProgramPlan): readonly ClusterRow[] =>
  trials.length === 0 ? [] : groups.flat().filter(needsTrials)

/**
 * Runs the trials for each row that needs them, from the highest lag to the lowest. A pass also holds for the lower
 * lags of the same mitigation. The number of standbys makes no difference, because a trial uses only one.
 */
export async function runRowTrials(
  runner: Runner,
  plan: ProgramPlan,
  onStart: (row: ClusterRow) => void,
  onGrades: (row: ClusterRow, grades: Grades) => void,
): Promise<void> {
  const latest = new Map<string, { readonly lagMs: number; readonly grades: Grades }>()
  for (const row of listTriedRows(plan).toSorted((a, b) => findTrialLagMs(b) - findTrialLagMs(a))) {
    const lagMs = findTrialLagMs(row)
    let known = latest.get(row.name)
    if (known === undefined || (known.lagMs > lagMs && !hasPassed(known.grades))) {
      onStart(row)
      known = { lagMs, grades: await runner.runTrials(row, plan.isLagDefault ? undefined : lagMs) }
      latest.set(row.name, known)
    }
    onGrades(row, known.grades)
  }
}

const hasPassed = (grades: Grades): boolean =>
  listTrialFindings(grades).every(({ severity }) => severity === 'note' || severity === 'warning')

/** Lists the findings of a row that needs trials. `grades` is undefined if `bench` ended before them. */
export function listTrialFindings(grades: Grades | undefined): readonly Finding[] {
  if (grades === undefined) return listFindings('not-run', 'inconclusive', NOT_RUN)
  const { trials, findings } = grades
  const has = (wanted: string): boolean => findings.some(({ code }) => code === wanted)
  const stop = `The trials cannot judge the command. ${trials.at(-1)?.reason}`
  const failed = trials.slice(1).filter(({ result }) => result === 'fail')
  return [
    ...listFindings('trial-failed', 'threshold-missed', failed.map(describeFailure)),
    ...listFindings('not-gradable', 'inconclusive', has('not-gradable') ? stop : null),
    ...findings.filter(({ code }) => SHARED_CODES.includes(code)),
    ...listFindings('provided-token', 'note', has('provided-token') ? PROVIDED_TOKEN : null),
  ]
}

function describeFailure({ name, reason, fix, differences }: GradedTrial): string {
  const ignore = differences.find((each) => each.ignore !== null)?.ignore
  const advice = fix?.cause === 'different-effect' && ignore != null ? `If that is intended, add ${ignore}` : fix?.title
  return `The command fails the trial ${name}. ${reason}${advice === undefined ? '' : ` ${advice}.`}`
}

/** Says what `--check` has passed. It names a trial only if that trial has tested a request in some row. */
export function describePass(all: readonly Grades[]): string {
  const trials = all.flatMap((grades) => grades.trials.slice(1))
  const passed = [...new Set(trials.flatMap(({ name, result }) => (result === 'pass' ? name : [])))]
  if (passed.length > 0)
    return `No job failed in a row with ✓, and the command passes the ${passed.length === 1 ? 'trial' : 'trials'} ${joinWords(passed)}.`
  const reasons = [...new Set(trials.map(({ reason }) => reason))]
  return ['No job failed in a row with ✓.', ...(reasons.length === 0 ? [] : ['No trial applies.']), ...reasons].join(
    ' ',
  )
}
