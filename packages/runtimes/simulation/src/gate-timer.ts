/** Polls a link's apply gate in simulated time, and releases each entry as soon as its lag has elapsed. */

import type { LinkGate } from '@fourtwelve/runtime-contract'
import { micros, type Micros, type WalIndex } from '@fourtwelve/protocol'

export interface GateTimer {
  readonly gate: LinkGate
  /** Releases the entries that are due, and schedules the next poll. Call this after every change to the gate. */
  poll(): void
  /** Polls like `poll`, and schedules the next poll even if an earlier one is still to come. */
  restart(): void
}

/** Each poll calls `release` with the highest index that is due, even if that index has not changed. */
export function createGateTimer(
  gate: LinkGate,
  now: () => Micros,
  post: (delay: Micros, detail: number, run: () => void) => void,
  release: (through: WalIndex) => void,
): GateTimer {
  let nextPoll: Micros | null = null

  const poll = (): void => {
    release(gate.due(now()))
    const next = gate.next()
    if (next === null || (nextPoll !== null && nextPoll <= next && nextPoll > now())) return
    nextPoll = next
    post(micros(Math.max(0, next - now())), next, poll)
  }

  return {
    poll,
    gate,
    restart() {
      nextPoll = null
      poll()
    },
  }
}
