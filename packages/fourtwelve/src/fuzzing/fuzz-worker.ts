/** Entry of a thread of the fuzzer. It imports little, so that a mutant is loaded before the code that it replaces. */

import type { FuzzTask } from '@fourtwelve/fuzzer'
import { loadMutant, requireMutant } from '@fourtwelve/mutants/loader'
import { UserError } from '@fourtwelve/text'
import { parentPort, workerData } from 'node:worker_threads'
import { loadMitigation } from '../inputs/load-mitigation.ts'
import type { FileFound, FileSeedRun, FileTask } from './file-thread.ts'
import type { FuzzMessage } from './threads.ts'

const port = parentPort
if (port === null) throw new Error('this module is the entry of a thread: start it as a worker')
const post = (message: FuzzMessage | FileSeedRun | FileFound): void => port.postMessage(message)

/** This is a function because the npm package has this module as CommonJS, which lacks top-level `await`. */
async function runTask(): Promise<void> {
  const task = workerData as FuzzTask | FileTask
  if (task.mutant !== null) loadMutant(task.mutant)
  const { fuzzSeeds } = await import('./thread.ts')
  const { fuzzFileSeeds } = await import('./file-thread.ts')
  if (task.mutant !== null) requireMutant(task.mutant)
  if ('file' in task) fuzzFileSeeds(task, post, await loadMitigation(task.mitigation))
  else fuzzSeeds(task, post)
  post({ kind: 'over' })
}

runTask().catch((error: unknown) => {
  if (error instanceof UserError) post({ kind: 'refused', why: error.message })
  else post({ kind: 'failed', why: error instanceof Error ? (error.stack ?? error.message) : String(error) })
})
