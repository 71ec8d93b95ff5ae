/** Turns the results of the trials into the findings that decide the verdict (docs/reference/json.md#grade). */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { groupByCause, listTrials, type GradedTrial, type GradeReport, type TrialName } from '@fourtwelve/report'
import { count, countOutOf, joinWords } from '@fourtwelve/text'

type Graded = Pick<GradeReport, 'trials' | 'incomplete' | 'dialect'>

/** `chosen` has the trials that the flags ask for. `hasStopped` says that the last trial's run could not be judged. */
export function listTrialFindings(
  graded: Graded,
  chosen: readonly TrialName[],
  hasStopped: boolean,
): readonly Finding[] {
  const { trials, incomplete } = graded
  const failure = listFindings('trial-failed', 'fail', describeFailures(trials.slice(1)))
  if (hasStopped) return [...failure, ...listFindings('not-gradable', 'inconclusive', explainStop(trials))]
  const isDecided = incomplete.length > 0 || trials.slice(1).some(({ result }) => result !== 'not-exercised')
  const selectGaps = (isIncomplete: boolean): readonly string[] =>
    listGaps(
      trials.filter(({ name }) => incomplete.includes(name) === isIncomplete),
      isIncomplete,
    )
  const leftOut = listTrials(graded.dialect).filter((name) => name !== 'baseline' && !chosen.includes(name))
  const waiting = chosen.filter((name) => !trials.some((trial) => trial.name === name))
  const nameAll = (start: string, names: readonly TrialName[]): string | null =>
    names.length === 0 ? null : `${start} ${joinWords(names)}.`
  return [
    ...failure,
    ...listFindings('no-fault', 'inconclusive', isDecided ? null : explainNoFault(trials.slice(1))),
    ...listFindings('untested-request', 'inconclusive', selectGaps(true)),
    ...listFindings('partial-coverage', 'warning', selectGaps(false)),
    ...listFindings('left-out', 'note', nameAll('This grade leaves out', leftOut)),
    ...listFindings('not-run', 'note', nameAll('Once these failures are fixed, grade also runs', waiting)),
  ]
}

function describeFailures(trials: readonly GradedTrial[]): string | null {
  const failed = trials.filter(({ result }) => result === 'fail').length
  if (failed === 0) return null
  const reasons = failed === 1 ? '' : `, for ${count(groupByCause({ trials }).length, 'reason')}`
  return `The client fails ${countOutOf(failed, trials.length, 'trial')}${reasons}.`
}

const explainStop = (trials: readonly GradedTrial[]): string =>
  trials.length === 1
    ? 'The client cannot be graded, because it does not pass the baseline. Make it succeed in each run without faults.'
    : `The client cannot be graded, because its run in ${trials.at(-1)?.name} cannot be judged. Make each of its runs independent of the earlier ones.`

const explainNoFault = (trials: readonly GradedTrial[]): string =>
  trials.some(({ requests }) => requests.some(({ met_fault }) => met_fault))
    ? 'No trial came to a result. Run more trials, or remove the reason that each one gives.'
    : 'No fault was injected. Run more trials, or grade a program that logs in, reads or writes.'

/** Returns a text for each thing that was not tested, with the trials that it concerns. */
function listGaps(trials: readonly GradedTrial[], isIncomplete: boolean): readonly string[] {
  return [...new Set(trials.flatMap(({ untested }) => untested ?? []))].map((gap) => {
    const names = trials.filter(({ untested }) => untested === gap).map(({ name }) => name)
    const remedy = isIncomplete && !names.includes('baseline') ? ` To accept that, add --skip ${names.join(',')}.` : ''
    return `The client was not fully tested in ${joinWords(names)}. ${gap}${remedy}`
  })
}
