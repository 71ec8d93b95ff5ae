/** Formats a sweep as CSV, with a line for each mitigation at each point. */

import { FIGURE_COLUMNS } from '../compare/comparison-json.ts'
import { formatCsv } from '../escape.ts'
import { AXIS_KEYS, type SweepJson } from './sweep-json.ts'

/** These fields are empty in a row from a release that did not compute them. */
const OPTIONAL_COLUMNS = [
  'missed_hand_over',
  'missed_hand_over_share',
  'active_busy',
  'standby_busy',
  'max_jobs_per_second',
] as const

export function sweepCsv({ points }: SweepJson): string {
  const axes = Object.values(AXIS_KEYS)
  return formatCsv([
    [...axes, ...Object.keys(FIGURE_COLUMNS), ...OPTIONAL_COLUMNS, 'kept_lags'],
    ...points.flatMap((point) =>
      point.rows.map((row) => [
        ...axes.map((key) => point[key]),
        ...Object.values(FIGURE_COLUMNS).map((read) => read(row)),
        ...OPTIONAL_COLUMNS.map((key) => row[key] ?? null),
        point.kept_lags?.join('; ') ?? null,
      ]),
    ),
  ])
}
