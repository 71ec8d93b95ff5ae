/** Labels the findings of `bench` with the run that they are about, such as `go at 100ms`. */

import { describeOver, type FileRow } from '@fourtwelve/benchmark'
import type { Finding } from '@fourtwelve/checker'
import { count } from '@fourtwelve/text'
import type { Compared } from '@fourtwelve/verdict'

/** Returns a name such as `go at 100ms` for the run that produced a row. No other run in `rows` has that name. */
export const labelRun = ({ name, title = name, lagLabel, standbys, over }: FileRow, rows: readonly FileRow[]): string =>
  `${title} at ${lagLabel}${rows.some((row) => row.standbys !== standbys) ? ` with ${count(standbys, 'standby')}` : ''}${describeOver({ over })}`

/** Lists the findings of all checked rows. Each begins with the name of its row, unless it is only a note. */
export const listRowFindings = (rows: readonly FileRow[]): readonly Finding[] =>
  listRuns(rows).flatMap((row) =>
    (row.check?.findings ?? []).map((one) =>
      one.severity === 'note' ? one : { ...one, text: `${labelRun(row, rows)}: ${one.text}` },
    ),
  )

/**
 * Returns one row for each run. With `--by-client`, a run has a row for each client, and those rows share one `check`.
 */
export const listRuns = (rows: readonly FileRow[]): readonly FileRow[] => [
  ...new Map(rows.map((row) => [row.check, row])).values(),
]

/**
 * Lists the findings of the comparisons with a baseline. Each begins with the name of its run, unless it is about the
 * whole file, or several runs were compared and all have it.
 */
export const listChangeFindings = (runs: readonly (Compared & { readonly label: string })[]): readonly Finding[] =>
  runs.flatMap(({ label, findings }) =>
    findings.map((one) => {
      const isCommon = runs.every((run) => run.findings.some(({ text }) => text === one.text))
      const isOfFile = one.code === 'scenario-changed' || (isCommon && (runs.length > 1 || one.code === 'not-compared'))
      return isOfFile ? one : { ...one, text: `${label}: ${one.text}` }
    }),
  )
