/**
 * Starts threads in advance, because loading the code of a node takes most of the start of a cluster.
 * An unused thread does not keep the process alive.
 */

import { Worker } from 'node:worker_threads'

interface Spare {
  readonly entry: string
  readonly worker: Worker
  hasEnded: boolean
}

/** `prepareThreads` starts at most as many spare threads as a cluster can have nodes. */
const SPARES_MAX = 16
let spares: Spare[] = []

/**
 * The thread does not inherit the process's flags, because `--import tsx` would slow it down and `--input-type` would
 * stop it.
 */
const startThread = (entry: URL): Worker => new Worker(entry, { execArgv: [] })

/** Starts threads for `takeThread`, until there are `count` of them or SPARES_MAX. */
export function prepareThreads(entry: URL, count: number): void {
  while (spares.length < Math.min(count, SPARES_MAX)) addSpareThread(entry, startThread(entry))
}

function addSpareThread(entry: URL, worker: Worker): void {
  const spare: Spare = { entry: entry.href, worker, hasEnded: false }
  const onEnd = (): void => {
    spare.hasEnded = true
  }
  // A spare thread's error is ignored here. `takeThread` then starts another thread, which reports the error.
  worker.on('error', onEnd).on('exit', onEnd)
  worker.unref()
  spares.push(spare)
}

/** Returns a spare or new thread that runs `entry` and waits for its first message. */
export function takeThread(entry: URL): Worker {
  const spare = spares.find((one) => one.entry === entry.href)
  if (spare === undefined) return startThread(entry)
  spares = spares.filter((one) => one !== spare)
  if (spare.hasEnded) return takeThread(entry)
  spare.worker.removeAllListeners()
  spare.worker.ref()
  return spare.worker
}

/** A spare thread that receives this as its first message must exit. */
export const NOT_NEEDED = null

/** How long a thread may take to load and exit, in milliseconds. */
const EXIT_TIMEOUT_MS = 30_000

/**
 * Asks the unused threads to exit, and waits for them. Terminating a thread while it loads a native module can abort
 * the process.
 */
export async function endSpareThreads(): Promise<void> {
  const unused = spares.filter(({ hasEnded }) => !hasEnded)
  spares = []
  await Promise.all(unused.map(({ worker }) => waitForExit(worker)))
}

function waitForExit(worker: Worker): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => void worker.terminate(), EXIT_TIMEOUT_MS)
    worker.once('exit', () => {
      clearTimeout(timer)
      resolve()
    })
    worker.ref()
    worker.postMessage(NOT_NEEDED)
  })
}
