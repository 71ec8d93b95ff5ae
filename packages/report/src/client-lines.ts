/** What a comparison means for the programs that people run: as they come, and with the setting that helps them. */

import {
  clientResults,
  failedShare,
  isHelped,
  oldValueShare,
  type ClientResult,
  type JobTotals,
  type MitigationResult,
} from '@fourtwelve/comparison'
import { percent } from './comparison-rows.ts'
import type { TextStyle } from './text.ts'
import { textTable, type Column } from './text-table.ts'

const SHARES: readonly Column[] = [
  { title: 'failed', align: 'right' },
  { title: 'old', align: 'right' },
]

/** The shares are those of the client as it comes, and those with the setting before them. */
export const CLIENT_COLUMNS: readonly Column[] = [
  { title: 'your client', align: 'left' },
  ...SHARES,
  { title: 'what helps', align: 'left' },
  ...SHARES.map((column, at) => ({ ...column, importance: SHARES.length - at })),
]

/** No rows if the comparison lacks the mitigations of these clients. */
export const clientCells = (results: readonly MitigationResult[]): readonly (readonly string[])[] =>
  clientResults(results).map((result) => [result.client, ...shares(result.asItComes), ...helpCells(result)])

const shares = (totals: JobTotals): readonly string[] => [percent(failedShare(totals)), percent(oldValueShare(totals))]

function helpCells(result: ClientResult): readonly string[] {
  const { asItComes, setting, withSetting } = result
  if (asItComes.failed + asItComes.oldValue === 0) return ['nothing to do', '', '']
  if (setting !== null && withSetting !== null && isHelped(result)) return [setting, ...shares(withSetting)]
  // Only a job that writes can miss its own write.
  if (asItComes.failed === 0) return ['nothing to do if it only reads', '', '']
  return ['change servers or login role', '', '']
}

export function clientLines(results: readonly MitigationResult[], style: TextStyle): readonly string[] {
  const rows = clientCells(results)
  return rows.length === 0
    ? []
    : textTable(
        CLIENT_COLUMNS,
        rows.map((cells) => ({ cells: cells.map((text) => ({ text })) })),
        { style },
      )
}

/** For JSON. */
export const clientRows = (results: readonly MitigationResult[]): readonly ClientRow[] =>
  clientResults(results).map((result) => ({
    client: result.client,
    failed_share: failedShare(result.asItComes),
    old_value_share: oldValueShare(result.asItComes),
    setting: result.setting,
    failed_share_with_setting: result.withSetting === null ? null : failedShare(result.withSetting),
    old_value_share_with_setting: result.withSetting === null ? null : oldValueShare(result.withSetting),
  }))

export interface ClientRow {
  readonly client: string
  readonly failed_share: number
  readonly old_value_share: number
  /** Null: it has none that could help. */
  readonly setting: string | null
  readonly failed_share_with_setting: number | null
  readonly old_value_share_with_setting: number | null
}
