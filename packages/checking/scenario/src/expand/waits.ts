/** Turns the `pause` of a step into a `wait`, and the `wait` of a flow into a `pause`. */

import {
  asObject,
  formatDuration,
  micros,
  parseTypedDuration,
  sumBy,
  type JsonObject,
  type JsonValue,
} from '@fourtwelve/protocol'
import { problem } from '../problems/problem.ts'
import { isRequestRow, type Report, type Row } from './rows.ts'

export const expandPauses = (steps: readonly Row[], report: Report): readonly Row[] =>
  steps.flatMap((row) => {
    const { pause, ...value } = row.value
    if (pause === undefined || !isRequestRow(value)) return [row]
    const path = [...row.path, 'pause']
    if (Array.isArray(pause))
      report(problem(path, `steps run only once: write one duration, such as ${String(pause[0])}`))
    return [
      { value: { wait: pause }, path },
      { ...row, value },
    ]
  })

interface ExpandedFlow {
  readonly flow: readonly Row[]
  /** The client's `arrival`, with any wait after the last request. */
  readonly arrival: JsonValue
}

/**
 * A job ends with its last response, so a wait after it only delays the next job of a closed loop. A `wait_until`
 * stays in the flow, and so does any `wait` before it.
 */
export function expandWaits(rows: readonly Row[], arrival: JsonValue, report: Report): ExpandedFlow {
  const flow: Row[] = []
  let waits: Row[] = []
  for (const row of rows) {
    if (!isRequestRow(row.value)) {
      waits.push(row)
      continue
    }
    const { after, pause } = row.value
    const [first] = waits
    if (first !== undefined && after !== undefined) {
      const fix = 'to wait after that write, give the request a `pause` instead'
      report(problem(first.path, `the next request already waits for its hand-over (\`after\`): ${fix}`))
    }
    const kept = waits.findLastIndex(isWaitUntil) + 1
    const pauses = waits.slice(kept)
    const add = (time: JsonValue): string => addWaits(time, pauses)
    const longer = Array.isArray(pause) ? pause.map(add) : add(pause ?? 0)
    flow.push(...waits.slice(0, kept), pauses.length === 0 ? row : { ...row, value: { ...row.value, pause: longer } })
    waits = []
  }
  const loop: JsonObject = asObject(arrival)
  if (waits.length === 0 || loop['closed'] !== true) return { flow, arrival }
  for (const { path } of waits.filter(isWaitUntil))
    report(problem(path, 'a job ends with its last response: move `wait_until` before a request'))
  return { flow, arrival: { ...loop, think: addWaits(loop['think'] ?? 0, waits) } }
}

const isWaitUntil = ({ value }: Row): boolean => value['wait_until'] !== undefined

const readTime = (time: JsonValue | undefined): number =>
  typeof time === 'string' ? (parseTypedDuration(time) ?? 0) : 0

function addWaits(time: JsonValue, waits: readonly Row[]): string {
  const total = micros(
    Math.min(Number.MAX_SAFE_INTEGER, readTime(time) + sumBy(waits, ({ value }) => readTime(value['wait']))),
  )
  const rounded = formatDuration(total)
  return parseTypedDuration(rounded) === total ? rounded : `${total}us`
}
