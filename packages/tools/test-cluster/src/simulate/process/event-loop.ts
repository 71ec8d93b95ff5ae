/**
 * Watches the timers and I/O that a program starts, and waits until the program has nothing more to do at the current
 * simulated time.
 */

import { createHook } from 'node:async_hooks'
import { performance } from 'node:perf_hooks'
import { setImmediate, setTimeout } from 'node:timers'
import type { RealIo } from './real-io.ts'
import { isInProgram, runOutside, type Undo } from './scope.ts'
import type { NodeTimeout, Timers } from './timers.ts'

/**
 * The maximum number of event loop turns to wait for the program to become idle. A program that polls with
 * `setImmediate` never does, so simulated time may advance after this many turns.
 */
const TURNS_MAX = 100

export interface EventLoop {
  /**
   * Waits until the program is idle, and returns true. Returns false if it is still busy after TURNS_MAX turns of the
   * event loop.
   */
  settle(): Promise<boolean>
}

export function watchEventLoop(undo: Undo, timers: Timers, io: RealIo): EventLoop {
  let immediates = 0
  const hook = createHook({
    init(id, type, _, resource) {
      if (type === 'PROMISE' || type === 'TickObject' || !isInProgram()) return
      if (type === 'Immediate') immediates += 1
      else if (type === 'Timeout') timers.adopt(resource as NodeTimeout)
      else io.begin(id, type, resource)
    },
    after: (id) => io.end(id),
  }).enable()
  undo.push(() => hook.disable())
  return {
    async settle() {
      for (let turn = 0; turn < TURNS_MAX; turn++) {
        const before = immediates
        await new Promise((done) => runOutside(() => setImmediate(done)))
        if (immediates === before) return true
      }
      return false
    },
  }
}

export const readRealTime = (): number => runOutside(() => performance.now())
export const waitInRealTime = (): Promise<void> => new Promise((done) => runOutside(() => setTimeout(done, 1)))
