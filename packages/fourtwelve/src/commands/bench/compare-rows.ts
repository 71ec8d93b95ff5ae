/** Compares the rows of `bench FILE` with a baseline. */

import type { Finding } from '@fourtwelve/checker'
import {
  compareWithBaseline,
  listBaselineFindings,
  type Baseline,
  type BaselineComparison,
  type Origin,
} from '@fourtwelve/verdict'
import { labelRun } from './check-rows.ts'
import type { MeasuredRow } from './measure-row.ts'

interface ComparedRow {
  readonly label: string
  readonly comparison: BaselineComparison
}

const listKeys = ({ name, client, lag, standbys }: MeasuredRow): readonly (string | number | null)[] => [
  name,
  client,
  lag,
  standbys,
]

export const compareRows = (baseline: Baseline, rows: readonly MeasuredRow[], origin: Origin): readonly ComparedRow[] =>
  rows.map((row) => {
    const keys = listKeys(row)
    const isVaried = (at: number): boolean => rows.some((other) => listKeys(other)[at] !== keys[at])
    return {
      label: `${labelRun(row, rows)}${row.client === null ? '' : ` for ${row.client}`}`,
      comparison: compareWithBaseline(
        baseline,
        { keys, origin, sample: row.sample, simulated_sample: row.simulated },
        isVaried,
      ),
    }
  })

/** Each finding begins with the name of its row. If no row was compared, equal reasons are left to be merged. */
export function listChangeFindings(rows: readonly ComparedRow[], hasCompared: boolean): readonly Finding[] {
  return rows.flatMap(({ label, comparison }) =>
    listBaselineFindings(comparison, hasCompared).map((one) =>
      hasCompared ? { ...one, text: `${label}: ${one.text}` } : one,
    ),
  )
}
