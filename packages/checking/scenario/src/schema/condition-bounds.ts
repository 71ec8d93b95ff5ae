/**
 * The fault names and time ranges that limit randomly generated conditions. `anyConditions` and `fuzz FILE` share them.
 */

import { MAX_LAG } from '@fourtwelve/runtime-contract'
import {
  explainUnknownUnit,
  formatDuration,
  MICROS_PER_MS,
  parseTypedDuration,
  type Micros,
} from '@fourtwelve/protocol'
import { explainRange, RANGE } from './lag-range.ts'

export const PLANNED_FAULTS = ['step-down', 'crash', 'pause', 'partition'] as const
export type PlannedFaultName = (typeof PLANNED_FAULTS)[number]

/** Replaces `kill`, as scenario files call that fault, with `crash`. Returns any other name unchanged. */
export const normalizeFaultName = <Name extends string>(name: Name | 'kill'): Name | 'crash' =>
  name === 'kill' ? 'crash' : name

export const DEFAULT_RANGE = '0s..5s'

/** A range of durations. Both ends are given in microseconds, but are whole milliseconds. */
export interface TimeRange {
  readonly min: Micros
  readonly max: Micros
}

/** Parses a range such as `0s..5s`. If the text is invalid, returns a message that says what is wrong instead. */
export function parseTimeRange(text: unknown): TimeRange | string {
  const usual = `must be a range, such as '${DEFAULT_RANGE}'`
  if (typeof text !== 'string') return usual
  const problem = explainRange(text)
  if (problem !== null) return problem
  const [min = null, max = null] = text.split(RANGE).map(parseTypedDuration)
  if (min === null || min < 0) return explainUnknownUnit(text) ?? usual
  if (max === null) return `must be a range: write '0s..${text}' for up to ${text}`
  if (max > MAX_LAG) return `must end at ${formatDuration(MAX_LAG)} at most`
  if (min % MICROS_PER_MS !== 0 || max % MICROS_PER_MS !== 0) return 'both ends must be whole milliseconds'
  return { min, max }
}
