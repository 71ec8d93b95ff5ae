/** Limits which requests keep their headers and bodies, so that the report of a long run stays small. */

import type { ExchangeText } from './exchange-text.ts'
import type { RecordedJob, RecordedRequest } from './recording.ts'
import { SEVERITY } from './worst-job.ts'

/** The most characters that the texts of all requests may have together. */
const TEXTS_LENGTH_MAX = 500_000

/** Attaches texts to requests up to the limit. Jobs with worse outcomes come first, and then earlier requests. */
export function keepTexts(
  requests: ReadonlyMap<number, RecordedRequest>,
  texts: ReadonlyMap<number, ExchangeText>,
  jobs: readonly RecordedJob[],
): readonly RecordedRequest[] {
  if (texts.size === 0) return [...requests.values()]
  const severities = new Map(
    jobs.flatMap(({ outcome, operations }) => operations.map((one) => [one, SEVERITY[outcome]] as const)),
  )
  const rate = ({ operation }: RecordedRequest): number => severities.get(operation) ?? SEVERITY.failed
  const ids = [...requests].toSorted(([, a], [, b]) => rate(b) - rate(a))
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
