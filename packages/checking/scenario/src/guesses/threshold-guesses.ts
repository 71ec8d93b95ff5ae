/** Corrects guesses in the `expect` of a file. Only a condition that the parser accepts is advised. */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { parseMetricReference, parseThreshold } from '../model/metric-expression.ts'
import { write, type Mapping } from './draft.ts'
import { isList, isText, translate } from './values.ts'

const METRIC_WORDS = {
  failed_jobs: ['failed', 'failures', 'errors', 'error_rate', 'failure_rate', 'fail_rate'],
  stale_reads: ['stale'],
  http_412: ['412', '412s'],
}

type Thresholds = Readonly<Record<string, readonly string[]>>

export function correctThresholds(file: Mapping): void {
  file.correctKeys(['thresholds'], (thresholds) => ({
    entries: { expect: { thresholds } },
    advice: 'move it to `expect.thresholds`',
  }))
  file.correctValue('expect', (value) => {
    const thresholds = readSentences(value)
    return thresholds && write({ expect: { thresholds } })
  })
  const expect = file.child('expect')
  if (expect === undefined) return
  expect.correctKeys(Object.keys(expect.value), (value, key) => {
    const thresholds = readThreshold(key, value)
    return thresholds && write({ thresholds })
  })
  expect.correctValue('must_happen', (value) =>
    isText(value) ? write({ must_happen: [/[<>=]/.test(value) ? value : `${value} >= 1`] }) : undefined,
  )
  expect.correctValue('thresholds', (value) => {
    const thresholds = readSentences(value)
    return thresholds && write({ thresholds })
  })
  const thresholds = expect.child('thresholds')
  for (const key of Object.keys(thresholds?.value ?? {}))
    thresholds?.correctValue(key, (value) => {
      const right = isList(value) && value.every((one) => isValid(key, one)) ? undefined : readThreshold(key, value)
      // With the list in place, the next check says what else is wrong with the threshold.
      return right === undefined ? (isText(value) ? write({ [key]: [value] }) : undefined) : write(right)
    })
}

const isValid = (metric: string, condition: JsonValue): boolean =>
  isText(condition) && !('error' in parseThreshold(metric, condition))

/** Reads a list such as `[failed_jobs < 5%, latency p99 < 1s]`. */
function readSentences(value: JsonValue): Thresholds | undefined {
  if (!isList(value) || value.length === 0) return undefined
  const all = new Map<string, readonly string[]>()
  for (const item of value) {
    const [, name = '', rest = ''] = (isText(item) && /^(\w+(?:\{[^}]*\})?)[ .]*(.*)$/.exec(item)) || []
    const [key = name, condition = rest] = isJsonObject(item) ? (Object.entries(item)[0] ?? []) : []
    const read = readThreshold(key, condition)
    if (read === undefined) return undefined
    for (const [metric, conditions] of Object.entries(read))
      all.set(metric, [...(all.get(metric) ?? []), ...conditions])
  }
  return Object.fromEntries(all)
}

function readThreshold(key: string, value: JsonValue): Thresholds | undefined {
  const success = key.startsWith('success') && isText(value) ? /^(?:rate)? ?(>=?)? ?([\d.]+) ?%$/.exec(value) : null
  if (success !== null)
    return readThreshold(
      'failed_jobs',
      `${success[1] === '>' ? '<' : '<='}${Number((100 - Number(success[2])).toFixed(6))}%`,
    )
  const isPercentile = /^p\d+$/.test(key)
  const metric = isPercentile ? 'latency' : (translate(METRIC_WORDS, key) ?? key)
  if ('error' in parseMetricReference(metric)) return undefined
  const texts = listConditions(isPercentile ? { [key]: value } : value)
  const conditions = texts.flatMap((text) => listReadings(text).find((one) => isValid(metric, one)) ?? [])
  return texts.length > 0 && conditions.length === texts.length ? { [metric]: conditions } : undefined
}

/** Returns a text for each condition. `{ p99: 1s }` gives `p99 1s`. */
function listConditions(value: JsonValue): readonly string[] {
  if (isJsonObject(value))
    return Object.entries(value).flatMap(([key, inner]) => listConditions(inner).map((text) => `${key} ${text}`))
  return isList(value) ? value.flatMap(listConditions) : [String(value)]
}

const CONDITION = /^(?:p\(?([\d.]+)\)?|([a-z]+))? ?(<=|>=|==|=|<|>)? ?([\d.]+) ?(%|[a-zµ]*)$/

/** Returns the conditions that a text can mean, the most likely first. A bare limit is a maximum. */
function listReadings(text: string): readonly string[] {
  const [isMatch, percent, word, sign, number = '', unit = ''] =
    CONDITION.exec(text.trim().replaceAll(/\s+/g, ' ')) ?? []
  if (isMatch === undefined) return [text]
  const comparator = sign === '=' ? '==' : (sign ?? (Number(number) === 0 ? '==' : word === 'min' ? '>=' : '<='))
  const guessed = unit === '%' || (unit === '' && number.includes('.')) ? 'rate' : unit === '' ? 'count' : 'max'
  const stated = percent === undefined ? word : `p(${percent})`
  // For a count, `max: 3` and `min: 1` state the direction of the limit.
  const aggregates = stated === undefined ? [guessed] : word === 'max' || word === 'min' ? [stated, guessed] : [stated]
  return aggregates.map((aggregate) => `${aggregate}${comparator}${number}${unit}`)
}
