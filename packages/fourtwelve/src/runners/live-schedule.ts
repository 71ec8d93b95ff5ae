/** Starts the jobs of a live run when they are due, and stops them if this machine falls too far behind. */

import { DelayTally, type MachineLoad } from '@fourtwelve/benchmark/overload'
import { micros, MICROS_PER_MS, type Micros, type NodeId } from '@fourtwelve/protocol'
import type { Cluster, Schedule } from '@fourtwelve/runtime-contract'
import { count } from '@fourtwelve/text'
import { existsSync, readFileSync } from 'node:fs'

/** Arrivals stop when a client has more overdue jobs than this, or a node more requests without a response. */
const BACKLOG_MAX = 8_000
/** One turn of the event loop starts at most this many overdue jobs, so that responses free connections in between. */
const STARTS_PER_TURN_MAX = 16
/** The nodes' own files and threads need up to this many file descriptors. */
const RESERVED_FILES = 256
const CONNECTIONS_MIN = 256
/** The limit on open files is read only on Linux. Elsewhere, this default of macOS is assumed. */
const ASSUMED_FILES_MAX = 10_240
const LIMITS_FILE = '/proc/self/limits'

/** Returns how many connections each node can have. Both ends of a connection are open files of this process. */
export function findConnectionsMax(nodes: number): number {
  const limits = existsSync(LIMITS_FILE) ? readFileSync(LIMITS_FILE, 'utf8') : ''
  const files = Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? ASSUMED_FILES_MAX)
  return Math.min(BACKLOG_MAX, Math.max(CONNECTIONS_MIN, Math.floor((files - RESERVED_FILES) / 2 / nodes)))
}

export interface ScheduledCluster extends Cluster {
  readonly schedule: Schedule
  judgeStarts(): MachineLoad
  /** Returns a sentence that says why the arrivals have stopped, or null if they have not. */
  explainStop(): string | null
}

/** Calls `then` when the cluster's clock has reached `time`. It checks the clock, because a timer can fire early. */
export function callAt(cluster: Cluster, time: number, then: () => void): void {
  const rest = time - cluster.now()
  if (rest > 0) cluster.after(micros(rest), () => callAt(cluster, time, then))
  else then()
}

export function addSchedule(cluster: Cluster, connectionsMax: number): ScheduledCluster {
  const delays = new DelayTally()
  const waiting = new Set<() => void>()
  const openRequests = new Map<NodeId, number>()
  let jobs = 0
  let startsInTurn = 0
  let isFlooded = false
  let whyStopped: string | null = null
  const isStopped = (): boolean => whyStopped !== null

  const stop = (backlog: string): void => {
    if (isStopped()) return
    whyStopped = `The backlog reached its limit of ${backlog}, so no further job started.`
    for (const wake of waiting) setImmediate(wake)
  }
  const waitUntil = (time: Micros, then: () => void): void => {
    const wake = (): void => void (waiting.delete(wake) && then())
    if (startsInTurn >= STARTS_PER_TURN_MAX) return void setImmediate(waitUntil, time, then)
    waiting.add(wake)
    callAt(cluster, isStopped() ? 0 : time, wake)
  }
  const admit = (due: Micros, overdue: number): boolean => {
    isFlooded ||= overdue > BACKLOG_MAX
    if (isFlooded) stop(count(BACKLOG_MAX, 'overdue job'))
    if (isStopped()) return false
    if (startsInTurn++ === 0) setImmediate(() => (startsInTurn = 0))
    jobs += 1
    delays.add(due / MICROS_PER_MS, (cluster.now() - due) / MICROS_PER_MS)
    return true
  }
  return {
    ...cluster,
    schedule: { isStopped, waitUntil, admit },
    explainStop: () => whyStopped,
    judgeStarts: () => (isFlooded ? { isOverloaded: true, p99DelayMs: Infinity } : delays.judge(jobs)),
    send(node, id, request, onResult) {
      const open = (openRequests.get(node) ?? 0) + 1
      openRequests.set(node, open)
      if (open > connectionsMax)
        stop(
          `${count(connectionsMax, 'open request')} on ${node}${connectionsMax < BACKLOG_MAX ? ' (see ulimit -Hn)' : ''}`,
        )
      cluster.send(node, id, request, (result) => {
        openRequests.set(node, (openRequests.get(node) ?? 1) - 1)
        onResult(result)
      })
    },
  }
}
