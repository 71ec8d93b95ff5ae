/**
 * Makes the load balancer notice a failure only at its next periodic check, as a real one does. A request in between
 * reaches the failed node. A recovery counts at once, so a 503 means that the check would fail on every node.
 */

import type { BalancedNode } from '@fourtwelve/http/balancer'
import { CHECK_INTERVAL_MS } from '@fourtwelve/live/shared-state'

const HEALTHY = 200

export interface HealthChecks {
  readonly readNodes: () => readonly BalancedNode[]
  stop(): void
}

/** `countResets` returns how often the cluster was replaced, because a check says nothing about a later cluster. */
export function startHealthChecks(readNodes: () => readonly BalancedNode[], countResets: () => number): HealthChecks {
  let checked: readonly BalancedNode[] = []
  let resets = 0
  const check = (): void => {
    resets = countResets()
    checked = readNodes()
  }
  check()
  const timer = setInterval(check, CHECK_INTERVAL_MS)
  return {
    readNodes() {
      if (resets !== countResets()) check()
      return readNodes().map((node, at) => (checked[at]?.health === HEALTHY ? { ...node, health: HEALTHY } : node))
    },
    stop: () => clearInterval(timer),
  }
}
