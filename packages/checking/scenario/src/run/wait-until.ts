/** Waits for a condition of a cluster, in simulated or real time. */

import { activeNode, type Cluster } from '@fourtwelve/runtime-contract'
import { clusterOf, micros, MICROS_PER_MS, type ClusterName, type Micros, type NodeId } from '@fourtwelve/protocol'

/**
 * `wait_until` polls at this interval, or at a thousandth of the time that it has waited if that is longer, so that
 * long waits stay cheap.
 */
const POLL_INTERVAL: Micros = micros(MICROS_PER_MS)
const POLL_SHARE = 1_000
/** If the machine stalls or sleeps, a poll runs late. At most this much of that delay counts toward a timeout. */
const POLL_LATENESS_MAX: Micros = micros(100 * MICROS_PER_MS)

/** Calls `then` at this time of the run, or earlier if the arrivals of a live run have stopped. */
export function waitUntil(cluster: Cluster, time: Micros, then: () => void): void {
  if (cluster.schedule === undefined) cluster.after(micros(Math.max(0, time - cluster.now())), then)
  else cluster.schedule.waitUntil(time, then)
}

/** Calls `then` when the cluster's state shows all earlier faults and requests, which is at once in a simulation. */
export const whenSettled = (cluster: Cluster, then: () => void): void =>
  cluster.settle === undefined ? then() : cluster.settle(then)

/** Polls `isTrue`, and calls `done(true)` as soon as it holds, or `done(false)` after the timeout. */
export function pollUntil(
  cluster: Cluster,
  isTrue: () => boolean,
  timeout: Micros,
  done: (isTrue: boolean) => void,
): void {
  let waited = 0
  const poll = (): void => {
    if (isTrue()) return done(true)
    if (waited >= timeout) return done(false)
    const delay = micros(Math.max(POLL_INTERVAL, Math.ceil(waited / POLL_SHARE)))
    const polledAt = cluster.now()
    cluster.after(delay, () => {
      waited += Math.min(cluster.now() - polledAt, delay + POLL_LATENESS_MAX)
      poll()
    })
  }
  poll()
}

/**
 * Returns a function that checks whether the node has applied everything that its cluster, and its primary if it has
 * one, had committed when `hasApplied` was called.
 */
export function hasApplied(cluster: Cluster, node: NodeId): () => boolean {
  const statuses = cluster.state()
  const committedIn = (name: ClusterName): number => {
    const active = activeNode(statuses, name)
    const known = statuses.filter((status) =>
      active === null ? clusterOf(status.node) === name : status.node === active,
    )
    return Math.max(0, ...known.map(({ committed }) => committed))
  }
  const target = committedIn(clusterOf(node))
  const primary = statuses.find((status) => status.node === node)?.primary
  const ofPrimary = primary === undefined ? 0 : committedIn(primary.cluster)
  return () => {
    const status = cluster.state().find((other) => other.node === node)
    if (status === undefined || !status.running || status.applied < target) return false
    return status.primary === undefined || status.primary.applied >= ofPrimary
  }
}
