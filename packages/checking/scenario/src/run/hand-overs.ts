/** Connects a job that writes with the jobs of other clients that wait for its write. This is called a hand-over. */

import type { JsonValue } from '@fourtwelve/protocol'
import type { Exchange } from '../evaluate/judge-read.ts'

export interface Handed {
  readonly writes: readonly Exchange[]
  /** The values that the writer's request with `hand_over` saved from its response. */
  readonly values: readonly (readonly [name: string, value: JsonValue])[]
}

/**
 * One job's write that other jobs wait for. It works like a promise: the writer calls `settle`, and the readers call
 * `wait`.
 */
export class HandOver {
  /** The value of `${session}`, which the writer's job and all jobs that wait for it share. */
  readonly session: string
  /**
   * What the writer has handed over. It is undefined until `settle`, and null if the write failed or was never sent.
   */
  #handed: Handed | null | undefined
  readonly #waiting: ((handed: Handed | null) => void)[] = []

  constructor(session: string) {
    this.session = session
  }

  /** Passes the result of the write, or null if it failed, to all waiting jobs. Calls after the first are ignored. */
  settle(handed: Handed | null): void {
    if (this.#handed !== undefined) return
    this.#handed = handed
    for (const proceed of this.#waiting.splice(0)) proceed(handed)
  }

  wait(proceed: (handed: Handed | null) => void): void {
    if (this.#handed === undefined) this.#waiting.push(proceed)
    else proceed(this.#handed)
  }
}

/** A client whose jobs are started by the jobs of another client, the writer whose write they wait for. */
export interface Reader {
  /** Starts this client's jobs for one job of the writer, which will begin in `writerBeginsIn` microseconds. */
  pair(handOver: HandOver, writerBeginsIn: number): void
  /** Notifies this client that one of its writers has finished and will start no more jobs. */
  loseWriter(): void
}
