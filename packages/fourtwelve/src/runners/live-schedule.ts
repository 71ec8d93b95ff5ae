/** Starts the jobs of a live run when they are due, and stops them if this machine falls too far behind. */

import { DelayTally, type MachineLoad } from '@fourtwelve/benchmark/overload'
import { micros, MICROS_PER_MS, type Micros } from '@fourtwelve/protocol'
import type { Cluster, Schedule } from '@fourtwelve/runtime-contract'

/** Arrivals stop when a client's overdue jobs and all requests without a response add up to this many. */
export const BACKLOG_MAX = 8_000
/** One turn of the event loop starts at most this many overdue jobs, so that responses free connections in between. */
const STARTS_PER_TURN_MAX = 16
/** These errors mean that this machine has no file descriptor or port left for another connection. */
const NO_CONNECTION_LEFT = /\b(?:EMFILE|ENFILE|EADDRNOTAVAIL|ENOBUFS)\b/

export interface ScheduledCluster extends Cluster {
  readonly schedule: Schedule
  judgeStarts(): MachineLoad
}

/** Calls `then` when the cluster's clock has reached `time`. It checks the clock, because a timer can fire early. */
export function callAt(cluster: Cluster, time: number, then: () => void): void {
  const rest = time - cluster.now()
  if (rest > 0) cluster.after(micros(rest), () => callAt(cluster, time, then))
  else then()
}

export function addSchedule(cluster: Cluster): ScheduledCluster {
  const delays = new DelayTally()
  const waiting = new Set<() => void>()
  let jobs = 0
  let openRequests = 0
  let startsInTurn = 0
  let isStopped = false

  const stop = (): void => {
    isStopped = true
    for (const wake of waiting) setImmediate(wake)
  }
  const waitUntil = (time: Micros, then: () => void): void => {
    const wake = (): void => void (waiting.delete(wake) && then())
    if (startsInTurn >= STARTS_PER_TURN_MAX) return void setImmediate(waitUntil, time, then)
    waiting.add(wake)
    callAt(cluster, isStopped ? 0 : time, wake)
  }
  const admit = (due: Micros, overdue: number): boolean => {
    if (overdue + openRequests >= BACKLOG_MAX) stop()
    if (isStopped) return false
    if (startsInTurn++ === 0) setImmediate(() => (startsInTurn = 0))
    jobs += 1
    delays.add(due / MICROS_PER_MS, (cluster.now() - due) / MICROS_PER_MS)
    return true
  }
  return {
    ...cluster,
    schedule: { isStopped: () => isStopped, waitUntil, admit },
    judgeStarts: () => (isStopped ? { isOverloaded: true, p99DelayMs: Infinity } : delays.judge(jobs)),
    send(node, id, request, onResult) {
      if (++openRequests > BACKLOG_MAX) stop()
      cluster.send(node, id, request, (result) => {
        openRequests -= 1
        if (result.kind === 'lost' && NO_CONNECTION_LEFT.test(result.reason)) stop()
        onResult(result)
      })
    },
  }
}
