/** A timeout that does not count the time in which the machine was suspended, or too busy to run this thread. */

/** A timer that fires late counts only as this many milliseconds. */
const SLICE_MS = 100

/** Calls `onTimeout` after about `ms`, and returns a function that cancels the call. */
export function startRunningTimeout(ms: number, onTimeout: () => void): () => void {
  let waited = 0
  const timer = setInterval(() => {
    waited += SLICE_MS
    if (waited < ms) return
    clearInterval(timer)
    onTimeout()
  }, SLICE_MS).unref()
  return () => clearInterval(timer)
}
