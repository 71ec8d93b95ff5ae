/** Threads that run workloads, one after the other each. */

import type { JobTotals } from '@fourtwelve/comparison'
import type { Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/files'
import { setFlagsFromString } from 'node:v8'
import { Worker } from 'node:worker_threads'

export type PoolReply =
  | { readonly kind: 'done'; readonly totals: JobTotals }
  /** The workload itself is invalid. */
  | { readonly kind: 'invalid'; readonly message: string }
  | { readonly kind: 'failed'; readonly why: string }

export interface WorkloadRunner {
  /** Rejects with UserError if the workload is invalid. */
  run(scenario: Scenario): Promise<JobTotals>
  stop(): Promise<void>
}

interface Task {
  readonly scenario: Scenario
  readonly resolve: (totals: JobTotals) => void
  readonly reject: (error: Error) => void
}

const ENTRY = new URL('./workload-worker.js', import.meta.url)
/** A run creates much garbage. With V8's default of 48 MB, garbage collection takes a sixth of the time. */
const YOUNG_MB = 192

/**
 * A comparison takes seconds, of which V8 spends a third on compiling functions with all that they call inlined. Less
 * inlining makes a sweep of minutes no slower.
 */
const COMPILE_SOONER = '--max-inlined-bytecode-size-cumulative=60'

/** Callers must not wait with more tasks than they can count: the queue has no limit of its own. */
export function createWorkloadPool(threads: number): WorkloadRunner {
  setFlagsFromString(COMPILE_SOONER)
  const waiting: Task[] = []
  const idle: Worker[] = []
  const busy = new Map<Worker, Task>()

  const assign = (): void => {
    for (let worker = idle.pop(); worker !== undefined; worker = idle.pop()) {
      const task = waiting.shift()
      if (task === undefined) return void idle.push(worker)
      busy.set(worker, task)
      worker.postMessage(task.scenario)
    }
  }
  const fail = (worker: Worker, error: Error): void => {
    busy.get(worker)?.reject(error)
    for (const { reject } of waiting.splice(0)) reject(error)
  }

  const workers = Array.from({ length: threads }, () => {
    const worker = new Worker(ENTRY, { resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB } })
    worker.on('message', (reply: PoolReply) => {
      const task = busy.get(worker)
      busy.delete(worker)
      idle.push(worker)
      switch (reply.kind) {
        case 'done':
          task?.resolve(reply.totals)
          break
        case 'invalid':
          task?.reject(new UserError(reply.message))
          break
        case 'failed':
          task?.reject(new Error(`a workload failed: ${reply.why}`))
      }
      assign()
    })
    worker.on('error', (error) => fail(worker, error instanceof Error ? error : new Error(String(error))))
    idle.push(worker)
    return worker
  })

  return {
    run: (scenario) =>
      new Promise((resolve, reject) => {
        waiting.push({ scenario, resolve, reject })
        assign()
      }),
    stop: async () => void (await Promise.all(workers.map((worker) => worker.terminate()))),
  }
}
