/** Indexes the writes of a log by path, to find the writes before and after a read. */

import { countLeading } from '@fourtwelve/protocol'
import { consultsPath, isDeletion, isWrite } from '../log/operation.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'

/**
 * The most writes to one path that are examined before or after a read. Only a path that is written in a tight loop has
 * more concurrent writes.
 */
const NEIGHBORS_MAX = 64

/**
 * Whether a request depends on data that other tokens can write. A cubbyhole is excluded, because each token has its
 * own.
 */
export const readsShared = ({ operation }: LoggedRequest): boolean =>
  consultsPath(operation) && operation.engine !== 'cubbyhole'

export class WriteIndex {
  readonly #log: RequestLog
  /**
   * The path of each write. `#paths`, `#ends` and `#rows` are parallel arrays, sorted by path and then by the time of
   * the response. A deletion counts as a write.
   */
  readonly #paths: Float64Array
  readonly #ends: Float64Array
  readonly #rows: Uint32Array

  constructor(log: RequestLog, rows: Uint32Array) {
    this.#log = log
    const [paths, ends, written]: [number[], number[], number[]] = [[], [], []]
    for (const row of rows) {
      const { operation, path, folders, ended } = log.at(row)
      if (!isWrite(operation.action) && !isDeletion(operation)) continue
      for (const touched of [path, ...folders]) {
        paths.push(touched)
        ends.push(ended)
        written.push(row)
      }
    }
    const order = Uint32Array.from(paths.keys()).toSorted(
      (a, b) => (paths[a] ?? 0) - (paths[b] ?? 0) || (ends[a] ?? 0) - (ends[b] ?? 0),
    )
    this.#paths = Float64Array.from(order, (at) => paths[at] ?? 0)
    this.#ends = Float64Array.from(order, (at) => ends[at] ?? 0)
    this.#rows = order.map((at) => written[at] ?? 0)
  }

  /**
   * Returns the index of the first write to `path` that was answered at or after `time`, or the index at which it would
   * be inserted.
   */
  #search(path: number, time: number): number {
    return countLeading(this.#paths, (other, at) => other < path || (other === path && (this.#ends[at] ?? 0) < time))
  }

  *#walk(path: number, from: number, step: number): Iterable<LoggedRequest> {
    for (let at = from; this.#paths[at] === path && Math.abs(at - from) < NEIGHBORS_MAX; at += step)
      yield this.#log.at(this.#rows[at] ?? 0)
  }

  /**
   * Lists the writes to a request's path that were answered before the request began, the latest first. The list ends
   * after NEIGHBORS_MAX writes.
   */
  listBefore({ path, began }: LoggedRequest): Iterable<LoggedRequest> {
    return this.#walk(path, this.#search(path, began) - 1, -1)
  }

  /**
   * Lists the writes to a request's path that were answered after the request began, the earliest first. The list ends
   * after NEIGHBORS_MAX writes.
   */
  listAfter({ path, began }: LoggedRequest): Iterable<LoggedRequest> {
    return this.#walk(path, this.#search(path, began), 1)
  }

  /** Returns the number of writes to `path` that were answered before the time `before`. */
  count(path: number, before: number = Infinity): number {
    return this.#search(path, before) - this.#search(path, -Infinity)
  }
}

export function findFirst(
  requests: Iterable<LoggedRequest>,
  matches: (request: LoggedRequest) => boolean,
): LoggedRequest | null {
  for (const request of requests) if (matches(request)) return request
  return null
}
