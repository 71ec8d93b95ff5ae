/** Starts the jobs of a live run when they are due, and stops them if this machine falls too far behind. */

import { DelayTally, type MachineLoad } from '@fourtwelve/benchmark/overload'
import { micros, MICROS_PER_MS, sum, type Micros, type NodeId } from '@fourtwelve/protocol'
import type { Cluster, Schedule } from '@fourtwelve/runtime-contract'
import { count } from '@fourtwelve/text'
import { lacksSpareFiles, namesOpenFiles, OPEN_FILES_WARNING } from './open-files.ts'

/** Arrivals stop when a client has more overdue jobs than this, or a node more requests without a response. */
export const BACKLOG_MAX = 8_000
/** One turn of the event loop starts at most this many overdue jobs, so that responses free connections in between. */
const STARTS_PER_TURN_MAX = 16

export interface ScheduledCluster extends Cluster {
  readonly schedule: Schedule
  judgeStarts(): MachineLoad
  /** Says why the arrivals have stopped, or returns null if they have not. */
  explainStop(): string | null
}

/** Calls `then` when the cluster's clock has reached `time`. It checks the clock, because a timer can fire early. */
export function callAt(cluster: Cluster, time: number, then: () => void): void {
  const rest = time - cluster.now()
  if (rest > 0) cluster.after(micros(rest), () => callAt(cluster, time, then))
  else then()
}

/** `connectionsMax` is the number of connections that this process can open to all nodes together. */
export function addSchedule(cluster: Cluster, connectionsMax: number): ScheduledCluster {
  const delays = new DelayTally()
  const waiting = new Set<() => void>()
  const openRequests = new Map<NodeId, number>()
  /** A node keeps as many connections as it has ever had open requests. */
  const connections = new Map<NodeId, number>()
  let jobs = 0
  let startsInTurn = 0
  let isFlooded = false
  let isOutOfFiles = false
  let whyStopped: string | null = null
  const isStopped = (): boolean => whyStopped !== null

  const stop = (backlog: string): void => {
    if (isStopped()) return
    whyStopped = `The backlog reached its limit of ${backlog}, so no further job started.`
    for (const wake of waiting) setImmediate(wake)
  }
  const waitUntil = (time: Micros, then: () => void): void => {
    const wake = (): void => {
      if (waiting.delete(wake)) then()
    }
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
    explainStop: () => (isOutOfFiles ? `${OPEN_FILES_WARNING} ${whyStopped}` : whyStopped),
    judgeStarts: () => ({ ...delays.judge(jobs), ...(isFlooded && { isOverloaded: true }) }),
    send(node, id, request, onResult) {
      const open = (openRequests.get(node) ?? 0) + 1
      openRequests.set(node, open)
      if (open > BACKLOG_MAX) stop(`${count(BACKLOG_MAX, 'open request')} on ${node}`)
      else if (open > (connections.get(node) ?? 0)) {
        connections.set(node, open)
        isOutOfFiles ||= sum([...connections.values()]) > connectionsMax
        if (isOutOfFiles) stop(count(connectionsMax, 'open request'))
      }
      cluster.send(node, id, request, (result) => {
        openRequests.set(node, (openRequests.get(node) ?? 1) - 1)
        // Files can run out below `connectionsMax`, because other clusters may run in this process.
        if (result.kind === 'lost' && !isOutOfFiles && (namesOpenFiles(result.reason) || lacksSpareFiles())) {
          isOutOfFiles = true
          stop('open files')
        }
        onResult(result)
      })
    },
  }
}
