/** Polls a link's apply gate in simulated time, and releases each entry as soon as its lag has elapsed. */

import type { ApplyGate } from '@fourtwelve/runtime-contract'
import { micros, type Micros, type WalIndex } from '@fourtwelve/protocol'

export interface GateTimer {
  gate(): ApplyGate
  replace(gate: ApplyGate): void
  /** Releases the entries that are due, and schedules the next poll. Call this after every change to the gate. */
  poll(): void
  /** Releases everything this much later than the gate allows. */
  delay(by: Micros): void
  /** Returns the current lag, including all delays. */
  findLag(): Micros
}

/** Each poll calls `release` with the highest index that is due, even if that index has not changed. */
export function createGateTimer(
  first: ApplyGate,
  now: () => Micros,
  post: (delay: Micros, detail: number, run: () => void) => void,
  release: (through: WalIndex) => void,
): GateTimer {
  let gate = first
  let nextPoll: Micros | null = null
  let gateTime = 0
  let extraDelay = 0

  const poll = (): void => {
    // The time of a gate must not go back when the delay increases.
    gateTime = Math.max(gateTime, now() - extraDelay)
    release(gate.due(micros(gateTime)))
    const due = gate.next()
    const next = due === null ? null : micros(due + extraDelay)
    if (next === null || (nextPoll !== null && nextPoll <= next && nextPoll > now())) return
    nextPoll = next
    post(micros(Math.max(0, next - now())), next, poll)
  }

  return {
    poll,
    gate: () => gate,
    findLag: () => micros(gate.findLag(now()) + extraDelay),
    replace(changed) {
      gate = changed
      nextPoll = null
    },
    delay(by) {
      extraDelay = by
      nextPoll = null
      poll()
    },
  }
}
