/**
 * Advances simulated time whenever the program is waiting for a timer or a response.
 *
 * Invariant: simulated time stands still while the program has work to do, or is waiting for real I/O.
 */

import { formatDuration, micros, seconds } from '@fourtwelve/protocol'
import type { Simulation } from '@fourtwelve/simulation'
import { findUnanswered } from './cluster/request-log.ts'
import type { Servers } from './cluster/servers.ts'
import { describeRequest } from './describe-run.ts'
import { readRealTime, waitInRealTime, type EventLoop } from './process/event-loop.ts'
import type { OwnServers } from './process/own-servers.ts'
import type { RealIo } from './process/real-io.ts'
import type { Sockets } from './process/sockets.ts'
import type { Timers } from './process/timers.ts'
import type { Settings } from './options/read-options.ts'

export interface Run {
  readonly simulation: Simulation
  readonly servers: Servers
  readonly sockets: Sockets
  readonly timers: Timers
  readonly io: RealIo
  readonly ownServers: OwnServers
  readonly loop: EventLoop
  readonly limits: Settings['limits']
  readonly status: RunStatus
}

export interface RunStatus {
  /** Whether a timer has fired or a response has arrived, so that the simulation must pause and let the program run. */
  isAwake: boolean
  hasReturned: boolean
  /** Whether the program has returned or thrown. */
  hasSettled: boolean
  hasFailed: boolean
  /** `ending` means that the result is decided, and that the program is being unwound. */
  phase: 'running' | 'ending' | 'ended'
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
/** A long wait is interrupted after this many events of the cluster, so that real timers can fire and abort the run. */
const EVENTS_AT_ONCE_MAX = 5_000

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
 * Advances the simulation until a timer fires, a response arrives or EVENTS_AT_ONCE_MAX events have run, and then
 * returns null. If a time limit comes first, returns a message that explains why the program does not end.
 */
function advance({ simulation, servers, timers, limits, status }: Run): string | null {
  const due = timers.nextDue() ?? Infinity
  const [oldest] = servers.open
  const request = findUnanswered(servers.open, servers.log) ?? oldest
  const tooLong = explainEndless(`it waits beyond ${formatDuration(limits.time)} of simulated time`, 'time')
  if (request === undefined && due > limits.time) return tooLong
  const patience = request === undefined || due <= limits.time ? Infinity : request.sentAt + RESPONSE_WAIT_MAX
  status.isAwake = false
  let events = 0
  simulation.run(micros(Math.min(limits.time, patience)), () => status.isAwake || ++events === EVENTS_AT_ONCE_MAX)
  if (status.isAwake || events === EVENTS_AT_ONCE_MAX) return null
  if (request === undefined || patience > limits.time) return tooLong
  return `the program does not end: ${describeRequest(request)} gets no response. Give the client a timeout.`
}
