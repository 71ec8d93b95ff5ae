/** Renders the result of a command for the terminal. */

import type { Finding, Result, Verdict } from '@fourtwelve/checker'
import { formatVerdict, type Screen, type Status, type TextStyle } from '@fourtwelve/text'

export const STATUSES: Readonly<Record<Verdict, Status>> = {
  pass: 'pass',
  fail: 'fail',
  'threshold-missed': 'fail',
  inconclusive: 'unknown',
}

const isReason = ({ severity }: Finding, verdict: Verdict): boolean =>
  severity !== 'warning' && severity !== 'note' && STATUSES[severity] === STATUSES[verdict]

const listReasons = ({ verdict, findings }: Result): readonly string[] =>
  findings.flatMap((finding) => (isReason(finding, verdict) ? [finding.text] : []))

/** Returns the sentences of the findings that have caused the verdict. The text is empty for a pass. */
export const explainVerdict = (result: Result): string => listReasons(result).join(' ')

/** Returns the findings that the verdict does not name. What is unknown beside a failure is shown as a warning. */
export function listRemarks({ verdict, findings }: Result): { warnings: string[]; notes: string[] } {
  const others = findings.filter((finding) => !isReason(finding, verdict))
  return {
    warnings: others.flatMap(({ severity, text }) => (severity === 'note' ? [] : [text])),
    notes: others.flatMap(({ severity, text }) => (severity === 'note' ? [text] : [])),
  }
}

/** Returns the parts of a screen that show all findings. `passed` says what was checked, and follows the word PASS. */
export const formatResult = (
  result: Result,
  passed: string,
  style: TextStyle,
): Required<Pick<Screen, 'warnings' | 'notes' | 'verdict'>> => ({
  ...listRemarks(result),
  verdict: formatVerdict(STATUSES[result.verdict], result.verdict === 'pass' ? [passed] : listReasons(result), style),
})
