/** The requests of clients that have no result yet. Invariant: each gets one result. */

import type { SendResult } from '@fourtwelve/runtime-contract'
import { epoch, NO_INDEX, type Micros, type NodeId } from '@fourtwelve/protocol'
import type { RequestId } from '@fourtwelve/vault-node'
import { EVENT_KINDS } from './event-heap.ts'
import { replyDigest } from './fingerprint.ts'
import type { Kernel } from './kernel.ts'

interface OpenRequest {
  readonly onResult: (result: SendResult) => void
  readonly node: NodeId
  hasArrived: boolean
}

export interface ClientRequests {
  send(id: RequestId, node: NodeId, arrive: () => void, onResult: (result: SendResult) => void): void
  end(id: RequestId, result: SendResult): void
  /** Ends all pending requests that have arrived at this node with the result `lost`. */
  lose(node: NodeId, reason: string): void
  hasPending(): boolean
}

/** Returns a response of the HTTP server itself, which knows none of its node's indexes. */
export function answerWithoutNode(node: NodeId, status: number): SendResult {
  const indexes = { applied: NO_INDEX, nodeApplied: NO_INDEX, required: NO_INDEX, lastWritten: NO_INDEX }
  const served = { node, servedBy: node, ...indexes, epoch: epoch(0), forwarded: null, waitTimedOut: false }
  return { kind: 'reply', value: { reply: { status, index: null, body: null }, served } }
}

export function createClientRequests(
  kernel: Kernel,
  ordinalOf: (node: NodeId) => number,
  delay: () => Micros,
): ClientRequests {
  const pending = new Map<RequestId, OpenRequest>()

  const end = (id: RequestId, result: SendResult): void => {
    const open = pending.get(id)
    if (open === undefined) throw new Error(`request ${id} was never sent, or has a result already`)
    pending.delete(id)
    kernel.post(delay(), EVENT_KINDS.reply, ordinalOf(open.node), replyDigest(id, result), () => {
      kernel.disturb()
      open.onResult(result)
    })
  }

  return {
    end,
    hasPending: () => pending.size > 0,
    send(id, node, arrive, onResult) {
      const open: OpenRequest = { onResult, node, hasArrived: false }
      pending.set(id, open)
      kernel.post(delay(), EVENT_KINDS.arrive, ordinalOf(node), id, () => {
        open.hasArrived = true
        arrive()
      })
    },
    lose(node, reason) {
      for (const [id, open] of pending) if (open.node === node && open.hasArrived) end(id, { kind: 'lost', reason })
    },
  }
}
