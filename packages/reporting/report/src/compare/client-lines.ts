/** The results of well-known clients, with their defaults and with the setting that helps them. */

import {
  clientResults,
  failedShare,
  oldValueShare,
  type ClientResult,
  type JobTotals,
  outdatedShare,
} from '@fourtwelve/comparison'
import { formatShare, type TextStyle } from '@fourtwelve/text'
import { textTable, type Column } from '@fourtwelve/text/table'
import type { ComparisonReport } from './comparison-report.ts'

const SHARES: readonly Column[] = [
  { title: 'failed', align: 'right' },
  { title: 'stale', align: 'right' },
]

/** The first two shares are for the client's defaults, and the last two for the setting in "what helps". */
export const CLIENT_COLUMNS: readonly Column[] = [
  { title: 'client', align: 'left' },
  ...SHARES,
  { title: 'what helps', align: 'left' },
  ...SHARES.map((column, at) => ({ ...column, importance: SHARES.length - at })),
]

/**
 * Returns a row for each well-known client. There are none if the user's own programs are known, if a result is
 * unconfirmed, or if the comparison lacks these clients' mitigations.
 */
export function clientCells({ results, scenario }: ComparisonReport): readonly (readonly string[])[] {
  const areKnown = scenario.clients.every(({ program }) => program !== undefined)
  if (areKnown || results.some(({ isUnconfirmed }) => isUnconfirmed === true)) return []
  return clientResults(results, scenario).map((result) => [
    result.client,
    ...shares(result.asItComes),
    ...helpCells(result),
  ])
}

const shares = (totals: JobTotals): readonly string[] =>
  [failedShare(totals), outdatedShare(totals)].map((share) => (share === 0 ? `0/${totals.jobs}` : formatShare(share)))

function helpCells({ program, setting, withSetting, safeWith }: ClientResult): readonly string[] {
  if (safeWith === 'setting' && setting !== null && withSetting !== null) return [setting, ...shares(withSetting)]
  return [safeWith === 'defaults' ? 'not needed' : `see --client ${program}`, '', '']
}

export function clientLines(report: ComparisonReport, style: TextStyle): readonly string[] {
  const rows = clientCells(report)
  return rows.length === 0
    ? []
    : textTable(
        CLIENT_COLUMNS,
        rows.map((cells) => ({ cells: cells.map((text) => ({ text })) })),
        { style },
      )
}

export const clientRows = ({ results, scenario }: ComparisonReport): readonly ClientRow[] =>
  clientResults(results, scenario).map((result) => ({
    client: result.client,
    program: result.program,
    safe_with: result.safeWith,
    failed_share: failedShare(result.asItComes),
    old_value_share: oldValueShare(result.asItComes),
    setting: result.setting,
    failed_share_with_setting: result.withSetting === null ? null : failedShare(result.withSetting),
    old_value_share_with_setting: result.withSetting === null ? null : oldValueShare(result.withSetting),
  }))

export interface ClientRow {
  readonly client: string
  /** The client's name for `--client`. */
  readonly program: ClientResult['program']
  readonly safe_with: ClientResult['safeWith']
  readonly failed_share: number
  readonly old_value_share: number
  /** The setting that could help this client, or null if it has none. */
  readonly setting: string | null
  readonly failed_share_with_setting: number | null
  readonly old_value_share_with_setting: number | null
}
