/** Which requests keep their texts: a report of a long run would be as large as all that was sent. */

import type { ExchangeText } from './exchange-text.ts'
import type { RecordedJob, RecordedRequest } from './recording.ts'

/** Characters of all of them together. */
const TEXTS_LENGTH_MAX = 500_000

/** Those of jobs that succeeded are left out first, from the last one on. */
export function keepTexts(
  requests: ReadonlyMap<number, RecordedRequest>,
  texts: ReadonlyMap<number, ExchangeText>,
  jobs: readonly RecordedJob[],
): readonly RecordedRequest[] {
  if (texts.size === 0) return [...requests.values()]
  const succeeded = new Set(jobs.flatMap(({ outcome, operations }) => (outcome === 'right' ? operations : [])))
  const ids = [...requests].toSorted(
    ([, a], [, b]) => Number(succeeded.has(a.operation)) - Number(succeeded.has(b.operation)),
  )
  const kept = new Set<number>()
  let length = 0
  for (const [id] of ids) {
    const text = texts.get(id)
    if (text === undefined) continue
    length += text.request.length + text.response.length
    if (length > TEXTS_LENGTH_MAX) break
    kept.add(id)
  }
  return Array.from(requests, ([id, request]) => {
    const text = kept.has(id) ? texts.get(id) : undefined
    return text === undefined ? request : { ...request, text }
  })
}
