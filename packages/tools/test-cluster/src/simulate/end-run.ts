/** Ends a run, so that its program neither keeps the process running nor disturbs later runs. */

import type { Run } from './drive.ts'
import { readRealTime, waitInRealTime } from './process/event-loop.ts'
import { abandonProgram } from './process/scope.ts'

/** The most timers and broken connections that an unfinished program gets, because it may retry forever. */
const UNWIND_STEPS_MAX = 200
/**
 * The most times that the program's connections are closed at the end of a run. Once may not be enough, because a
 * client can reconnect.
 */
const CLOSE_ROUNDS_MAX = 10
/** The longest real time that each stage of the end waits for I/O that the program has left pending. */
const LAST_WAIT_MAX_MS = 1_000

/**
 * Unwinds an unfinished or aborted program, waits for pending I/O, closes the program's connections, and then releases
 * its timers. In this order, the errors from the closed connections are still caught, and any retry timers that they
 * cause never become real timers.
 */
export async function endRun(run: Run, isAborted: boolean): Promise<void> {
  const { sockets, io, loop, timers, status } = run
  status.phase = 'ending'
  const isCutShort = isAborted || !status.hasSettled
  if (isCutShort) await unwind(run)
  const end = readRealTime() + LAST_WAIT_MAX_MS
  for (let round = 0; round < CLOSE_ROUNDS_MAX; round++) {
    // Wait for pending I/O. Otherwise the program could resume later, and send its requests to the next run's cluster.
    while (io.findOperation() !== null && readRealTime() < end) await waitInRealTime().then(() => loop.settle())
    if (!sockets.closeAll()) break
    await loop.settle()
  }
  sockets.freezeAll()
  timers.release()
  status.phase = 'ended'
  if (isCutShort || (!status.hasReturned && isUsingIo(run))) abandonProgram()
}

const isUsingIo = ({ io }: Run): boolean => (io.findOperation() ?? io.findPeer()) !== null

/**
 * Breaks the program's connections and fires its timers until it waits for nothing, so that it runs out of retries and
 * reaches its `finally` blocks. Then closes the servers that it has left open.
 */
async function unwind(run: Run): Promise<void> {
  const { sockets, timers, loop, ownServers } = run
  const end = readRealTime() + LAST_WAIT_MAX_MS
  for (let steps = 0; steps < UNWIND_STEPS_MAX; await loop.settle()) {
    const taken = sockets.closeAll() ? 1 : timers.fireAwaited()
    steps += taken
    if (taken > 0) continue
    if (!isUsingIo(run) || readRealTime() > end) break
    await waitInRealTime()
  }
  ownServers.closeAll()
  await loop.settle()
}
