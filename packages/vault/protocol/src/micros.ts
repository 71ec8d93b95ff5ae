/** Times and durations in whole microseconds, up to 2^53-1, so that sums are exact on every machine. */

/** A duration, or a time since the Unix epoch or the start of a run. */
export type Micros = number & { readonly Micros: unique symbol }

export const MICROS_PER_MS = 1_000
export const MICROS_PER_SECOND = 1_000_000

/** Rounds to whole microseconds. Throws if the result is not a safe integer. */
export function micros(value: number): Micros {
  // Adding 0 turns -0 into 0.
  const rounded = Math.round(value) + 0
  if (!Number.isSafeInteger(rounded)) {
    throw new Error(`${value} is not a time in microseconds: it must be finite and below 2^53`)
  }
  return rounded as Micros
}

/** This limit is 285 years, or March 2255 as a time. It is 83 days below 2^53, which leaves room for clock skew. */
const CLAMPED_MAX = 9e15

/** Converts a value that depends on a client's TTL. Vault accepts up to 292 years, for which `micros` would throw. */
export const clampMicros = (value: number): Micros => micros(Math.max(-CLAMPED_MAX, Math.min(value, CLAMPED_MAX)))

export const milliseconds = (value: number): Micros => micros(value * MICROS_PER_MS)
export const seconds = (value: number): Micros => micros(value * MICROS_PER_SECOND)

/** Rounds down, as Vault does for its integer fields. */
export const wholeSeconds = (value: Micros): number => Math.floor(value / MICROS_PER_SECOND)

const UNIT_MICROS: Readonly<Record<string, number>> = {
  ns: 0.001,
  us: 1,
  µs: 1,
  ms: MICROS_PER_MS,
  s: MICROS_PER_SECOND,
  m: 60 * MICROS_PER_SECOND,
  h: 3600 * MICROS_PER_SECOND,
  d: 86_400 * MICROS_PER_SECOND,
}

const DURATION_PART = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h|d)/y

/**
 * Parses a Go duration, such as `1h30m`, `250ms`, `-5s` or `0`, and also days (`2d`). Returns null if it is invalid or
 * too long.
 */
export function parseDuration(text: string): Micros | null {
  const sign = text.startsWith('-') ? -1 : 1
  const body = text.startsWith('-') || text.startsWith('+') ? text.slice(1) : text
  if (body === '0') return 0 as Micros
  if (body === '') return null
  let total = 0
  DURATION_PART.lastIndex = 0
  while (DURATION_PART.lastIndex < body.length) {
    const part = DURATION_PART.exec(body)
    if (part === null) return null
    total += Number(part[1]) * (UNIT_MICROS[part[2] ?? ''] ?? Number.NaN)
  }
  const rounded = Math.round(total)
  return Number.isSafeInteger(rounded) ? micros(sign * rounded) : null
}

/** Formats a duration like `400ms`, `2s`, `1.5s` or `1h5s`. */
export function formatDuration(value: Micros): string {
  if (value < 0) return `-${formatDuration(micros(0 - value))}`
  if (value < MICROS_PER_MS) return value === 0 ? '0s' : `${value}us`
  if (value < MICROS_PER_SECOND) return `${value / MICROS_PER_MS}ms`
  const hours = Math.floor(value / (3600 * MICROS_PER_SECOND))
  const minutes = Math.floor(value / (60 * MICROS_PER_SECOND)) % 60
  const rest = (value % (60 * MICROS_PER_SECOND)) / MICROS_PER_SECOND
  return `${hours > 0 ? `${hours}h` : ''}${minutes > 0 ? `${minutes}m` : ''}${rest > 0 ? `${rest}s` : ''}`
}

/** From this time of a run on, a number of seconds is hard to read, and `formatClockTime` is used instead. */
export const LONG_RUN: Micros = seconds(3600)

/** Formats a time since the start of a run like `31d 12:00:05.25`, or like `02:30:00.00` on its first day. */
export function formatClockTime(time: Micros, decimals: number): string {
  const [whole, fraction] = (time / MICROS_PER_SECOND).toFixed(decimals).split('.')
  const total = Number(whole)
  const days = Math.floor(total / 86_400)
  const parts = [(total / 3600) % 24, (total / 60) % 60, total % 60]
  const clock = parts.map((part) => String(Math.floor(part)).padStart(2, '0')).join(':')
  return `${days > 0 ? `${days}d ` : ''}${clock}${fraction === undefined ? '' : `.${fraction}`}`
}
