/** Judges the rows of `bench FILE --check` by the file's thresholds. */

import { CHECK_STATUSES, type Check, type FileRow } from '@fourtwelve/benchmark'
import {
  formatCondition,
  isCountedBy,
  joinUnmet,
  listWrongJobs,
  UNCHECKED_REASONS,
  type LiveReport,
  type ReadCount,
} from '@fourtwelve/report'
import { isCountName, type Unmet } from '@fourtwelve/scenario'
import {
  count,
  countOutOf,
  formatMark,
  formatVerdict,
  joinWords,
  textWidth,
  wrapText,
  type Section,
  type TextStyle,
} from '@fourtwelve/text'
import type { LiveRun } from '../../runners/live-run.ts'
import type { TableCheck } from './outcome.ts'
import { listThresholds } from './plan-rows.ts'

/** Returns the checks that decide the verdict. A certain miss comes before a doubt. */
function findWorst(checks: readonly Check[]): readonly Check[] {
  const missed = checks.filter(({ verdict }) => verdict === 'threshold-missed')
  return missed.length > 0 ? missed : checks
}

const createDoubt = (reason: string): Check => ({ verdict: 'inconclusive', reason })

export function checkRun({ scenario, evaluation, isDisturbed }: LiveRun, whyInvalid: string | undefined): Check {
  if (whyInvalid !== undefined) return createDoubt(whyInvalid)
  const disturbed = listThresholds(scenario).map((one, at) => {
    const { holds = true, value = 0 } = evaluation.thresholds[at] ?? {}
    // A missed count, or a percentile that falls on a failed job, fails the check even if the machine has stalled.
    return (holds || (!isCountName(one.metric.name) && Number.isFinite(value))) && isDisturbed(one)
  })
  const worst = findWorst(
    evaluation.thresholds.flatMap((result, at): readonly Check[] => {
      const { text, holds, unchecked } = result
      const why = disturbed[at] === true ? 'this machine delayed some jobs' : unchecked && UNCHECKED_REASONS[unchecked]
      if (why !== undefined) return [createDoubt(`${text} was not checked, because ${why}`)]
      return holds
        ? []
        : [{ verdict: 'threshold-missed', reason: `${text} (got ${formatCondition(scenario, result)})` }]
    }),
  )
  return { verdict: worst[0]?.verdict ?? 'pass', reason: worst.map(({ reason }) => reason).join('; ') }
}

/** `missing` lists the mitigations that the user has named, but that do not apply. */
export function checkRows(rows: readonly FileRow[], missing: readonly string[]): TableCheck {
  const [first] = rows
  const hasSizes = rows.some(({ standbys }) => standbys !== first?.standbys)
  // The rows of all clients in a run share one check.
  const runs = [...new Map(rows.map((row) => [row.check, row])).values()]
  const problems = [
    ...runs.flatMap(({ name, lagLabel, standbys, check }) =>
      check === undefined || check.verdict === 'pass'
        ? []
        : {
            ...check,
            reason: `${name} at ${lagLabel}${hasSizes ? ` with ${count(standbys, 'standby')}` : ''}: ${check.reason}`,
          },
    ),
    ...missing.map((name) => createDoubt(`${name} does not apply`)),
  ]
  const worst = findWorst(problems)
  const verdict = worst[0]?.verdict ?? 'pass'
  const total = runs.length + missing.length
  const finding = {
    pass: "met the file's thresholds",
    'threshold-missed': 'missed a threshold',
    inconclusive: 'could not be checked',
  }[verdict]
  return {
    verdict,
    reason: `${countOutOf(verdict === 'pass' ? total : worst.length, total, 'run')} ${finding}.`,
    problems,
  }
}

/** Names what a table has not tested. With `--strict`, a condition that never occurred leaves a pass undecided. */
export function addUnmet(check: TableCheck, unmet: readonly Unmet[], isStrict: boolean): TableCheck {
  if (unmet.length === 0) return check
  const isUndecided = isStrict && check.verdict === 'pass' && unmet.some(({ occurred }) => !occurred)
  const reason = `${check.reason} Not tested: ${joinUnmet(unmet)}.`
  return { ...check, verdict: isUndecided ? 'inconclusive' : check.verdict, reason }
}

export const formatCheck = ({ verdict, reason, problems }: TableCheck, style: TextStyle): Section => [
  ...problems.flatMap((problem) =>
    wrapText(problem.reason, textWidth(style, 2)).map(
      (line, at) => `${at === 0 ? formatMark(CHECK_STATUSES[problem.verdict], style) : ' '} ${line}`,
    ),
  ),
  ...formatVerdict(CHECK_STATUSES[verdict], reason, style),
]

export function warnOfUncheckedJobs(mitigation: string, { scenario, run, evaluation }: LiveReport): readonly string[] {
  const read: ReadCount = (name, client) => run.measurements.value({ name, client }, { kind: 'count' })
  const groups = listWrongJobs(scenario, read).filter(
    (group) => !isCountedBy(evaluation.thresholds, group, scenario, read),
  )
  const clients = joinWords([...new Set(groups.map(({ client }) => client))])
  return groups.length === 0
    ? []
    : [`With ${mitigation}, jobs of ${clients} failed or read a stale value, and no threshold checks that.`]
}
