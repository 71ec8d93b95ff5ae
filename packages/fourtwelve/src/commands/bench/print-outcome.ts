/** Prints the rows of `bench` as text, JSON or CSV. */

import { formatRowsAsCsv } from '@fourtwelve/benchmark'
import { formatHint, formatScreen, formatVerdict, joinSections } from '@fourtwelve/text'
import type { Io } from '../../terminal/io.ts'
import { textStyle } from '../../terminal/output.ts'
import { formatCheck } from './check-rows.ts'
import type { BenchFlags, Outcome } from './outcome.ts'

export interface BenchCall {
  readonly file: string | undefined
  readonly flags: BenchFlags
  /** These warnings about flags without effect have already been printed. */
  readonly unused: readonly string[]
}

const INCOMPLETE = 'The table is incomplete, because bench ended early.'

export function printOutcome(
  outcome: Outcome,
  { file, flags, unused }: BenchCall,
  io: Io,
  { isComplete }: { readonly isComplete: boolean },
): void {
  const { screen, rows, whyInvalid, notApplicable, command, mainHints = [] } = outcome
  const doubts = [whyInvalid ?? [], isComplete ? [] : INCOMPLETE].flat()
  if ((flags.json ?? flags.csv) !== true) {
    const style = textStyle(io.stdout, io.env)
    const shown = isComplete
      ? screen
      : { ...screen, hints: [], verdict: formatVerdict('unknown', doubts.join(' '), style) }
    return io.stdout.write(formatScreen(shown, style))
  }
  const check = isComplete ? outcome.check : undefined
  const warnings = [...(screen.warnings ?? []), ...doubts]
  const json = {
    workload: file ?? null,
    valid: whyInvalid === undefined,
    rows,
    not_applicable: Object.keys(notApplicable),
    not_applicable_reasons: notApplicable,
    unmet_conditions: outcome.unmet ?? [],
    warnings: [...unused, ...warnings],
    command,
    complete: isComplete,
    ...(flags.check && { verdict: check?.verdict ?? 'inconclusive' }),
  }
  io.stdout.write(flags.json === true ? `${JSON.stringify(json)}\n` : formatRowsAsCsv(rows))
  const style = textStyle(io.stderr, io.env)
  const notes = [
    ...warnings.map((warning) => `warning: ${warning}`),
    ...mainHints.map((hint) => formatHint(hint, style)),
  ]
  io.stderr.write(joinSections([notes, check === undefined ? [] : formatCheck(check, style)]))
}
