/** Names the run behind each row, and says which run a finding is about. */

import { describeOver, type FileRow } from '@fourtwelve/benchmark'
import type { Finding } from '@fourtwelve/checker'
import { count } from '@fourtwelve/text'
import type { Compared } from '@fourtwelve/verdict'

/** Returns a name for the run behind a row, which differs from those of the other runs in `rows`. */
export const labelRun = ({ name, lagLabel, standbys, over }: FileRow, rows: readonly FileRow[]): string =>
  `${name} at ${lagLabel}${rows.some((row) => row.standbys !== standbys) ? ` with ${count(standbys, 'standby')}` : ''}${describeOver({ over })}`

/** Lists the findings of all checked rows. Each begins with the name of its row, unless it is only a note. */
export const listRowFindings = (rows: readonly FileRow[]): readonly Finding[] =>
  listRuns(rows).flatMap((row) =>
    (row.check?.findings ?? []).map((one) =>
      one.severity === 'note' ? one : { ...one, text: `${labelRun(row, rows)}: ${one.text}` },
    ),
  )

/** The rows of all clients in a run share one check. */
export const listRuns = (rows: readonly FileRow[]): readonly FileRow[] => [
  ...new Map(rows.map((row) => [row.check, row])).values(),
]

/** Each finding begins with the name of its run, unless all of several runs have it or it is about the file. */
export const listChangeFindings = (runs: readonly (Compared & { readonly label: string })[]): readonly Finding[] =>
  runs.flatMap(({ label, findings }) =>
    findings.map((one) => {
      const isCommon = runs.every((run) => run.findings.some(({ text }) => text === one.text))
      const isOfFile = one.code === 'scenario-changed' || (isCommon && (runs.length > 1 || one.code === 'not-compared'))
      return isOfFile ? one : { ...one, text: `${label}: ${one.text}` }
    }),
  )
