/**
 * Parses thresholds (`http_412{client:ci}`: `rate<0.05`) and the conditions of `must_happen` (`http_412 >= 1`).
 * The limit has the unit of its metric: a count, a rate from 0 to 1, or Micros.
 */

import { explainUnknownUnit, formatDuration, micros, parseDuration } from '@fourtwelve/protocol'
import { isMetricName, METRIC_NAMES, METRICS, type MetricKind, type MetricName } from './metrics.ts'
import { closestMatch, listNearest } from '../problems/closest-match.ts'

export interface MetricReference {
  readonly name: MetricName
  /** The client to measure, or null for all clients. */
  readonly client: string | null
}

export type Aggregate =
  | { readonly kind: 'count' | 'rate' | 'avg' | 'min' | 'med' | 'max' }
  | { readonly kind: 'percentile'; readonly percent: number }

export type Comparator = '<' | '<=' | '>' | '>=' | '==' | '!='

export interface Threshold {
  /** The threshold as the file states it, such as `latency{client:ci} p(99)<2500ms`. */
  readonly text: string
  /** The key in the file: `latency{client:ci}`. */
  readonly reference: string
  readonly metric: MetricReference
  readonly aggregate: Aggregate
  readonly comparator: Comparator
  readonly limit: number
}

/** A condition of `must_happen`, such as `http_412 >= 1`. */
export interface CountCondition {
  readonly text: string
  readonly metric: MetricReference
  readonly comparator: Comparator
  readonly limit: number
}

export interface ExpressionError {
  readonly error: string
  readonly suggestion: string | null
}

export function isWithinLimit(value: number, comparator: Comparator, limit: number): boolean {
  switch (comparator) {
    case '<':
      return value < limit
    case '<=':
      return value <= limit
    case '>':
      return value > limit
    case '>=':
      return value >= limit
    case '==':
      return value === limit
    case '!=':
      return value !== limit
  }
}

/**
 * Returns whether a single request or job can break the threshold, however many others there are. This is true for
 * `count==0` or a limit on the maximum, but not for a percentile.
 */
export const isAbsolute = ({ aggregate: { kind }, comparator, limit }: Threshold): boolean =>
  kind === 'max'
    ? comparator === '<' || comparator === '<='
    : (kind === 'count' || kind === 'rate') &&
      (comparator === '<' ? kind === 'count' && limit === 1 : ['<=', '=='].includes(comparator) && limit === 0)

/**
 * Returns whether the threshold limits a share of the jobs or requests, as `rate<0.05` and `p(99)<1s` do. A limit that
 * every share meets, such as `rate<=1`, does not count.
 */
export function limitsShare(threshold: Threshold): boolean {
  const { aggregate, comparator, limit } = threshold
  if (aggregate.kind !== 'rate') return aggregate.kind === 'percentile' || aggregate.kind === 'med'
  const isAlwaysMet = comparator !== '!=' && [0, 1].every((share) => isWithinLimit(share, comparator, limit))
  return !isAlwaysMet && !isAbsolute(threshold)
}

/** Returns whether a condition only sets a maximum, as `count<5` and `count==0` do. */
export const isUpperLimit = ({ comparator, limit }: Pick<Threshold, 'comparator' | 'limit'>): boolean =>
  comparator === '<' || comparator === '<=' || (comparator === '==' && limit === 0)

/** Formats a measured time. The time of failed jobs is infinite. */
export const formatMeasuredTime = (time: number): string =>
  Number.isFinite(time) ? formatDuration(micros(Math.round(time))) : 'no time, because jobs failed'

const REFERENCE = /^\s*([A-Za-z0-9_-]+)\s*(?:\{\s*client\s*:\s*([A-Za-z0-9_-]+)\s*\})?\s*$/

/** Parses a metric with an optional client, such as `http_412` or `latency{client:ci}`. */
export function parseMetricReference(text: string): MetricReference | ExpressionError {
  const parts = REFERENCE.exec(text)
  const name = parts?.[1]
  if (name === undefined) return fail(`must be a metric such as http_412 or http_412{client:name}, not "${text}"`)
  if (!isMetricName(name)) {
    const suggestion = closestMatch(name, METRIC_NAMES)
    return fail(
      `unknown metric "${name}"${suggestion === null ? `: ${listNearest(name, METRIC_NAMES, 'metrics')}` : ''}`,
      suggestion,
    )
  }
  const client = parts?.[2] ?? null
  if (client !== null && !METRICS[name].perClient)
    return fail(`${name} is a metric of the cluster, not of a client`, name)
  return { name, client }
}

const THRESHOLD = /^\s*(?:([a-z]+)|p\(\s*(\d{1,3}(?:\.\d{1,6})?)\s*\))\s*(<=|>=|==|!=|<|>)\s*(\S+(?: %)?)\s*$/
const PERCENTAGE = /^(\d*\.?\d+) ?%$/

/** Parses a threshold from a `reference` such as `http_412{client:ci}` and a `condition` such as `rate<0.05`. */
export function parseThreshold(reference: string, condition: string): Threshold | ExpressionError {
  const metric = parseMetricReference(reference)
  if ('error' in metric) return metric
  const { kind } = METRICS[metric.name]
  const parts = THRESHOLD.exec(condition)
  const comparator = comparatorOf(parts?.[3])
  if (parts === null || comparator === null)
    return fail(`must be a condition such as ${EXAMPLES[kind]}, not "${condition}"`)
  const aggregate = aggregateOf(parts[1], parts[2])
  if (aggregate === null || !AGGREGATES[kind].includes(aggregate.kind)) {
    const known = AGGREGATES[kind].map((name) => (name === 'percentile' ? 'p(N)' : name))
    const given = parts[1] ?? `p(${parts[2]})`
    return fail(`${metric.name} has no ${given}: use ${known.join(', ')}`, closestMatch(given, known))
  }
  const written = parts[4] ?? ''
  if (aggregate.kind === 'count' && kind === 'rate' && PERCENTAGE.test(written))
    return fail(`a count is no percentage: write rate${comparator}${written}`)
  // `1.1%` is parsed as `1.1e-2`, which equals `0.011` exactly. A division by 100 could round differently.
  const limit = limitOf(kind, aggregate.kind === 'rate' ? written.replace(PERCENTAGE, '$1e-2') : written)
  if (typeof limit !== 'number') return limit
  const mistake = explainWrongScale(aggregate, comparator, limit)
  if (mistake !== null) return fail(mistake)
  return { text: `${reference.trim()} ${condition.trim()}`, reference, metric, aggregate, comparator, limit }
}

/** Finds a condition that confuses a percentage with a share from 0 to 1. */
function explainWrongScale(aggregate: Aggregate, comparator: Comparator, limit: number): string | null {
  if (aggregate.kind === 'rate' && (limit < 0 || limit > 1))
    return `${limit} is outside the range of a rate, 0 to 1 or 100%: write rate${comparator}${limit > 1 && limit <= 100 ? limit : 5}%`
  if (aggregate.kind !== 'percentile' || aggregate.percent >= 1) return null
  const { percent } = aggregate
  return `p(${percent}) covers only the fastest ${percent}%: write ${percent === 0 ? 'min' : `p(${Number(`${percent}e2`)})`}`
}

const COUNT_CONDITION = /^\s*([^<>=!]+?)\s*(<=|>=|==|!=|<|>)\s*(\S+)\s*$/

/** Parses a condition such as `http_412 >= 1`. */
export function parseCountCondition(text: string): CountCondition | ExpressionError {
  const parts = COUNT_CONDITION.exec(text)
  const comparator = comparatorOf(parts?.[2])
  if (parts === null || comparator === null) return fail(`must be a condition such as "http_412 >= 1", not "${text}"`)
  const metric = parseMetricReference(parts[1] ?? '')
  if ('error' in metric) return metric
  if (isTime(METRICS[metric.name].kind)) return fail(`${metric.name} is a time, not a count: use a threshold`)
  const limit = limitOf('counter', parts[3] ?? '')
  if (typeof limit !== 'number') return limit
  return { text: text.trim(), metric, comparator, limit }
}

export const AGGREGATES: Readonly<Record<MetricKind, readonly Aggregate['kind'][]>> = {
  counter: ['count'],
  rate: ['count', 'rate'],
  latency: ['avg', 'min', 'med', 'max', 'percentile'],
  outage: ['max'],
}

const EXAMPLES: Readonly<Record<MetricKind, string>> = {
  counter: '"count>=1"',
  rate: '"rate<5%" or "count>=1"',
  latency: '"p(99)<2500ms" or "max<3s"',
  outage: '"max<3s"',
}

const COMPARATORS: readonly Comparator[] = ['<', '<=', '>', '>=', '==', '!=']
const SIMPLE_AGGREGATES = ['count', 'rate', 'avg', 'min', 'med', 'max'] as const

const comparatorOf = (text: string | undefined): Comparator | null =>
  COMPARATORS.find((known) => known === text) ?? null

function aggregateOf(word: string | undefined, percent: string | undefined): Aggregate | null {
  if (percent !== undefined) return Number(percent) <= 100 ? { kind: 'percentile', percent: Number(percent) } : null
  const kind = SIMPLE_AGGREGATES.find((known) => known === word)
  return kind === undefined ? null : { kind }
}

function limitOf(kind: MetricKind, text: string): number | ExpressionError {
  const limit = isTime(kind) ? parseDuration(text) : Number(text)
  if (limit !== null && Number.isFinite(limit)) return limit
  const fix = isTime(kind) ? (explainUnknownUnit(text) ?? 'use a duration such as 2500ms') : 'use a number'
  return fail(`invalid limit "${text}": ${fix}`)
}

const isTime = (kind: MetricKind): boolean => kind === 'latency' || kind === 'outage'

const fail = (error: string, suggestion: string | null = null): ExpressionError => ({ error, suggestion })
