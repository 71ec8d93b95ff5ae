/**
 * The health checks of a load balancer: a node is healthy if its last check returned 200. At most one periodic check
 * per node runs.
 */

import type { NodeId } from '@fourtwelve/protocol'
import { fetchStatus } from './local-request.ts'
import { startRunningTimeout } from './server/running-timeout.ts'

/** The interval is shorter than in most load balancers (2 s or more), to keep tests fast. */
const CHECK_INTERVAL_MS = 250
const CHECK_TIMEOUT_MS = 1_000

export interface HealthChecks {
  /** Resolves when every node has been checked once. */
  readonly first: Promise<void>
  healthy(): readonly CheckedNode[]
  /** The last status of each node; null without a response. */
  statuses(): readonly (CheckedNode & { readonly status: number | null })[]
  /** Checks a node at once, and resolves when its status is up to date. */
  readonly refresh: (node: CheckedNode) => Promise<void>
  stop(): void
}

export interface CheckedNode {
  readonly node: NodeId
  /** The node's base URL, such as `http://127.0.0.1:8200`. */
  readonly address: string
}

/** Returns the status of one check, or null. The timeout counts only while both this thread and the nodes run. */
function check(url: string, readRunningTime: () => number): Promise<number | null> {
  let last = readRunningTime()
  const haveNodesRun = (): boolean => {
    const earlier = last
    last = readRunningTime()
    return last > earlier
  }
  const request = new AbortController()
  const cancelTimeout = startRunningTimeout(CHECK_TIMEOUT_MS, () => request.abort(), haveNodesRun)
  return fetchStatus(url, { signal: request.signal }).finally(cancelTimeout)
}

export function startHealthChecks(
  nodes: readonly CheckedNode[],
  path: string,
  readRunningTime: () => number,
): HealthChecks {
  const statuses = new Map<NodeId, number | null>()
  const timers = new Set<NodeJS.Timeout>()
  const newestChecks = new Map<NodeId, number>()
  let startedChecks = 0
  let isStopped = false
  const refresh = async ({ node, address }: CheckedNode): Promise<void> => {
    startedChecks += 1
    const number = startedChecks
    const status = await check(`${address}${path}`, readRunningTime)
    // A slow check must not overwrite the result of one that started later.
    if (number < (newestChecks.get(node) ?? 0)) return
    newestChecks.set(node, number)
    statuses.set(node, status)
  }
  const watch = async (checked: CheckedNode): Promise<void> => {
    await refresh(checked)
    if (isStopped) return
    const timer = setTimeout(() => {
      timers.delete(timer)
      void watch(checked)
    }, CHECK_INTERVAL_MS)
    timers.add(timer)
  }
  return {
    first: Promise.all(nodes.map(watch)).then(() => undefined),
    healthy: () => nodes.filter(({ node }) => statuses.get(node) === 200),
    statuses: () => nodes.map(({ node, address }) => ({ node, address, status: statuses.get(node) ?? null })),
    refresh,
    stop() {
      isStopped = true
      for (const timer of timers) clearTimeout(timer)
    },
  }
}
