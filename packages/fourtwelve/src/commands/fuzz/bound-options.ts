/**
 * Defines the options `--lag`, `--faults` and `--outage` of `fuzz FILE`, which limit the random conditions that a
 * scenario is run under.
 */

import type { Bounds } from '@fourtwelve/fuzzer'
import {
  DEFAULT_RANGE,
  normalizeFaultName,
  parseTimeRange,
  PLANNED_FAULTS,
  type PlannedFaultName,
  type TimeRange,
} from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { InvalidArgumentError, Option } from 'commander'

export interface BoundFlags {
  readonly lag?: TimeRange
  readonly faults?: readonly PlannedFaultName[]
  readonly outage?: TimeRange
}

export const createBoundOptions = (): readonly Option[] => [
  new Option(
    '--lag <a..b>',
    `with a file: the range of every link's lag (default: ${DEFAULT_RANGE}, plus the file's higher lags)`,
  ).argParser(readRange),
  new Option(
    '--faults <names>',
    `with a file: the faults to inject, from ${PLANNED_FAULTS.join(', ')} (default: none)`,
  ).argParser(readFaults),
  new Option('--outage <a..b>', `with a file: how long each fault lasts (default: ${DEFAULT_RANGE})`).argParser(
    readRange,
  ),
]

/**
 * Returns the ranges and faults that the flags specify, with defaults for the missing ones. Throws UserError if the
 * range of `--outage` ends at zero, or if `--outage` is given without a fault that has a duration.
 */
export function readBounds({ lag, faults = [], outage }: BoundFlags): Bounds {
  if (outage !== undefined && faults.every((name) => name === 'step-down'))
    throw new UserError('--outage is for faults that last: add --faults crash, or remove it')
  if (outage?.max === 0) throw new UserError('--outage must end at 1ms or later, as in 0s..5s')
  return { lag: lag ?? readRange(DEFAULT_RANGE), faults, outage: outage ?? readRange(DEFAULT_RANGE) }
}

function readRange(text: string): TimeRange {
  const range = parseTimeRange(text)
  if (typeof range !== 'string') return range
  throw new InvalidArgumentError(
    `${range.startsWith('must') ? `It ${range}` : range.replace(/^./, (first) => first.toUpperCase())}.`,
  )
}

function readFaults(text: string, before: readonly PlannedFaultName[] = []): readonly PlannedFaultName[] {
  const names = [...before, ...text.split(',').map((name) => normalizeFaultName(name.trim()))]
  const unknown = names.find((name) => !PLANNED_FAULTS.some((known) => known === name))
  if (unknown === undefined) return PLANNED_FAULTS.filter((name) => names.includes(name))
  throw new InvalidArgumentError(`There is no fault "${unknown}". Use some of ${PLANNED_FAULTS.join(',')}.`)
}
