/**
 * Masks secrets in the output and the reports of `grade`, which users attach to tickets or publish in CI
 * (docs/guides/grade.md#secrets-in-reports).
 */

import type { GradeReport } from '@fourtwelve/report'
import { tryJson } from '@fourtwelve/text'
import { REDACTED } from '../../masking/placeholder.ts'
import { listSecrets } from '../../user-command/guess-secrets.ts'
import { maskProgram, type SecretSources } from '../../user-command/mask-program.ts'
import { writeRepeatCommand, type GradeFlags } from './plan.ts'

/**
 * Matches a double-quoted string. In the text that describes a difference in stored data, only the values are quoted.
 */
const QUOTED = /"(?:\\.|[^"\\])*"/g
const VALUE = new RegExp(String.raw`${QUOTED.source}|(?<= is | instead of )-?\d+(?:\.\d+)?`, 'g')
/**
 * The length, in characters, from which a stored value is always masked in the description of a difference. A shorter
 * value is masked only if its field has a name such as `password`.
 */
const SECRET_LENGTH_MIN = 6

/**
 * Masks the values in the description of a difference in stored data, because anything that a program stores in Vault
 * may be a secret. A value shorter than `SECRET_LENGTH_MIN` stays visible, unless its field has a name such as
 * `password`. An empty value always stays visible, because it explains the failure.
 */
function maskValues(text: string): string {
  const field = /, (.*?) is /.exec(text)?.[1] ?? ''
  const isSecretField = listSecrets({ [field]: 'value' }).length > 0
  return text.replaceAll(VALUE, (literal) => {
    const { length } = literal.replaceAll(/^"|"$/g, '')
    return length >= (isSecretField ? 1 : SECRET_LENGTH_MIN) ? REDACTED : literal
  })
}

function unquote(literal: string): string {
  const value = tryJson(literal)
  return typeof value === 'string' ? value : literal
}

/**
 * Returns the strings to mask for a value that the report shows. If the value was truncated with `…`, this function
 * finds its beginning in the program's outputs, and extends each match to the next whitespace.
 */
function listWholeValues(shown: string, outputs: readonly string[]): readonly string[] {
  if (!shown.endsWith('…')) return [shown]
  const start = shown.slice(0, -1)
  const rests = outputs.flatMap((output) => output.split(start).slice(1))
  return [start, ...rests.map((rest) => start + (/^\S*/.exec(rest)?.[0] ?? ''))]
}

export function maskReport(
  report: GradeReport,
  words: readonly string[],
  flags: GradeFlags,
  sources: SecretSources,
): GradeReport {
  const shown = report.trials.flatMap(({ differences }) => differences.flatMap(({ text }) => text.match(QUOTED) ?? []))
  const outputs = report.trials.map(({ output }) => output)
  const stored = shown.flatMap((literal) => listWholeValues(unquote(literal), outputs))
  const mask = maskProgram(words, flags, sources, stored)
  const maskText = mask.text
  // The outputs are masked first, so that the mask knows their secrets when it gets a single line of one of them.
  const maskedOutputs = outputs.map(mask.output)
  return {
    ...report,
    findings: report.findings.map((finding) => ({ ...finding, text: maskText(finding.text) })),
    command: mask.program,
    warnings: report.warnings.map(maskText),
    trials: report.trials.map((trial, at) => ({
      ...trial,
      reason: maskText(trial.reason),
      untested: trial.untested === null ? null : maskText(trial.untested),
      differences: trial.differences.map(({ text, ignore }) => ({
        text: maskText(maskValues(text)),
        ignore: ignore === null ? null : maskText(ignore),
      })),
      positions: trial.positions.map((one) => ({ ...one, path: maskText(one.path), reason: maskText(one.reason) })),
      requests: trial.requests.map((one) => ({ ...one, path: maskText(one.path), error: maskText(one.error) })),
      output: maskedOutputs[at] ?? '',
      // A word that was cut off may be the beginning of a secret, which the mask would not recognize.
      error_line: trial.error_line === null ? null : mask.output(trial.error_line.replace(/\S*…$/, '…')),
      repeat: writeRepeatCommand(mask.program, mask.flags, trial.repeated_trials),
    })),
  }
}

/** Drops the output of the trials that did not fail. A program that works may print secrets that no mask knows. */
export const dropUnshownOutput = (report: GradeReport): GradeReport => ({
  ...report,
  trials: report.trials.map((trial) => (trial.result === 'fail' ? trial : { ...trial, output: '' })),
})
