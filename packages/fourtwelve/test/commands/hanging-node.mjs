/** Loaded into every thread of a live cluster. Blocks the thread of n0 once the file HANG_WHEN exists. */

import { existsSync, writeFileSync } from 'node:fs'
import { isMainThread, threadId } from 'node:worker_threads'

const file = process.env.HANG_WHEN
const POLL_INTERVAL_MS = 10

// The first thread runs n0.
if (!isMainThread && threadId === 1 && file !== undefined) {
  setInterval(() => {
    if (!existsSync(file)) return
    writeFileSync(`${file}.hangs`, '')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  }, POLL_INTERVAL_MS).unref()
}
