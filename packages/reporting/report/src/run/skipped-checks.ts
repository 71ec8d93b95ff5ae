/** Names the checks of a scenario that a run has left out on purpose, so that nobody takes them for passed. */

import { checksNothing, type Scenario } from '@fourtwelve/scenario'
import { joinWords } from '@fourtwelve/text'
import { UNCHECKED_REASONS } from './unchecked.ts'

/** Returns a sentence such as `Not checked: jobs count>9 (only for live runs).`, or nothing if all was checked. */
export function describeSkippedChecks({ expect }: Scenario, isLive: boolean): readonly string[] {
  const { thresholds, liveThresholds, ignoredInvariants } = expect
  const used = (isLive ? liveThresholds : null) ?? thresholds
  const replaced = [...thresholds, ...(liveThresholds ?? [])]
    .map(({ text }) => text)
    .filter((text) => !used.some((one) => one.text === text))
  const impossible = used.filter(checksNothing).map(({ text }) => text)
  const groups = [
    ...nameGroup(impossible, UNCHECKED_REASONS['impossible-rate']),
    ...nameGroup(replaced, isLive ? 'replaced by `expect.live`' : 'only for live runs'),
    ...nameGroup(ignoredInvariants, 'listed in `invariants.except`'),
  ]
  return groups.length === 0 ? [] : [`Not checked: ${groups.join('; ')}.`]
}

const nameGroup = (names: readonly string[], reason: string): readonly string[] =>
  names.length === 0 ? [] : [`${joinWords(names)} (${reason})`]
