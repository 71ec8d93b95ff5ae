/**
 * Delivers event notifications to the subscribers' connections on a live node. The node itself decides which
 * subscribers get each event.
 */

import type { Subscriber } from '@fourtwelve/runtime-contract'
import type { Effect, NodeEvent, RequestId } from '@fourtwelve/vault-node'

export interface Subscribers {
  add(id: RequestId, subscriber: Subscriber): void
  notify(effect: Extract<Effect, { readonly kind: 'notify' }>): void
  endAll(reason: string): void
}

export function createSubscribers(handle: (event: NodeEvent) => void): Subscribers {
  const subscribers = new Map<RequestId, Subscriber>()
  return {
    add(id, subscriber) {
      subscribers.set(id, subscriber)
      subscriber.onClosed(() => {
        subscribers.delete(id)
        handle({ kind: 'unsubscribe', id })
      })
    },
    notify({ to, notice }) {
      if (notice.kind === 'end') {
        for (const id of to) subscribers.get(id)?.end(notice.reason)
        return
      }
      const json = JSON.stringify(notice.body)
      for (const id of to) subscribers.get(id)?.send(json)
    },
    endAll(reason) {
      for (const subscriber of subscribers.values()) subscriber.end(reason)
    },
  }
}
