/** Marks the tables and figures that the machine has distorted, and says why they are not valid. */

import { OVERLOAD_WARNING, STALL_WARNING } from '../measuring/overload.ts'
import type { FirstReadRow, Forwarding, LoadRow } from './result.ts'

const TAIL_WARNING = 'A p99 is invalid, and counts may be off: the machine delayed some jobs.'

export const warnOfOverload = (rows: readonly FirstReadRow[]): readonly string[] =>
  rows.some((row) => row.isOverloaded) ? [OVERLOAD_WARNING] : []

export const warnOfStall = (rows: readonly LoadRow[]): readonly string[] =>
  rows.some((row) => row.hasStalled) ? [STALL_WARNING] : []

export const warnOfTail = (rows: readonly FirstReadRow[]): readonly string[] =>
  rows.some((row) => row.isP99Disturbed) && warnOfOverload(rows).length === 0 ? [TAIL_WARNING] : []

/** Returns why the measured figures are not valid, or undefined if at least the medians are. */
export const explainInvalid = ({ firstRead, oneRequest = [], tokenTypes = [] }: Forwarding): string | undefined =>
  [...warnOfOverload(firstRead?.rows ?? []), ...warnOfStall([...oneRequest, ...tokenTypes])][0]

export const markHeading = (heading: string, whyInvalid: readonly string[]): string =>
  whyInvalid.length === 0 ? heading : `NOT VALID: ${heading}`

export const formatP99 = (row: FirstReadRow, format: (ms: number | null) => string): string =>
  row.isP99Disturbed && row.p99Ms !== null ? 'invalid' : format(row.p99Ms)
