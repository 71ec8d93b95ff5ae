/** Starts the threads of the fuzzer. */

import type { FuzzFinding, FuzzTask, SeedRun } from '@fourtwelve/fuzzer'
import { Worker } from 'node:worker_threads'

const ENTRY = new URL('./fuzz-worker.js', import.meta.url)

/** A run creates much garbage. With V8's default of 48 MB, garbage collection takes a sixth of the time. */
const YOUNG_MB = 192

/** The last message is `over` or `failed`. */
export type FuzzMessage =
  | SeedRun
  | FuzzFinding
  | { readonly kind: 'over' }
  | { readonly kind: 'failed'; readonly why: string }

export interface FuzzThread {
  /** Null if its seeds or its time ended first. Rejects when the thread fails. */
  readonly found: Promise<FuzzFinding | null>
  stop(): Promise<void>
}

export function startFuzzThread(task: FuzzTask, onRun: (run: SeedRun) => void): FuzzThread {
  const worker = new Worker(ENTRY, { workerData: task, resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB } })
  const found = new Promise<FuzzFinding | null>((resolve, reject) => {
    let result: FuzzFinding | null = null
    worker.on('message', (message: FuzzMessage) => {
      switch (message.kind) {
        case 'ran':
          return onRun(message)
        case 'found':
          result = message
          return
        case 'over':
          return resolve(result)
        case 'failed':
          return reject(new Error(`a thread of the fuzzer failed: ${message.why}`))
      }
    })
    worker.on('error', reject)
    worker.on('exit', () => resolve(result))
  })
  return {
    found,
    stop: async () => void (await worker.terminate()),
  }
}

/** Runs one task in its own thread. Rejects when the thread fails. */
export async function runFuzzThread(task: FuzzTask, onRun: (run: SeedRun) => void): Promise<FuzzFinding | null> {
  const thread = startFuzzThread(task, onRun)
  try {
    return await thread.found
  } finally {
    await thread.stop()
  }
}
