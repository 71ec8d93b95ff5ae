/**
 * Starts threads in advance, and keeps those of a stopped cluster for the next one, because loading the code of a node
 * takes most of the start of a cluster. An unused thread does not keep the process alive.
 */

import { SHARE_ENV, Worker } from 'node:worker_threads'
import { hasFilesFor } from '../machine/open-files.ts'
import { realTime } from '../machine/real-time.ts'

export interface Thread {
  readonly worker: Worker
  /** `entry` is the URL of the thread's entry file. */
  readonly entry: string
  /** The ID of the node that the thread has run last. */
  readonly node?: string | undefined
}

/** An entry file has at most as many spare threads as a cluster can have nodes. */
const SPARES_MAX = 16
/** How long the thread of a stopped node is kept. Under Jest, the threads of all test files would otherwise add up. */
const IDLE_MS_MAX = 6_000
const spares = new Set<Thread>()

const listSpares = (entry: string): readonly Thread[] => [...spares].filter((thread) => thread.entry === entry)

/**
 * The thread does not inherit the process's flags, because `--import tsx` would slow it down and `--input-type` would
 * stop it. It shares the environment, so that a kept thread sees the same variables as a new one.
 */
const startThread = (entry: URL): Thread => ({
  worker: new Worker(entry, { execArgv: [], env: SHARE_ENV }),
  entry: entry.href,
})

/**
 * Starts threads for `takeThread`, until there are `count` of them or SPARES_MAX. Starts none if they would run out of
 * files, which the start of the cluster then reports.
 */
export function prepareThreads(entry: URL, count: number): void {
  if (!hasFilesFor(count)) return
  while (listSpares(entry.href).length < Math.min(count, SPARES_MAX)) addSpare(startThread(entry))
}

function addSpare(thread: Thread): void {
  const onEnd = (): void => void spares.delete(thread)
  // A spare thread's error is ignored here. `takeThread` then starts another thread, which reports the error.
  thread.worker.on('error', onEnd).on('exit', onEnd).unref()
  spares.add(thread)
}

/** The listeners of other events must stay, because Node.js uses them to start and stop the thread's port. */
function removeListeners({ worker }: Thread): void {
  for (const event of ['message', 'error', 'exit']) worker.removeAllListeners(event)
}

/**
 * Returns a spare or new thread that runs `entry` and waits for its setup. A node prefers a thread that has run the
 * node with its ID before, because V8 has optimized that thread's code for the same role.
 */
export function takeThread(entry: URL, node?: string): Thread {
  const all = listSpares(entry.href)
  const spare = all.find((thread) => thread.node === node) ?? all[0]
  if (spare === undefined) return { ...startThread(entry), node }
  spares.delete(spare)
  removeListeners(spare)
  spare.worker.ref()
  return { ...spare, node }
}

/** Takes back a thread that has finished its work, and waits for another setup. */
export function returnThread(thread: Thread): void {
  // Each return adds a new object to `spares`, so that the timer of an earlier return cannot dismiss the thread.
  const spare = { ...thread }
  const dismiss = (): void => {
    if (spares.delete(spare)) spare.worker.postMessage(NOT_NEEDED)
  }
  removeListeners(spare)
  addSpare(spare)
  realTime.after(IDLE_MS_MAX, dismiss)
  if (listSpares(spare.entry).length > SPARES_MAX) dismiss()
}

/** A spare thread that receives this instead of a setup must exit. */
export const NOT_NEEDED = null

/** How long a thread may take to load and exit, in milliseconds. */
const EXIT_TIMEOUT_MS = 30_000

/**
 * Asks the unused threads to exit, and waits for them. Terminating a thread while it loads a native module can abort
 * the process.
 */
export async function endSpareThreads(): Promise<void> {
  const unused = [...spares]
  spares.clear()
  await Promise.all(unused.map(({ worker }) => waitForExit(worker)))
}

function waitForExit(worker: Worker): Promise<void> {
  return new Promise((resolve) => {
    const cancelTimeout = realTime.after(EXIT_TIMEOUT_MS, () => void worker.terminate())
    worker.once('exit', () => {
      cancelTimeout()
      resolve()
    })
    worker.ref()
    worker.postMessage(NOT_NEEDED)
  })
}
