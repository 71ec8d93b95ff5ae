/** The outage of one failover, from the successful writes of one client for each node. Times are in milliseconds. */

export type FailoverKind = 'step-down' | 'second step-down' | 'crash'

export const WRITTEN_PATH = 'secret/data/failover'
/** The pause between a response and the client's next write. */
export const PAUSE_MS: Readonly<Record<FailoverKind, number>> = { 'step-down': 25, 'second step-down': 100, crash: 100 }
/** The time from a first step-down to the second, which falls into the sleep of the node that stepped down first. */
export const STEP_DOWN_GAP_MS = 3_000
/** Vault responds to `sys/step-down` before it stops, so a write that is sent just after that can still succeed. */
const STOPS_WITHIN_MS = 300

/** The longest time between two successful writes. */
export interface Outage {
  readonly anyNode: number
  /** The longest such time on any one of the former standbys. */
  readonly allStandbys: number
}

export class WriteTimes {
  /** The successful writes of each node. */
  readonly #writes: { readonly sentAt: number; readonly doneAt: number }[][]
  readonly #active: number
  #failedAt = Number.POSITIVE_INFINITY

  constructor(nodes: number, active: number) {
    this.#writes = Array.from({ length: nodes }, () => [])
    this.#active = active
  }

  add(node: number, sentAt: number, doneAt: number): void {
    this.#writes[node]?.push({ sentAt, doneAt })
  }

  haveAllWritten(): boolean {
    return this.#writes.every((writes) => writes.length > 0)
  }

  failedAt(time: number): void {
    this.#failedAt = time
  }

  hasRecovered(): boolean {
    return this.#writes.every(
      (writes, node) => node === this.#active || (writes.at(-1)?.sentAt ?? 0) > this.#failedAt + STOPS_WITHIN_MS,
    )
  }

  outage(): Outage {
    const times = this.#writes.map((writes) => writes.map(({ doneAt }) => doneAt))
    const standbys = times.filter((_, node) => node !== this.#active)
    return { anyNode: longestGap(times.flat()), allStandbys: Math.max(...standbys.map(longestGap)) }
  }
}

function longestGap(times: readonly number[]): number {
  const sorted = times.toSorted((a, b) => a - b)
  return Math.max(...sorted.map((time, at) => time - (sorted[at - 1] ?? time)))
}
