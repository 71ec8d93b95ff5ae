/**
 * Stops a run before Node.js runs out of memory: at the start if its rates predict that, or when the heap is nearly
 * full.
 */

import { seconds } from '@fourtwelve/protocol'
import { findJobRate, type Scenario } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { getHeapStatistics } from 'node:v8'

const MIB = 2 ** 20
const HEAP_PERCENT_MAX = 85
/** This limit allows 256 bytes for each flow that starts within a minute. A flow with one read takes about 450. */
const FLOWS_PER_MIB_MAX = 4_096

/**
 * Returns the heap limit, and prefers `--max-old-space-size`. V8's own figure includes the young generation, which a
 * small heap cannot fill before Node.js crashes.
 */
function readHeapMib(): number {
  const flags = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' ')
  const given = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1])
  return Math.min(given > 0 ? given : Infinity, Math.round(getHeapStatistics().heap_size_limit / MIB))
}

const createMemoryError = (why: string, neededMib: number): UserError =>
  new UserError(`${why}: reduce the rates or the duration, or set NODE_OPTIONS=--max-old-space-size=${4 * neededMib}`)

/** Throws UserError if the clients start too many flows for the heap. */
export function checkPlannedFlows({ clients, duration }: Scenario): void {
  const span = Math.min(duration ?? 0, seconds(60))
  let flows = 0
  for (const client of clients)
    flows += Math.min(client.flowsMax ?? Infinity, Math.round((span / seconds(1)) * findJobRate(client, clients)))
  const limit = readHeapMib() * FLOWS_PER_MIB_MAX
  if (flows > limit)
    throw createMemoryError(
      `the run starts ${flows} flows within a minute, but the limit for Node's memory is ${limit}`,
      Math.ceil(flows / FLOWS_PER_MIB_MAX),
    )
}

export const createFullHeapError = (): UserError =>
  createMemoryError('the run needs more memory than Node has', readHeapMib())

export const isHeapNearlyFull = (): boolean =>
  getHeapStatistics().used_heap_size / MIB > (readHeapMib() * HEAP_PERCENT_MAX) / 100

export function checkHeap(): void {
  if (isHeapNearlyFull()) throw createFullHeapError()
}

/** Whether Node.js has ended a worker thread with this error because the thread's heap was full. */
export const isFullHeap = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY'

/** Returns the UserError of `checkHeap` for a thread whose heap was full, and any other error unchanged. */
export const explainThreadError = (error: unknown): unknown => (isFullHeap(error) ? createFullHeapError() : error)
