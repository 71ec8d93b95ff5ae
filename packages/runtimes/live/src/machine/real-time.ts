/**
 * Provides a clock and timers for the thread of a test, which may have installed fake timers even before it imported
 * this file. Test runners replace `setTimeout`, `node:timers`, `performance.now` and `process.hrtime`, but neither
 * `process.uptime` nor `Atomics.waitAsync`.
 */

/// <reference lib="es2024.sharedmemory" />

export interface Time {
  /** Returns the milliseconds on a monotonic clock. */
  now(): number
  sleep(ms: number): Promise<void>
}

interface RealTime extends Time {
  /** Calls `onTimeout` after `ms`, and returns a function that cancels the call. */
  after(ms: number, onTimeout: () => void): () => void
}

/** All threads of a process read the same time from `now`. No timer keeps the process alive. */
export const realTime: RealTime = {
  now: () => process.uptime() * 1000,
  sleep: (ms) => new Promise((resolve) => realTime.after(ms, resolve)),
  after(ms, onTimeout) {
    const cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
    let isCanceled = false
    // A timeout of 0 would return at once, without a turn of the event loop.
    const { value: waited } = Atomics.waitAsync(cell, 0, 0, Math.max(1, ms))
    const cancel = (): void => {
      isCanceled = true
      Atomics.notify(cell, 0)
    }
    void Promise.resolve(waited).then(() => {
      if (isCanceled) return
      // This use of `cell` keeps it alive, because V8 may drop a wait whose memory was collected.
      cancel()
      onTimeout()
    })
    return cancel
  },
}
