/** Turns the unlucky runs of a file into findings, and says what they have confirmed. */

import { listFindings, type Finding } from '@fourtwelve/checker'
import { hasFaults } from '@fourtwelve/comparison'
import { formatDuration } from '@fourtwelve/protocol'
import { describeFault, listPlannedFaults, type Scenario } from '@fourtwelve/scenario'
import { count, joinWords } from '@fourtwelve/text'
import { describeCause } from './causes.ts'
import { ALLOW_JOBS } from './harm.ts'
import type { MeasuredRun } from './run-report.ts'
import { findSpike, listLinkLags } from './unlucky/draw-lags.ts'
import type { UnluckyHarm } from './unlucky/describe-harm.ts'
import type { UnluckyRuns } from './unlucky/search.ts'

export const UNLUCKY_RUNS = 'unlucky runs'

const TOO_LONG = 'The unlucky runs of this file would take too long. Give it fewer jobs or steps, or earlier faults.'

/** If the printed figures come from a longer run, a reader would take "this run" for that one. */
export const nameFirstRun = (figures: MeasuredRun['figures']): string =>
  figures?.longer == null ? 'This run' : 'The first run'

export function listUnluckyFindings({
  scenario,
  unlucky,
  figures,
}: Pick<MeasuredRun, 'scenario' | 'unlucky' | 'figures'>): readonly Finding[] {
  if (unlucky === undefined) return []
  const { harm, isComplete, idleFaults, excused, unsupported } = unlucky
  if (harm !== null)
    return listFindings('harm-in-repeat', harm.severity, `${nameFirstRun(figures)} was lucky. ${describeHarm(harm)}`)
  const idle = listPlannedFaults(scenario).flatMap(({ fault }, position) =>
    idleFaults.flatMap(({ at, reason }) =>
      at === position
        ? `The fault \`${describeFault(fault, null)}\` had no effect in any run, because ${reason}. Correct or remove it.`
        : [],
    ),
  )
  const moved = `Not counted: ${count(excused, 'unlucky run')} whose jobs were harmed without lag or faults too, as when jobs overlap or a token expires.`
  const needed = `An unlucky run needed ${joinWords(unsupported)}, which is not simulated.`
  return [
    ...listFindings('not-tested', 'inconclusive', isComplete ? null : TOO_LONG),
    ...listFindings('fault-without-effect', 'inconclusive', idle),
    ...listFindings('not-simulated', 'inconclusive', unsupported.length === 0 ? null : needed),
    ...listFindings('not-checked', 'note', excused === 0 ? null : moved),
  ]
}

function describeHarm({ text, conditions, rarity, job, missed, cause }: UnluckyHarm): string {
  const having = conditions.length === 0 ? '' : ` with ${joinWords(conditions)}`
  const isHarmed = job !== null && job.outcome !== 'right'
  const unnamed = missed.map((one) => one.text).filter((threshold) => !text.includes(threshold))
  return [
    `In an unlucky run${having}, ${text}.`,
    ...(rarity === null ? [] : [rarity]),
    ...describeCause(isHarmed && job.outcome !== 'failed' ? 'stale' : cause),
    ...(unnamed.length > 0 ? [`The file expects ${joinWords(unnamed)}.`] : []),
    ...(isHarmed && missed.length === 0 ? [ALLOW_JOBS] : []),
  ].join(' ')
}

/** Returns a sentence such as `The file also passed in 40 unlucky runs, at lags up to 3s.` */
export function describeUnluckyPass(
  scenario: Scenario,
  { passed, allowed, highestLag }: UnluckyRuns,
): readonly string[] {
  const lags = highestLag === 0 ? '' : `, at lags up to ${formatDuration(highestLag)}`
  const had = [
    ...(listLinkLags(scenario).some((model) => findSpike(model) > 0) ? ['its spikes'] : []),
    ...(hasFaults(scenario) ? ['its faults'] : []),
  ]
  const having = had.length === 0 ? '' : `${lags === '' ? ',' : ' and'} with ${joinWords(had)}`
  const harm = allowed === 0 ? [] : [`In ${allowed} of them, some jobs failed or were stale.`]
  return passed === 0 ? [] : [`The file also passed in ${count(passed, 'unlucky run')}${lags}${having}.`, ...harm]
}
