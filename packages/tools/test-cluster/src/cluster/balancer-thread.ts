/** Runs the load balancer in a thread of its own, so that it answers while the thread of a test is blocked. */

import { borrowThread } from '@fourtwelve/live/borrowed-thread'
import type { BalancerCommand, BalancerSetup } from './balancer-worker.ts'
import { BALANCER_ENTRY } from './worker-entry.ts'

export interface BalancerThread {
  /** Resolves when the load balancer accepts requests. Rejects if its port cannot be bound. */
  listen(setup: Omit<BalancerSetup, 'resets'>): Promise<void>
  /** Discards the results of the last health checks, when the cluster is replaced. */
  forgetChecks(): void
  /** Closes the port and the connections, and keeps the thread for the next cluster. Later calls do nothing. */
  stop(): Promise<void>
}

/**
 * Starts the load balancer's thread, which loads its code at once. If it crashes, the process gets an uncaught error.
 */
export function startBalancerThread(): BalancerThread {
  const thread = borrowThread<BalancerCommand>(BALANCER_ENTRY, (error) => {
    throw new Error(`the load balancer stopped unexpectedly: ${error.message}`, { cause: error })
  })
  let stopped: Promise<void> | null = null
  const stop = async (): Promise<void> => {
    // The command fails only in a thread that has crashed, which has no open port either.
    await thread.ask('close').catch(() => undefined)
    thread.giveBack()
  }
  const resets = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  return {
    listen: (setup) => thread.ask({ ...setup, resets }),
    forgetChecks: () => void Atomics.add(resets, 0, 1),
    stop: () => (stopped ??= stop()),
  }
}
