/** A timeout that does not count the time in which the machine was suspended, or too busy to run this thread. */

import timers from 'node:timers'

// These functions are saved, because a test may install fake timers between the start and the end of a timeout.
const { clearInterval, setInterval } = timers

/** A timer that fires late counts only as this many milliseconds. */
const SLICE_MS = 100

/**
 * Calls `onTimeout` after about `ms`, and returns a function that cancels the call. A slice of time counts only if
 * `hasPeerRun` returns true at its end.
 */
export function startRunningTimeout(
  ms: number,
  onTimeout: () => void,
  hasPeerRun: () => boolean = () => true,
): () => void {
  let waited = 0
  const timer = setInterval(() => {
    if (hasPeerRun()) waited += SLICE_MS
    if (waited < ms) return
    clearInterval(timer)
    onTimeout()
  }, SLICE_MS).unref()
  return () => clearInterval(timer)
}
