/** The queue of a node that handles one request at a time. */

import { micros, type Micros, type VaultRequest } from '@fourtwelve/protocol'
import { workKind, type NodeState } from '@fourtwelve/vault-node'
import type { ServiceTimes } from './simulation-options.ts'

/** The maximum number of requests in a node's queue. The node rejects any further request. */
const QUEUE_MAX = 100_000

export interface ServiceQueue {
  /** Queues a request, and returns the time until it is finished, or null if the queue is full. */
  admit(now: Micros, serviceTime: Micros): Micros | null
  /** Frees the place of an admitted request that has finished. */
  finish(): void
}

export function createServiceQueue(): ServiceQueue {
  let busyUntil = 0
  let waiting = 0
  return {
    admit(now, serviceTime) {
      if (waiting >= QUEUE_MAX) return null
      waiting += 1
      busyUntil = Math.max(now, busyUntil) + serviceTime
      return micros(busyUntil - now)
    },
    finish() {
      waiting -= 1
    },
  }
}

/** How long a request keeps a node busy. It depends on the kind of work, not on the result. */
export function serviceTimeOf(times: ServiceTimes, node: NodeState, request: VaultRequest): Micros {
  // Most clusters have no service times: skip the lookup.
  if (times.read === times.write && times.write === times.login) return times.read
  return times[workKind(node, request)]
}
