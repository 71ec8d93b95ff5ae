/**
 * Replaces `Date`, the other clocks and `Math.random`, so that a program sees simulated time and seeded random numbers.
 */

import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { performance } from 'node:perf_hooks'
import { MICROS_PER_MS, MICROS_PER_SECOND, type Micros } from '@fourtwelve/protocol'
import { RUN_START } from '@fourtwelve/simulation'
import { intercept, interceptGetter, isInProgram, replace, type Undo } from './scope.ts'

interface Sources {
  readonly now: () => Micros
  readonly random: () => number
}

/** The parts of `Temporal` that are used here. Node.js has that global from version 26 on. */
interface TemporalGlobal {
  readonly Now: Record<'instant' | 'timeZoneId' | keyof typeof FROM_ZONED, () => unknown>
  readonly Instant: new (nanos: bigint) => { toZonedDateTimeISO(zone: unknown): ZonedDateTime }
}

type ZonedDateTime = Record<'toPlainDateTime' | 'toPlainDate' | 'toPlainTime', () => unknown>

/** Maps each function of `Temporal.Now` that takes a time zone to a function that computes its result. */
const FROM_ZONED = {
  zonedDateTimeISO: (time: ZonedDateTime): unknown => time,
  plainDateTimeISO: (time: ZonedDateTime): unknown => time.toPlainDateTime(),
  plainDateISO: (time: ZonedDateTime): unknown => time.toPlainDate(),
  plainTimeISO: (time: ZonedDateTime): unknown => time.toPlainTime(),
}

/**
 * How often a program may read the clock at one simulated instant before an error is thrown. This catches a busy loop
 * that waits for the clock to advance, which would never end in simulated time.
 */
const READS_AT_ONE_TIME_MAX = 1_000_000
/**
 * The value at which the monotonic clocks start, in microseconds. It is not 0, because some libraries treat a time of 0
 * as missing.
 */
const UPTIME = MICROS_PER_SECOND
const NANOS_PER_MICRO = 1000n
const NANOS_PER_SECOND = 1_000_000_000n

/**
 * The current run's clock and random numbers, or null between runs. This is a module variable because a module may save
 * `Date.now` during one run and call it during the next.
 */
let sources: Sources | null = null
let hasPatchedImports = false
let last = { time: -1, reads: 0 }

function readTime(): number {
  const time = sources?.now() ?? 0
  if (time !== last.time) last = { time, reads: 0 }
  if (++last.reads <= READS_AT_ONE_TIME_MAX) return time
  last.reads = 0
  throw new Error('a loop waits for the clock, but simulated time passes only while the program awaits a timer')
}

const readDate = (): number => Math.floor((RUN_START + readTime()) / MICROS_PER_MS)
const readNanos = (): bigint => BigInt(UPTIME + readTime()) * NANOS_PER_MICRO
const readMillis = (): number => (UPTIME + readTime()) / MICROS_PER_MS
const readSeconds = (): number => (UPTIME + readTime()) / MICROS_PER_SECOND

export function replaceClocks(undo: Undo, simulated: Sources): void {
  sources = simulated
  last = { time: -1, reads: 0 }
  undo.push(() => (sources = null))
  replaceDate(undo)
  replaceIntlClock(undo)
  replaceTemporalNow(undo)
  // Patch both objects, because under jsdom the global `performance` is not the one from Node.js.
  for (const each of new Set<{ now(): number }>([performance, globalThis.performance])) {
    intercept(undo, each, 'now', readMillis)
    interceptGetter(undo, each, 'timeOrigin', () => (RUN_START - UPTIME) / MICROS_PER_MS)
  }
  replaceUserTiming(undo)
  intercept(undo, process.hrtime, 'bigint', readNanos)
  intercept(undo, process, 'hrtime', (_, [since]) => {
    const [seconds = 0, nanos = 0] = (since ?? []) as readonly number[]
    const passed = readNanos() - BigInt(seconds) * NANOS_PER_SECOND - BigInt(nanos)
    return [Number(passed / NANOS_PER_SECOND), Number(passed % NANOS_PER_SECOND)]
  })
  intercept(undo, process, 'uptime', readSeconds)
  intercept(undo, os, 'uptime', readSeconds)
  // Update named imports such as `import { hrtime } from 'node:process'`. Once is enough: they keep these replacements,
  // which return the real time outside a simulated program.
  if (!hasPatchedImports) syncBuiltinESMExports()
  hasPatchedImports = true
  intercept(undo, Math, 'random', (_, __, proceed) => sources?.random() ?? proceed())
}

function replaceDate(undo: Undo): void {
  const date = new Proxy(Date, {
    construct: (Real, given, target): object =>
      Reflect.construct(Real, given.length === 0 && isInProgram() ? [readDate()] : given, target) as object,
    apply: (Real) => (isInProgram() ? new Real(readDate()).toString() : Real()),
  })
  intercept(undo, Date, 'now', readDate)
  replace<{ constructor: unknown }, 'constructor'>(undo, Date.prototype, 'constructor', date)
  replace(undo, globalThis, 'Date', date)
}

/** Replaces the current time that `Intl.DateTimeFormat` formats if it gets no date. */
function replaceIntlClock(undo: Undo): void {
  const { prototype } = Intl.DateTimeFormat
  const orNow = (date: unknown): unknown => (date === undefined && isInProgram() ? readDate() : date)
  intercept(undo, prototype, 'formatToParts', (_, [date], proceed) => proceed([orNow(date)]))
  // `format` is a getter, which returns a function that is bound to its formatter.
  interceptGetter(
    undo,
    prototype,
    'format',
    (format) => (date: unknown) => (format as (date: unknown) => string)(orNow(date)),
  )
}

function replaceTemporalNow(undo: Undo): void {
  const { Temporal } = globalThis as { Temporal?: TemporalGlobal }
  if (Temporal === undefined) return
  const { Now, Instant } = Temporal
  const readInstant = (): InstanceType<typeof Instant> => new Instant(BigInt(RUN_START + readTime()) * NANOS_PER_MICRO)
  intercept(undo, Now, 'instant', readInstant)
  for (const name of Object.keys(FROM_ZONED) as (keyof typeof FROM_ZONED)[])
    intercept(undo, Now, name, (_, [zone = Now.timeZoneId()]) =>
      FROM_ZONED[name](readInstant().toZonedDateTimeISO(zone)),
    )
}

/** Gives `performance.mark` its start and `performance.measure` its end, because Node.js would read the real clock. */
function replaceUserTiming(undo: Undo): void {
  intercept(undo, performance, 'mark', (_, [name, options], proceed) => {
    const { detail, startTime = readMillis() } = Object(options) as Record<string, unknown>
    return name === undefined ? proceed() : proceed([name, { detail, startTime }])
  })
  intercept(undo, performance, 'measure', (_, [name, startOrOptions, endMark], proceed) => {
    const options = typeof startOrOptions === 'string' ? { start: startOrOptions } : startOrOptions
    const { detail, start, duration, end = endMark } = Object(options) as Record<string, unknown>
    const hasEnd = end !== undefined || (start !== undefined && duration !== undefined)
    return name === undefined || hasEnd ? proceed() : proceed([name, { detail, start, end: readMillis() }])
  })
}
