/** Ends a run, so that its program neither keeps the process running nor disturbs later runs. */

import { milliseconds } from '@fourtwelve/protocol'
import type { Run } from './drive.ts'
import { readRealTime, waitInRealTime } from './process/event-loop.ts'
import { abandonProgram } from './process/scope.ts'

/**
 * A program that has not finished is forced to end ("unwound") in steps, each of which breaks all its connections or
 * fires all its timers. The program may retry forever, so the number of steps and their CPU time are limited. Real time
 * is not limited, because it depends on the machine's load.
 */
const UNWIND_STEPS_MAX = 5_000
const UNWIND_CPU_MS_MAX = 600
/**
 * Unwinding may take this many steps regardless of CPU time. They suffice for a program that retries until a deadline.
 */
const UNWIND_STEPS_MIN = 200
/**
 * After this many steps of unwinding, each step doubles the time that the program's clocks skip, so that any deadline
 * passes.
 */
const PATIENT_STEPS = 100
const SKIPPED_MS_MAX = 86_400_000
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
 * cause never become real timers. Returns false if the program could not be unwound.
 */
export async function endRun(run: Run, isAborted: boolean): Promise<boolean> {
  const { sockets, io, loop, timers, status } = run
  status.phase = 'ending'
  const isCutShort = isAborted || !status.hasSettled
  const isUnwound = !isCutShort || (await unwind(run))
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
  return isUnwound
}

const isUsingIo = ({ io }: Run): boolean => (io.findOperation() ?? io.findPeer()) !== null

/**
 * Breaks the program's connections and fires its timers until it waits for nothing, so that it runs out of retries and
 * reaches its `finally` blocks. Then closes the servers that it has left open. Returns whether the program has ended.
 */
async function unwind(run: Run): Promise<boolean> {
  const { sockets, timers, loop, ownServers, status } = run
  const [end, cpuEnd] = [readRealTime() + LAST_WAIT_MAX_MS, readCpuMs() + UNWIND_CPU_MS_MAX]
  const mayGoOn = (steps: number): boolean =>
    steps < UNWIND_STEPS_MIN || (steps < UNWIND_STEPS_MAX && readCpuMs() < cpuEnd)
  let steps = 0
  for (; mayGoOn(steps); await loop.settle()) {
    const skippedMs = steps < PATIENT_STEPS ? 0 : Math.min(2 ** (steps - PATIENT_STEPS), SKIPPED_MS_MAX)
    if (sockets.closeAll() || timers.fireAwaited(milliseconds(skippedMs)) > 0) steps += 1
    else if (isUsingIo(run) && readRealTime() <= end) await waitInRealTime()
    else break
  }
  const isAtRest = timers.nextDue() === null
  ownServers.closeAll()
  await loop.settle()
  return status.hasSettled && isAtRest
}

function readCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}
