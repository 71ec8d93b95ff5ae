/** Produces the findings about what the trials could not check, such as a renewal that the program never sent. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { truncate } from '@fourtwelve/text'
import { hasPolled } from './always-command.ts'
import { RECORDED_MEGABYTES_MAX } from './effects/recording.ts'
import { isRenewal, type Exchange } from './gateway/exchanges.ts'
import type { CompletedTrial } from './run-trial-plan.ts'
import type { Run } from './run-trial.ts'

const NO_EFFECT =
  "It stored and printed no secret, so its result was not checked. To check it, grade: sh -c 'PROGRAM && grep -q VALUE FILE'"
const NO_RENEWAL = 'No renewal was seen, so none was tested. Use a short TTL, and let --until wait for a renewal.'
const NO_POLL = 'It polled too rarely for --always to see a failed poll. Let it poll every 5 s or faster.'
const NEVER_SATISFIED = '--always never succeeded without faults, so it checked nothing. Correct its command.'
const TOO_LARGE = `It sent and received more than ${RECORDED_MEGABYTES_MAX} MB, so its data was not compared. Grade a smaller job.`
/**
 * The polling interval that is assumed for a path that a daemon read only once without faults. The daemon may still
 * poll that path, at any interval longer than this.
 */
const UNSEEN_POLL_MS = 500
/**
 * The fraction of a daemon's polling interval after which a retry cannot be distinguished from its next regular poll.
 */
const POLL_SHARE = 0.8
const KEY_LENGTH_MAX = 40

export function listBlindSpots(
  baseline: Run,
  trials: readonly CompletedTrial[],
  hasVisibleEffect: boolean,
): readonly Finding[] {
  const { exchanges, until, always } = baseline.ending
  const passed = trials.filter(({ verdict }) => verdict.result === 'pass')
  const isPass = passed.length > 0 && trials.every(({ verdict }) => verdict.result !== 'fail')
  const isCompared = [baseline, ...passed.map(({ run }) => run)].every((run) => run?.recording.hasBodies !== false)
  const isDaemon = until !== null
  const hasNoEffect = isPass && isCompared && !hasVisibleEffect && always === null
  return [
    ...listFindings('data-too-large', 'inconclusive', isCompared ? null : TOO_LARGE),
    ...listFindings('always-unmet', 'inconclusive', always === 'unmet' ? NEVER_SATISFIED : null),
    ...listFindings('no-effect', 'warning', !isDaemon && hasNoEffect ? NO_EFFECT : null),
    ...listFindings(
      'poll-or-retry',
      'warning',
      isDaemon && always === null ? warnOfLaterPoll(passed, exchanges) : null,
    ),
    ...listFindings('no-poll', 'warning', isDaemon && always === 'held' && !hasPolled(exchanges) ? NO_POLL : null),
    ...listFindings(
      'no-renewal',
      'warning',
      isDaemon && passed.length > 0 && !exchanges.some(isRenewal) ? NO_RENEWAL : null,
    ),
  ]
}

/** Returns a warning if a retry in a passed trial came so late that it may have been the daemon's next poll. */
function warnOfLaterPoll(passed: readonly CompletedTrial[], baseline: readonly Exchange[]): string | null {
  const poll = passed
    .flatMap(({ run }) => run?.ending.exchanges ?? [])
    .find((each) => each.kind === 'read' && each.attempt > 1 && each.waitMs >= POLL_SHARE * findPollMs(each, baseline))
  if (poll === undefined) return null
  return `A later poll of ${truncate(poll.path, KEY_LENGTH_MAX)} may have been taken for a retry. To notice a blanked secret, add --always.`
}

function findPollMs({ key }: Exchange, baseline: readonly Exchange[]): number {
  const [before, last] = baseline.filter((each) => each.key === key).slice(-2)
  return before === undefined || last === undefined ? UNSEEN_POLL_MS : last.at - before.answeredAt
}
