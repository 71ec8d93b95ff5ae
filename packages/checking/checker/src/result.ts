/**
 * Defines the result of every command that gives a verdict. Text, JSON, JUnit, Markdown, pages and the exit code only
 * render it.
 */

/** The verdicts other than `pass`, from the one that outranks all others to the one that outranks none. */
const WORST_FIRST = ['fail', 'threshold-missed', 'inconclusive'] as const

/** Users read `fail` and `threshold-missed` as FAIL, and `inconclusive` as UNKNOWN. */
export type Verdict = 'pass' | (typeof WORST_FIRST)[number]

export interface Finding {
  /** The code names the kind of finding for programs, as in `step-failed`. */
  readonly code: string
  /**
   * The severity is the verdict that the finding causes, unless a worse one outranks it. A `warning` counts only with
   * `--strict`, and a `note` never counts.
   */
  readonly severity: Exclude<Verdict, 'pass'> | 'warning' | 'note'
  /** The text consists of whole sentences. If the finding is `inconclusive`, it names the change that would decide. */
  readonly text: string
}

export interface Result {
  readonly verdict: Verdict
  /** The findings are ordered by severity, beginning with the worst. */
  readonly findings: readonly Finding[]
}

const SEVERITIES: readonly Finding['severity'][] = [...WORST_FIRST, 'warning', 'note']

const STRICT: Finding = { code: 'strict', severity: 'inconclusive', text: 'With --strict, a warning prevents a pass.' }

export function decideResult(found: readonly Finding[], isStrict: boolean = false): Result {
  const findings = SEVERITIES.flatMap((severity) => found.filter((finding) => finding.severity === severity))
  const worst = findings[0]?.severity ?? 'note'
  if (worst === 'warning' && isStrict) return { verdict: 'inconclusive', findings: [STRICT, ...findings] }
  return { verdict: worst === 'warning' || worst === 'note' ? 'pass' : worst, findings }
}

/** Makes a finding of each text. A null stands for nothing found. */
export const listFindings = (
  code: string,
  severity: Finding['severity'],
  texts: readonly string[] | string | null,
): readonly Finding[] => [texts ?? []].flat().map((text) => ({ code, severity, text }))
