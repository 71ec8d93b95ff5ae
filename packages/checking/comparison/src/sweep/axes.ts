/** The axes of a sweep: `lag=10ms..5s`, `standbys=1,3,5`, `rate=8/s,20/s`. */

import { explainUnknownUnit, formatDuration, micros, MICROS_PER_MS, parseTypedDuration } from '@fourtwelve/protocol'
import type { Range } from './curve.ts'

export type AxisName = 'lag' | 'standbys' | 'rate'

/** Values are in milliseconds, standbys, or jobs a second. */
export interface Axis {
  readonly name: AxisName
  readonly values: Range | readonly number[]
}

interface AxisSpec {
  readonly parse: (text: string) => number | null
  /** Formats a value for the flag that has the axis's name. */
  readonly format: (value: number) => string
  readonly example: string
  /** The values that a sweep adds inside a range are multiples of this. */
  readonly precision: number
}

const RATE_PERIODS: Readonly<Record<string, number>> = { s: 1, min: 60, h: 3600 }

/** On the command line, a rate without a unit means jobs a second. */
export const addRateUnit = (text: string): string => (/^-?\d+(?:\.\d+)?$/.test(text) ? `${text}/s` : text)

export const AXES: Readonly<Record<AxisName, AxisSpec>> = {
  lag: {
    parse(text) {
      const time = parseTypedDuration(text)
      return time === null || time < 0 ? null : time / MICROS_PER_MS
    },
    format: (value) => formatDuration(micros(Math.round(value * MICROS_PER_MS))),
    example: 'lag=10ms..5s',
    precision: 1,
  },
  standbys: {
    parse: (text) => (/^\d{1,2}$/.test(text) ? Number(text) : null),
    format: String,
    example: 'standbys=1,3,5',
    precision: 1,
  },
  rate: {
    parse(text) {
      const [, count = '', unit = ''] = /^(\d{1,6}(?:\.\d{1,6})?)\/(s|min|h)$/.exec(addRateUnit(text)) ?? []
      const rate = Number(count) / (RATE_PERIODS[unit] ?? 1)
      return rate > 0 ? rate : null
    },
    format: (value) => `${Number(value.toPrecision(6))}/s`,
    example: 'rate=8/s,20/s',
    precision: 0.01,
  },
}

const isAxisName = (text: string): text is AxisName => Object.hasOwn(AXES, text)

const RANGE = '..'
const VALUES_MAX = 100

/** Parses a range such as `name=a..b`, or a list such as `name=a,b,c`. */
export function parseAxis(text: string): Axis | { readonly error: string } {
  const [name = '', values = ''] = text.split('=', 2)
  if (!isAxisName(name))
    return {
      error: `Use one of ${Object.values(AXES)
        .map(({ example }) => example)
        .join(', ')}.`,
    }
  const { parse, example, precision } = AXES[name]
  const words = values.includes(RANGE) ? values.split(RANGE) : values.split(',')
  const parsed = words.flatMap((word) => parse(word.trim()) ?? [])
  if (words.length > VALUES_MAX)
    return {
      error: `It has ${words.length} values, but the limit is ${VALUES_MAX}. Use fewer, or a range such as lag=10ms..5s.`,
    }
  const unit = name === 'lag' ? explainUnknownUnit(values) : null
  if (unit !== null) return { error: `It has an ${unit}.` }
  if (parsed.length !== words.length) return { error: `Use ${name} as in ${example}.` }
  if (!values.includes(RANGE)) return { name, values: [...new Set(parsed)] }
  const [from, to] = parsed
  if (from === undefined || to === undefined || parsed.length !== 2 || from >= to)
    return { error: `Use a range from a smaller to a larger value, as in ${example}.` }
  // A number of standbys is an integer, so its range becomes a list.
  if (name === 'standbys') return { name, values: Array.from({ length: to - from + 1 }, (_, at) => from + at) }
  return { name, values: { from, to, precision } }
}

/** A point's value on each swept axis. */
export type Coordinates = Readonly<Partial<Record<AxisName, number>>>

/** Returns all combinations of the axes' values. Without axes, that is one empty combination. */
export const combinations = (
  axes: readonly (Axis & { readonly values: readonly number[] })[],
): readonly Coordinates[] =>
  axes.reduce<readonly Coordinates[]>(
    (all, { name, values }) => all.flatMap((one) => values.map((value) => ({ ...one, [name]: value }))),
    [{}],
  )
