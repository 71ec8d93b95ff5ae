/** Finds the write that was overwritten by the latest change of a request's data. */

import { addTo } from '@fourtwelve/protocol'
import { isStored, type Exchange, type Position } from '../gateway/exchanges.ts'
import { findMount } from './wrong-answers.ts'

/** A write to one of these paths can decide whether any request is allowed. */
const ACCESS_PATH = /^(?:sys\/polic(?:y|ies)|identity)\//
const ACCESS = 'access'

const nameTopic = (path: string, segment: string = ''): string => `${findMount(path)} ${segment}`

export class Overwrites {
  readonly #byStorageKey = new Map<string, Position[]>()
  /** Lists the writes to each mount, to each path segment within a mount, and to all policies and identities. */
  readonly #byTopic = new Map<string, Position[]>()
  readonly #overwritten = new Map<Position, Position>()

  /** Records a write of the client. Call it for each write, in the order in which they were sent. */
  add(write: Position): void {
    const { at, path, grant, served } = write.usual
    for (const key of (served.keys ?? []).map(String)) {
      const earlier = this.#byStorageKey.get(key)?.findLast(({ usual }) => usual.answeredAt <= at)
      if (earlier !== undefined && earlier.number > (this.#overwritten.get(write)?.number ?? 0))
        this.#overwritten.set(write, earlier)
      addTo(this.#byStorageKey, key, write)
    }
    if (!isStored(write.usual) || grant !== null) return
    for (const segment of ['', ...path.split('/')]) addTo(this.#byTopic, nameTopic(path, segment), write)
    if (ACCESS_PATH.test(path)) addTo(this.#byTopic, ACCESS, write)
  }

  /**
   * Finds the latest write up to `last` that concerns a request, and returns the write that it has overwritten. The
   * active node does not say which storage keys it has read, so this takes a write to the same name, or else to the
   * mount. If that write has overwritten nothing, it takes the latest change of a policy or an identity.
   */
  find({ path, at }: Exchange, last: Position): Position | null {
    const findLatest = (topic: string): Position | undefined =>
      this.#byTopic.get(topic)?.findLast(({ usual }) => usual.answeredAt <= at && usual.at <= last.usual.at)
    const ofData = findLatest(nameTopic(path, path.slice(path.lastIndexOf('/') + 1))) ?? findLatest(nameTopic(path))
    const [overwritten = null] = [ofData, findLatest(ACCESS)].flatMap(
      (write) => (write && this.#overwritten.get(write)) ?? [],
    )
    return overwritten
  }
}
