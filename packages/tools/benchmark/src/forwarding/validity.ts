/** Marks the tables and figures that the machine has distorted, and says why they are not valid. */

import { OVERLOAD_WARNING, STALL_WARNING } from '../measuring/overload.ts'
import { FAILOVER_WARNING } from './failovers.ts'
import type { Forwarding, LiveFigures, LoadRow } from './result.ts'

type Marked = Partial<LiveFigures & LoadRow> & { readonly isP95Disturbed?: boolean }

/** Returns why a table is not valid, or nothing. A failover is named first, because it also delays requests. */
export function warnOfInvalid(rows: readonly Marked[]): readonly string[] {
  if (rows.some((row) => row.hasFailedOver)) return [FAILOVER_WARNING]
  if (rows.some((row) => row.isOverloaded)) return [OVERLOAD_WARNING]
  return rows.some((row) => row.hasStalled) ? [STALL_WARNING] : []
}

/** A p99 that falls on a failed job is `never`, however busy the machine was. */
const hasInvalidP99 = (row: Marked): boolean => row.isP99Disturbed === true && row.p99Ms !== null

/** A p95 can be invalid beside a valid p99, if the machine has delayed some jobs but not the slowest one. */
export function warnOfTail(rows: readonly Marked[]): readonly string[] {
  const invalid = [
    ...(rows.some((row) => row.isP95Disturbed) ? ['p95'] : []),
    ...(rows.some(hasInvalidP99) ? ['p99'] : []),
  ]
  if (invalid.length === 0 || warnOfInvalid(rows).length > 0) return []
  return [`A ${invalid.join(' or ')} is invalid, and counts may be off: the machine delayed some jobs.`]
}

/** Returns why the measured figures are not valid, or undefined if at least the medians are. */
export const explainInvalid = ({ firstRead, oneRequest = [], tokenTypes = [] }: Forwarding): string | undefined =>
  warnOfInvalid([...(firstRead?.rows ?? []), ...oneRequest, ...tokenTypes])[0]

export const markHeading = (heading: string, whyInvalid: readonly string[]): string =>
  whyInvalid.length === 0 ? heading : `NOT VALID: ${heading}`

export const formatP99 = (row: LiveFigures, format: (ms: number | null) => string): string =>
  hasInvalidP99(row) ? 'invalid' : format(row.p99Ms)
