/**
 * Measures how long requests queue at a live node. The probe is an empty connection, which the node's thread closes as
 * soon as it gets to it. Unlike a request, the probe is not held by lag or a fault, and leaves no trace in the history.
 */

import { DelayTally, type MachineLoad } from '@fourtwelve/benchmark/overload'
import { MICROS_PER_MS, type Micros } from '@fourtwelve/protocol'
import type { Cluster } from '@fourtwelve/runtime-contract'
import { connect } from 'node:net'
import { callAt } from './live-schedule.ts'

/** The probes go to the nodes in turn, at this interval. It is prime, so that they do not always coincide with jobs. */
const PROBE_MS = 37

/** Probes until the cluster's timers stop. Returns a function that judges each node's delays up to a time. */
export function watchQueues(cluster: Cluster, addresses: readonly string[]): (end: Micros) => readonly MachineLoad[] {
  const intervalMs = PROBE_MS * addresses.length
  const tallies = addresses.map((address, at) => {
    const { hostname, port } = new URL(address)
    const delays = new DelayTally()
    let dueMs = at * PROBE_MS
    const probe = (): void =>
      callAt(cluster, dueMs * MICROS_PER_MS, () => {
        // A node that is down refuses the probe, which is no delay.
        const socket = connect(Number(port), hostname).on('error', () => undefined)
        socket.on('close', record).resume().end().unref()
      })
    // The probes that were missed meanwhile count too, just as a stall delays every job that is due in it.
    const record = (): void => {
      for (const nowMs = cluster.now() / MICROS_PER_MS; dueMs <= nowMs; dueMs += intervalMs)
        delays.add(dueMs, nowMs - dueMs)
      probe()
    }
    probe()
    return delays
  })
  return (end) => tallies.map((delays) => delays.judge(end / MICROS_PER_MS / intervalMs, end / MICROS_PER_MS))
}
