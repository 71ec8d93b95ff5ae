/** Prepares a grade for the forms that go into tickets and CI (docs/grade-reference.md#secrets-in-reports). */

import type { GradeReport } from '@fourtwelve/report'
import type { ServeConfig } from '@fourtwelve/scenario'
import { tryJson } from '@fourtwelve/text'
import { createMask, listSecrets } from './mask-secrets.ts'
import { joinWords, listRepeatWords, type GradeFlags } from './plan.ts'

/** In a difference, only values stand in double quotes. */
const QUOTED = /"(?:\\.|[^"\\])*"/g
const VALUE = new RegExp(String.raw`${QUOTED.source}|(?<= is | instead of )-?\d+(?:\.\d+)?`, 'g')
/** A shorter value is hidden only if the name of its field is that of a secret. */
const SECRET_LENGTH_MIN = 6

/** Any value that a program stores in Vault may be a secret. An empty one stays, because it explains the failure. */
function maskValues(text: string): string {
  const field = /, (.*?) is /.exec(text)?.[1] ?? ''
  const isSecretField = listSecrets({ [field]: 'value' }).length > 0
  return text.replaceAll(VALUE, (literal) => {
    const { length } = literal.replaceAll(/^"|"$/g, '')
    return length >= (isSecretField ? 1 : SECRET_LENGTH_MIN) ? 'REDACTED' : literal
  })
}

function unquote(literal: string): string {
  const value = tryJson(literal)
  return typeof value === 'string' ? value : literal
}

/** A difference cuts a long value, so the whole value is taken from the outputs, up to the end of its word. */
function listWholeValues(shown: string, outputs: readonly string[]): readonly string[] {
  if (!shown.endsWith('…')) return [shown]
  const start = shown.slice(0, -1)
  const rests = outputs.flatMap((output) => output.split(start).slice(1))
  return [start, ...rests.map((rest) => start + (/^\S*/.exec(rest)?.[0] ?? ''))]
}

interface SecretSources {
  readonly given: ServeConfig['given']
  /** The variables that the setup has written to `$FOURTWELVE_ENV`. */
  readonly variables: Readonly<Record<string, string>>
  readonly env: Readonly<Record<string, string | undefined>>
}

/**
 * Returns the report with its secrets masked. The terminal and the JSON get the unmasked report instead, because their
 * commands must run as they are.
 */
export function maskReport(
  report: GradeReport,
  words: readonly string[],
  flags: GradeFlags,
  { given, variables, env }: SecretSources,
): GradeReport {
  const command = listRepeatWords(words, flags, 'baseline')
  // The shell's variable PWD is a directory, although its name looks like that of a password.
  const named = [given, variables, { ...env, PWD: undefined }]
  const { maskWords, maskText } = createMask(command, named)
  // Any value of the setup or of a stored secret may be secret. Such a value may also be the name of a mount, so it is
  // masked only in the command's output.
  const unnamed = listSecrets([variables, given.secrets.map(({ fields }) => fields)], () => true).map((secret) => ({
    secret,
  }))
  const shown = report.trials.flatMap(({ differences }) => differences.flatMap(({ text }) => text.match(QUOTED) ?? []))
  const outputs = report.trials.map(({ output }) => output)
  const stored = shown.flatMap((literal) => listWholeValues(unquote(literal), outputs)).map((secret) => ({ secret }))
  const outputMask = createMask(command, [named, unnamed, stored])
  return {
    ...report,
    command: joinWords(maskWords(words)),
    warnings: report.warnings.map(maskText),
    trials: report.trials.map((trial) => ({
      ...trial,
      reason: maskText(trial.reason),
      untested: trial.untested === null ? null : maskText(trial.untested),
      differences: trial.differences.map(({ text, ignore }) => ({
        text: maskText(maskValues(text)),
        ignore: ignore === null ? null : maskText(ignore),
      })),
      positions: trial.positions.map((one) => ({ ...one, path: maskText(one.path), reason: maskText(one.reason) })),
      requests: trial.requests.map((one) => ({ ...one, path: maskText(one.path), error: maskText(one.error) })),
      // The page embeds the whole report, so it must not get an output that it does not show.
      output: trial.result === 'fail' ? outputMask.maskText(trial.output) : '',
      repeat: joinWords(maskWords(listRepeatWords(words, flags, trial.name))),
    })),
  }
}
