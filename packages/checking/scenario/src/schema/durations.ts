/**
 * Durations and rates in scenario files: `250ms`, `1m30s`, `200/s`.
 * A number without a unit is an error, except 0.
 */

import { explainUnknownUnit, micros, MICROS_PER_SECOND, parseTypedDuration, type Micros } from '@fourtwelve/protocol'
import { z } from 'zod'
import { union, type UnionError } from './union.ts'
import { addIssue } from './strict-object.ts'

/** The pattern that editors get from the JSON Schema: Go's notation for durations, plus days, without a minus sign. */
const DURATION_PATTERN = '^\\+?(0|((\\d+(\\.\\d*)?|\\.\\d+)(ns|us|µs|ms|s|m|h|d))+)$'

const durationText: z.ZodType<Micros> = z
  .string()
  .meta({ pattern: DURATION_PATTERN })
  .transform((text, context) => {
    const time = parseTypedDuration(text)
    if (time === null) return addIssue(context, text, explainDuration(text))
    if (time < 0) return addIssue(context, text, `must not be negative: ${text}`)
    return time
  })

/** A comma after a unit separates two durations, whereas a comma after a digit may be part of a number. */
export const LIST_COMMA: RegExp = /\d\p{L}+\s*,\s*[\d.]/u

/** Says how to correct a text that is not a duration. A comma is never guessed, since `1,500ms` has two readings. */
export function explainDuration(text: string): string {
  const [decimal, whole] = [text.replace(',', '.'), text.replace(',', '')]
  if (LIST_COMMA.test(text)) return `must be one duration, not the list ${JSON.stringify(text)}`
  if (parseTypedDuration(decimal) === null)
    return explainUnknownUnit(text) ?? `must be a duration such as 250ms or 1m30s, not ${JSON.stringify(text)}`
  return `a duration has no comma: write ${/,\d{3}(?!\d)/.test(text) ? `${whole} or ${decimal}` : decimal}`
}

const zero: z.ZodType<Micros> = z.literal(0).transform(() => micros(0))

const missingUnit = (value: number): UnionError => ({ error: `missing unit: write ${value}s or ${value}ms` })

/** Accepts a duration that is not negative, such as `250ms` or `0`. */
export const duration: z.ZodType<Micros> = union([durationText, zero], (value) => {
  if (value === 0) return zero
  if (typeof value === 'number') return missingUnit(value)
  if (typeof value === 'string') return durationText
  return { error: 'must be a duration such as 250ms or 1m30s' }
})

const DURATIONS_MAX = 100
const oneDuration = duration.transform((time): readonly Micros[] => [time])
const durationList = z.array(duration).min(1).max(DURATIONS_MAX)

/** Accepts one duration, or a list from which each job takes one. */
export const durations: z.ZodType<readonly Micros[]> = union<readonly Micros[]>([oneDuration, durationList], (value) =>
  Array.isArray(value) ? durationList : oneDuration,
)

export const signedDuration: z.ZodType<Micros> = union<Micros>([signedText(), zero], (value) => {
  if (value === 0) return zero
  if (typeof value === 'number') return missingUnit(value)
  if (typeof value === 'string') return signedText()
  return { error: 'must be a duration such as 5s or -5s' }
})

function signedText(): z.ZodType<Micros> {
  return z
    .string()
    .meta({ pattern: DURATION_PATTERN.replace('\\+?', '[+-]?') })
    .transform((text, context) => {
      const time = parseTypedDuration(text)
      return (
        time ??
        addIssue(
          context,
          text,
          explainUnknownUnit(text) ?? `must be a duration such as 5s or -5s, not ${JSON.stringify(text)}`,
        )
      )
    })
}

export const positiveDuration: z.ZodType<Micros> = duration.transform((time, context) =>
  time > 0 ? time : addIssue(context, time, 'must be longer than 0s'),
)

/** A rate of `count` events in each period `per`. */
export interface Rate {
  readonly count: number
  readonly per: Micros
}

const RATE_PERIODS: Readonly<Record<string, Micros>> = {
  s: micros(MICROS_PER_SECOND),
  min: micros(60 * MICROS_PER_SECOND),
  h: micros(3600 * MICROS_PER_SECOND),
}

const RATE_PATTERN = /^(\d{1,9}(?:\.\d{1,9})?)\/(s|min|h)$/

/** The highest allowed rate, which is more than one process can send. */
const RATE_LIMIT_PER_SECOND = 1_000_000

const rateText: z.ZodType<Rate> = z
  .string()
  .meta({ pattern: RATE_PATTERN.source })
  .transform((text, context) => {
    const parts = RATE_PATTERN.exec(text)
    const count = Number(parts?.[1])
    const per = RATE_PERIODS[parts?.[2] ?? '']
    if (parts === null || per === undefined) {
      return addIssue(context, text, `must be a rate such as 200/s, 10/min or 30/h, not ${JSON.stringify(text)}`)
    }
    if (count === 0) return addIssue(context, text, 'must be above 0')
    if ((count / per) * MICROS_PER_SECOND > RATE_LIMIT_PER_SECOND) {
      return addIssue(context, text, `must be at most ${RATE_LIMIT_PER_SECOND}/s`)
    }
    return { count, per }
  })

/** Accepts a rate such as `200/s`, `10/min` or `0.5/s`. */
export const rate: z.ZodType<Rate> = union([rateText], (value) =>
  typeof value === 'number' ? { error: `missing unit: write ${value}/s or ${value}/min` } : rateText,
)
