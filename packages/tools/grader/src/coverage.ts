/** Works out whether a trial tested a program fully, partly or not at all (docs/guides/grade.md#coverage). */

import { nameRequest, type GradedTrial, type TrialName } from '@fourtwelve/report'
import { showName } from './effects/difference.ts'
import type { CompletedTrial } from './run-trial-plan.ts'
import { TOO_FEW_STANDBYS } from './trials/failover.ts'
import { NO_STANDBY } from './trials/verdicts.ts'

export type Coverage = Pick<GradedTrial, 'coverage' | 'untested'>

const FULL: Coverage = { coverage: 'full', untested: null }
const partly = (untested: string): Coverage => ({ coverage: 'partial', untested })

/**
 * Finds a request that was chosen for a fault but could not be tested, for example because the program did not send
 * it. Requests beyond the limit of `--positions` do not count, nor do undecided ones.
 */
export const findLeftOut = (outcomes: CompletedTrial['outcomes']): CompletedTrial['outcomes'][number] | undefined =>
  outcomes.find(
    ({ result, obstacle, isUndecided }) => result === 'not-exercised' && isUndecided !== true && obstacle !== 'limit',
  )

/** `hasStopped` says whether grading stopped at this trial, because one of its runs could not be judged. */
export function findCoverage(
  name: TrialName,
  { verdict, outcomes, run, unrepeated, untestable }: CompletedTrial,
  hasStopped: boolean,
): Coverage {
  if (unrepeated !== undefined)
    return partly(
      `Only its first run sent ${showName(unrepeated.key)}, so no trial tested that. Remove its cache in the command.`,
    )
  if (name === 'baseline' || verdict.result === 'fail') return FULL
  if (hasStopped) return partly(verdict.reason)
  const untested = outcomes.filter(({ result }) => result === 'not-exercised')
  const leftOut = findLeftOut(outcomes)
  if (leftOut !== undefined)
    return partly(`${nameRequest(leftOut.position.usual.key, leftOut.position.occurrence)} could not be tested.`)
  if (untestable !== undefined) return partly(untestable)
  if (outcomes.some(({ isUndecided }) => isUndecided))
    return partly('It is unknown whether it does harm when it gives up.')
  // `stuck-standby` is fully tested with one request, because the client never gets past a standby that is stuck.
  if (untested.length > 0 && name !== 'stuck-standby')
    return partly(
      untested.length === outcomes.length
        ? `The fault had no effect on the chosen requests, and ${untested.length} more went untried.`
        : `${untested.length} of ${outcomes.length} requests were not tested: raise --positions.`,
    )
  if (verdict.result === 'not-exercised') {
    const isPrevented =
      verdict.reason === NO_STANDBY || verdict.reason.startsWith(TOO_FEW_STANDBYS) || (run?.breakdown ?? null) !== null
    return isPrevented ? partly(verdict.reason) : { coverage: 'not-applicable', untested: null }
  }
  if (run?.recording.hasBodies === false) return partly('Its data was too large to compare.')
  return FULL
}
