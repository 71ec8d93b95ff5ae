/** Simulates a one-way channel between two nodes. Messages arrive in order, and a cut drops the messages in flight. */

import type { Micros } from '@fourtwelve/protocol'

export interface PeerLink {
  /** Delivers after the delay of the network plus `extraDelay`, unless the link is cut before. */
  send(detail: number, deliver: () => void, extraDelay?: number): void
  cut(): void
  heal(): void
}

export function createPeerLink(
  delay: () => Micros,
  now: () => Micros,
  after: (delay: Micros, detail: number, run: () => void) => void,
): PeerLink {
  let lastArrival = 0
  let cuts = 0
  let isCut = false
  return {
    send(detail, deliver, extraDelay = 0) {
      if (isCut) return
      const cutsBefore = cuts
      lastArrival = Math.max(lastArrival, now() + delay() + extraDelay)
      after((lastArrival - now()) as Micros, detail, () => {
        if (cuts === cutsBefore) deliver()
      })
    },
    cut() {
      isCut = true
      cuts += 1
      // Lost messages do not delay later ones.
      lastArrival = 0
    },
    heal() {
      isCut = false
    },
  }
}
