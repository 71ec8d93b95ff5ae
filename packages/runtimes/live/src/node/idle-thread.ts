/** Checks that a stopped node has left no work in its thread, which could otherwise affect the thread's next node. */

import { setImmediate as nextTurn } from 'node:timers/promises'

/** Closed sockets and ports disappear within this many turns of the event loop. */
const TURNS_MAX = 3

/** Returns false if a timer, a socket or output remains, such as the timer of `slow-disk` or a request for keys. */
export async function becomesIdle(): Promise<boolean> {
  for (let turn = 0; turn < TURNS_MAX; turn++) {
    await nextTurn()
    const hasOutput = process.stdout.writableLength + process.stderr.writableLength > 0
    const hasWork = process.getActiveResourcesInfo().some((resource) => resource !== 'MessagePort')
    if (!hasOutput && !hasWork) return true
  }
  return false
}
