/**
 * Advances simulated time whenever the program is waiting for a timer or a response.
 *
 * Invariant: simulated time stands still while the program has work to do, or is waiting for real I/O.
 */

import { performance } from 'node:perf_hooks'
import { formatDuration, micros, seconds } from '@fourtwelve/protocol'
import type { Simulation } from '@fourtwelve/simulation'
import { findUnanswered } from './cluster/request-log.ts'
import type { Servers } from './cluster/servers.ts'
import { describeRequest } from './describe-run.ts'
import { waitInRealTime, type EventLoop } from './process/event-loop.ts'
import type { RealIo } from './process/real-io.ts'
import { abandonProgram, runOutside } from './process/scope.ts'
import type { Sockets } from './process/sockets.ts'
import type { Timers } from './process/timers.ts'
import type { Settings } from './options/read-options.ts'

export interface Run {
  readonly simulation: Simulation
  readonly servers: Servers
  readonly sockets: Sockets
  readonly timers: Timers
  readonly io: RealIo
  readonly loop: EventLoop
  readonly limits: Settings['limits']
  readonly status: RunStatus
}

export interface RunStatus {
  /** Whether a timer has fired or a response has arrived, so that the simulation must pause and let the program run. */
  isAwake: boolean
  hasReturned: boolean
  hasFailed: boolean
  hasEnded: boolean
}

/**
 * The longest real time that a program may wait for something outside the simulation, such as real I/O. It is below the
 * default test timeout of vitest and jest, so that the user gets our more helpful error instead of theirs.
 */
const REAL_WAIT_MAX_MS = 3_000
/**
 * The simulated time after which a request without a response counts as stuck, unless the program still waits for a
 * timer. It is longer than the timeouts of `fetch`, the load balancer and a node, so that those fire first.
 */
const RESPONSE_WAIT_MAX = seconds(600)
/**
 * How many times `drive` may find the event loop still busy while no timer or request is pending. After that, the run
 * fails because the program is polling with `setImmediate`.
 */
const BUSY_ROUNDS_MAX = 1_000
/** The number of requests at the same simulated instant that shows that a program retries without waiting. */
const INSTANT_REQUESTS = 100
/**
 * The most times that the program's connections are closed at the end of a run. Once may not be enough, because a
 * client can reconnect.
 */
const CLOSE_ROUNDS_MAX = 10
/** The longest real time that the end of a run waits for I/O that a failed program has left pending. */
const LAST_WAIT_MAX_MS = 1_000

const readRealTime = (): number => runOutside(() => performance.now())

/**
 * Advances the simulation until the program returns, fails or is aborted, and then returns null. If the program is
 * stuck or exceeds a limit, returns a message that explains why.
 */
export async function drive(run: Run, signal: AbortSignal | undefined): Promise<string | null> {
  const { servers, timers, io, loop, sockets, status } = run
  let wait: { readonly real: string | null; readonly since: number } | null = null
  let busyRounds = 0
  for (;;) {
    const requestsBefore = servers.log.length
    const isAtRest = await loop.settle()
    if (status.hasFailed || signal?.aborted === true) return null
    const operation = io.findOperation() ?? (sockets.isStarting() ? 'a client that reads no response' : null)
    if (status.hasReturned && operation === null) return null
    const endless = explainLimit(run)
    if (endless !== null) return endless
    // Requests that end at once, such as refused ones, also keep the event loop busy. They must not count as polling.
    if (!isAtRest && servers.log.length > requestsBefore && !isRetryingUntilTimer(run)) continue
    const real = operation ?? io.findPeer()
    if (real === null && (servers.open.size > 0 || timers.nextDue() !== null)) {
      wait = null
      const stuck = advance(run)
      if (stuck !== null) return stuck
    } else if (real === null && !isAtRest) {
      if (++busyRounds > BUSY_ROUNDS_MAX)
        return 'the program polls with setImmediate, which takes no simulated time: use setTimeout'
    } else if (real === null && !timers.isConnected()) {
      return 'the program has installed fake timers, but simulate has its own clock: remove that call'
    } else {
      if (wait === null || wait.real !== real) wait = { real, since: readRealTime() }
      if (readRealTime() - wait.since > REAL_WAIT_MAX_MS) return explainRealWait(real)
      await waitInRealTime()
    }
  }
}

/**
 * Cleans up after a run: waits for pending I/O, closes the program's connections, and then releases its timers. In this
 * order, the errors from the closed connections are still caught, and any retry timers that they cause never become
 * real timers.
 */
export async function endRun({ sockets, io, loop, timers, status }: Run): Promise<void> {
  const end = readRealTime() + LAST_WAIT_MAX_MS
  for (let round = 0; round < CLOSE_ROUNDS_MAX; round++) {
    // Wait for pending I/O. Otherwise the program could resume later, and send its requests to the next run's cluster.
    while (io.findOperation() !== null && readRealTime() < end) await waitInRealTime().then(() => loop.settle())
    if (!sockets.closeAll()) break
    await loop.settle()
  }
  timers.release()
  if (!status.hasReturned && (!status.hasFailed || (io.findOperation() ?? io.findPeer()) !== null)) abandonProgram()
}

const explainEndless = (what: string, limit: string): string =>
  `the program does not end: ${what}. Limit its retries, or raise limits.${limit}.`

const isSendingWithoutPause = ({ servers: { log }, limits }: Run): boolean =>
  log.at(-1)?.sentAt === log.at(-Math.min(INSTANT_REQUESTS, limits.requests))?.sentAt

/** Real time would pass during endless retries, so timers may fire once the program has used half of its requests. */
const isRetryingUntilTimer = (run: Run): boolean =>
  run.servers.log.length > run.limits.requests / 2 && isSendingWithoutPause(run) && run.timers.nextDue() !== null

function explainLimit(run: Run): string | null {
  const { servers, timers, limits } = run
  if (timers.fired() > limits.timers) return explainEndless(`${limits.timers} timers have fired`, 'timers')
  if (servers.log.length <= limits.requests) return null
  const hint = isSendingWithoutPause(run)
    ? ` It sends them without a pause, so no time passes: set latency, such as '5ms'.`
    : ''
  return explainEndless(`it has sent ${limits.requests} requests`, 'requests') + hint
}

const explainRealWait = (real: string | null): string =>
  `the program has waited ${REAL_WAIT_MAX_MS / 1000}s of real time for ${
    real === null
      ? 'a promise that no request and no timer of the simulation settles. Create the client inside the program, and do other I/O before simulate.'
      : `${real}. Simulated time stops during real I/O, so do that before simulate, or end it.`
  }`

/**
 * Advances the simulation until a timer fires or a response arrives, and then returns null. If neither happens within
 * the time limits, returns a message that explains why the program does not end.
 */
function advance({ simulation, servers, timers, limits, status }: Run): string | null {
  const due = timers.nextDue() ?? Infinity
  const [oldest] = servers.open
  const request = findUnanswered(servers.open, servers.log) ?? oldest
  const tooLong = explainEndless(`it waits beyond ${formatDuration(limits.time)} of simulated time`, 'time')
  if (request === undefined && due > limits.time) return tooLong
  const patience = request === undefined || due <= limits.time ? Infinity : request.sentAt + RESPONSE_WAIT_MAX
  status.isAwake = false
  simulation.run(micros(Math.min(limits.time, patience)), () => status.isAwake)
  if (status.isAwake) return null
  if (request === undefined || patience > limits.time) return tooLong
  return `the program does not end: ${describeRequest(request)} gets no response. Give the client a timeout.`
}
