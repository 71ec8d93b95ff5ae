/** Starts the threads of the fuzzer. */

import type { FuzzFinding, FuzzTask, SeedRun } from '@fourtwelve/fuzzer'
import { UserError } from '@fourtwelve/text'
import { Worker } from 'node:worker_threads'
import { explainThreadError } from '../runners/check-heap.ts'
import { limitInlining, YOUNG_MB } from '../runners/v8-settings.ts'
import type { FileTask } from './file-thread.ts'
import { FUZZ_ENTRY } from './fuzz-entry.ts'

type Ran = { readonly kind: 'ran' }
type Found = { readonly kind: 'found' }

/** The last message is `over`, `refused` for a mistake of the user, or `failed`. */
export type FuzzMessage<Run extends Ran = SeedRun, Finding extends Found = FuzzFinding> =
  | Run
  | Finding
  | { readonly kind: 'over' }
  | { readonly kind: 'refused' | 'failed'; readonly why: string }

export interface FuzzThread<Finding> {
  /** Resolves with the thread's finding, or with null if it ends without one. Rejects if the thread fails. */
  readonly found: Promise<Finding | null>
  stop(): Promise<void>
}

export function startFuzzThread<Run extends Ran = SeedRun, Finding extends Found = FuzzFinding>(
  task: FuzzTask | FileTask,
  onRun: (run: Run) => void,
  entry: URL = FUZZ_ENTRY,
): FuzzThread<Finding> {
  limitInlining('search')
  const worker = new Worker(entry, { workerData: task, resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB } })
  const found = new Promise<Finding | null>((resolve, reject) => {
    let result: Finding | null = null
    worker.on('message', (message: FuzzMessage<Run, Finding>) => {
      switch (message.kind) {
        case 'ran':
          return onRun(message)
        case 'found':
          result = message
          return
        case 'over':
          return resolve(result)
        case 'refused':
          return reject(new UserError(message.why))
        case 'failed':
          return reject(new Error(`a thread of the fuzzer failed: ${message.why}`))
      }
    })
    worker.on('error', (error) => reject(explainThreadError(error)))
    worker.on('exit', () => resolve(result))
  })
  return {
    found,
    stop: async () => {
      await worker.terminate()
    },
  }
}

/** Runs one task in its own thread. Rejects when the thread fails. */
export async function runFuzzThread<Run extends Ran = SeedRun, Finding extends Found = FuzzFinding>(
  task: FuzzTask | FileTask,
  onRun: (run: Run) => void,
  entry: URL = FUZZ_ENTRY,
): Promise<Finding | null> {
  const thread = startFuzzThread<Run, Finding>(task, onRun, entry)
  try {
    return await thread.found
  } finally {
    await thread.stop()
  }
}
