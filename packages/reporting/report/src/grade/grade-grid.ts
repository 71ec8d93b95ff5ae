/**
 * Builds the results grid of `grade`, with a row for each request of the client and a column for each trial that can
 * inject its fault into a request.
 */

import type { GradeReport, TrialName, TrialResult } from './grade-report.ts'
import { nameRequest } from './grade-sentences.ts'

export interface GradeGrid {
  readonly trials: readonly TrialName[]
  /**
   * One row for each request, with its result in each trial. A result is null if that trial does not list the request.
   */
  readonly rows: readonly { readonly request: string; readonly results: readonly (TrialResult | null)[] }[]
  readonly legend: string
}

export const GRID_MARKS: Readonly<Record<TrialResult, string>> = { pass: 'ok', fail: 'FAIL', 'not-exercised': '?' }

/**
 * The maximum number of rows for which the grid still lists untested requests. A larger grid shows only the requests
 * that passed or failed a trial.
 */
const UNTESTED_ROWS_MAX = 20

/** Returns the grid of results by request and trial, or null if no request has passed or failed under a fault. */
export function buildGradeGrid({ trials }: GradeReport): GradeGrid | null {
  const columns = trials.filter(({ name, positions }) => name !== 'baseline' && positions.length > 0)
  const tested = columns.flatMap(({ positions }) => positions.filter(({ result }) => result !== 'not-exercised'))
  const all = columns.flatMap(({ positions }) => positions)
  const index = (list: typeof all): Map<number, (typeof all)[number]> =>
    new Map(list.map((each) => [each.position, each]))
  const shown = index(all).size <= UNTESTED_ROWS_MAX ? index(all) : index(tested)
  if (tested.length === 0) return null
  const rows = [...shown.values()]
    .toSorted((a, b) => a.position - b.position)
    .map(({ position, method, path, occurrence }) => ({
      request: nameRequest(`${method} ${path}`, occurrence),
      results: columns.map(({ positions }) => positions.find((each) => each.position === position)?.result ?? null),
    }))
  const hasOpen = rows.some(({ results }) => results.includes('not-exercised'))
  const legend = `${hasOpen ? '?: not tested. ' : ''}Empty: the fault cannot hit this request.`
  return { trials: columns.map(({ name }) => name), rows, legend }
}
