/** Provides the program's `sleep`, and warns about a wait that is too long for a timer of Node.js. */

import { inspect } from 'node:util'
import { explainUnknownUnit, formatDuration, parseDuration, type Micros } from '@fourtwelve/protocol'
import type { Program } from '../options/options.ts'
import { intercept, realProcess, runOutside, type Undo } from './scope.ts'
import type { Timers } from './timers.ts'

export async function sleep(timers: Timers, duration: unknown): Promise<void> {
  const delay = typeof duration === 'string' ? parseDuration(duration) : null
  if (delay !== null && delay >= 0) return timers.sleep(delay)
  const problem = explainUnknownUnit(String(duration)) ?? "give a duration of 0 or more with a unit, such as '40d'"
  throw new Error(`sleep(${inspect(duration)}): ${problem}`)
}

/** Returns a function that says whether Node.js has shortened one of the program's timers to 1 ms. */
export function watchOverflow(undo: Undo): () => boolean {
  let hasOverflowed = false
  intercept(undo, realProcess, 'emitWarning', (_, [message, type], proceed) => {
    // Node.js emits the same type of warning for a socket's timeout, but cuts that to the maximum instead of to 1 ms.
    hasOverflowed ||= type === 'TimeoutOverflowWarning' && !String(message).includes('truncated')
    return proceed()
  })
  return () => hasOverflowed
}

/** Programs are identified by their source code, because a property creates a new function for each run. */
const WARNED_PROGRAMS = new Set<string>()

export function warnOfOverflow(program: Program<unknown>, covered: Micros): void {
  const source = String(program)
  if (WARNED_PROGRAMS.has(source)) return
  WARNED_PROGRAMS.add(source)
  runOutside(() =>
    process.emitWarning(
      `simulate: the run passed, but Node.js turned a timer of more than 24.8 days into 1ms. The run covered ${formatDuration(covered)} of simulated time. For a long wait, use the sleep that the program receives, as in sleep('40d'), and raise limits.time above that.`,
    ),
  )
}
