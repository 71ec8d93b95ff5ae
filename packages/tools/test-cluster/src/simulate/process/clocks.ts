/**
 * Replaces `Date`, the other clocks and `Math.random`, so that a program sees simulated time and seeded random numbers.
 */

import { syncBuiltinESMExports } from 'node:module'
import { performance } from 'node:perf_hooks'
import { MICROS_PER_MS, MICROS_PER_SECOND, type Micros } from '@fourtwelve/protocol'
import { RUN_START } from '@fourtwelve/simulation'
import { intercept, isInProgram, replace, type Undo } from './scope.ts'

interface Sources {
  readonly now: () => Micros
  readonly random: () => number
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
const readNanos = (): bigint => BigInt(UPTIME + readTime()) * 1000n

export function replaceClocks(undo: Undo, simulated: Sources): void {
  sources = simulated
  last = { time: -1, reads: 0 }
  undo.push(() => (sources = null))
  const date = new Proxy(Date, {
    construct: (Real, given, target): object =>
      Reflect.construct(Real, given.length === 0 && isInProgram() ? [readDate()] : given, target) as object,
    apply: (Real) => (isInProgram() ? new Real(readDate()).toString() : Real()),
  })
  intercept(undo, Date, 'now', readDate)
  replace<{ constructor: unknown }, 'constructor'>(undo, Date.prototype, 'constructor', date)
  replace(undo, globalThis, 'Date', date)
  // Patch both objects, because under jsdom the global `performance` is not the one from Node.js.
  for (const each of new Set<{ now(): number }>([performance, globalThis.performance]))
    intercept(undo, each, 'now', () => (UPTIME + readTime()) / MICROS_PER_MS)
  intercept(undo, process.hrtime, 'bigint', readNanos)
  intercept(undo, process, 'hrtime', (_, [since]) => {
    const [seconds = 0, nanos = 0] = (since ?? []) as readonly number[]
    const passed = readNanos() - BigInt(seconds) * NANOS_PER_SECOND - BigInt(nanos)
    return [Number(passed / NANOS_PER_SECOND), Number(passed % NANOS_PER_SECOND)]
  })
  intercept(undo, process, 'uptime', () => (UPTIME + readTime()) / MICROS_PER_SECOND)
  // Update named imports such as `import { hrtime } from 'node:process'`. Once is enough: they keep these replacements,
  // which return the real time outside a simulated program.
  if (!hasPatchedImports) syncBuiltinESMExports()
  hasPatchedImports = true
  intercept(undo, Math, 'random', (_, __, proceed) => sources?.random() ?? proceed())
}
