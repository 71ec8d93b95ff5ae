/**
 * Tells from responses alone whether a read is older than a write. A real server does not say what it has applied, so
 * times stand in for indexes: a value is older than a write only if it was acknowledged before that write was sent.
 */

import { getOrCreate, isJsonObject, type JsonValue, type Method } from '@fourtwelve/protocol'
import { returnsWrites } from '../plan/read-backs.ts'
import type { SandboxedRequest } from '../sandbox/state.ts'
import { bodyOf, isDoubtful, isSuccess, type Answer } from './operator.ts'

const UNBOUNDED = Number.MAX_SAFE_INTEGER
const ABSENT = 'absent'

const describeValue = (value: JsonValue | undefined): string =>
  JSON.stringify(value ?? null, (_, part: JsonValue) =>
    isJsonObject(part) ? Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1))) : part,
  )

export class WriteOrder {
  /** By path and value, the writes that are open, and when the last one was acknowledged. */
  readonly #writes = new Map<string, { open: number; acknowledged: number }>()

  /**
   * Notes a request before it is sent, and returns a function to call with the response. For a read, that function
   * returns when the write of the returned value was acknowledged, or UNBOUNDED if this is unknown.
   */
  begin(method: Method, moved: SandboxedRequest): (answer: Answer, now: number) => number {
    if (!returnsWrites(moved) || method === 'LIST' || moved.wrapTtl !== undefined) return () => UNBOUNDED
    if (method === 'GET')
      return (answer) => {
        const isAbsent = 'status' in answer && answer.status === 404
        // An error response has no value, so it is never stale.
        if (!isAbsent && !isSuccess(answer)) return UNBOUNDED
        const write = this.#writes.get(`${moved.path} ${isAbsent ? ABSENT : describeValue(bodyOf(answer)['data'])}`)
        // A value that no request of the run has written comes from `given`, and so precedes every write.
        return write === undefined ? 0 : write.open > 0 ? UNBOUNDED : write.acknowledged
      }
    const key = `${moved.path} ${method === 'DELETE' ? ABSENT : describeValue(moved.body)}`
    const write = getOrCreate(this.#writes, key, () => ({ open: 0, acknowledged: 0 }))
    write.open += 1
    return (answer, now) => {
      if (!isDoubtful(answer)) write.open -= 1
      if (isSuccess(answer)) write.acknowledged = now
      return UNBOUNDED
    }
  }
}
