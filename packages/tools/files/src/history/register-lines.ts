/**
 * Writes the operations on registers as NDJSON, for linearizability checkers (format:
 * docs/reference/histories.md#export-format). Each run has a `run` line, its operations, and an `end` line with their
 * number, so that a truncated file is detected.
 */

import { RegisterHistory, type RegisterSummary } from '@fourtwelve/checker'
import type { HistoryRecord, RunRecord } from '@fourtwelve/protocol'

const FORMAT = 'fourtwelve-registers'
const VERSION = 1

export interface RegisterRun extends RegisterSummary {
  readonly scenario: string
  readonly seed: number
}

/** Writes all runs of a history, and yields each when it is complete. The first record must have kind `run`. */
export function* registerLines(records: Iterable<HistoryRecord>, write: (line: string) => void): Iterable<RegisterRun> {
  const writeLine = (value: object): void => write(`${JSON.stringify(value)}\n`)
  let run: { readonly record: RunRecord; readonly registers: RegisterHistory } | null = null
  const end = ({ record, registers }: NonNullable<typeof run>): RegisterRun => {
    const summary = registers.end()
    writeLine({ kind: 'end', ...summary })
    return { scenario: record.scenario, seed: record.seed, ...summary }
  }
  for (const record of records) {
    if (record.kind === 'run') {
      if (run !== null) yield end(run)
      writeLine(firstLine(record))
      run = { record, registers: new RegisterHistory(writeLine) }
    }
    run?.registers.observe(record)
  }
  if (run !== null) yield end(run)
}

const firstLine = ({ scenario, seed, runtime, cluster }: RunRecord): object => ({
  kind: 'run',
  format: FORMAT,
  version: VERSION,
  scenario,
  seed,
  runtime,
  cluster,
})
