import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { formatDuration, micros } from '@fourtwelve/protocol'
import {
  isWithinLimit,
  METRIC_NAMES,
  METRICS,
  parseMetricReference,
  parseThreshold,
  parseCountCondition,
  type Comparator,
} from '@fourtwelve/scenario'

const comparators: readonly Comparator[] = ['<', '<=', '>', '>=', '==', '!=']
const space = fc.constantFrom('', ' ', '  ')
const names = METRIC_NAMES.filter((name) => ['counter', 'rate'].includes(METRICS[name as keyof typeof METRICS].kind))

test('parses must-happen conditions with any spaces', () => {
  fc.assert(
    fc.property(
      fc.constantFrom(...names),
      fc.constantFrom(...comparators),
      fc.nat(),
      space,
      space,
      (name, comparator, limit, before, after) => {
        const condition = parseCountCondition(`${before}${name}${before}${comparator}${after}${limit}${after}`)
        expect(condition).toMatchObject({ metric: { name, client: null }, comparator, limit })
      },
    ),
  )
})

test('parses thresholds on durations', () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 10_000_000_000 }), fc.constantFrom(...comparators), (time, comparator) => {
      const text = `p(99)${comparator}${formatDuration(micros(time))}`
      expect(parseThreshold('latency{client:ci-1}', text)).toMatchObject({
        metric: { name: 'latency', client: 'ci-1' },
        aggregate: { kind: 'percentile', percent: 99 },
        comparator,
        limit: time,
      })
    }),
  )
})

test.each([
  ['rate<5%', 0.05],
  ['rate < 0.7 %', 0.007],
  ['rate<=100%', 1],
])('%s has the limit %f', (condition, limit) => {
  expect(parseThreshold('failed_jobs', condition)).toMatchObject({ limit })
})

test('never throws', () => {
  fc.assert(
    fc.property(fc.string(), fc.string(), (a, b) => {
      parseMetricReference(a)
      parseCountCondition(a)
      parseThreshold('latency', a)
      parseThreshold(a, b)
    }),
  )
})

describe('aggregates of a metric', () => {
  test.each([
    ['requests', 'count>=1', true],
    ['requests', 'rate<0.5', false],
    ['http_412', 'rate<0.05', true],
    ['http_412', 'count==0', true],
    ['http_412', 'max<3', false],
    ['latency', 'max<3', false],
    ['latency', 'max<3s', true],
    ['latency', 'avg<3ms', true],
    ['latency', 'p(50)<3ms', true],
    ['latency', 'p(100.5)<3ms', false],
    ['latency', 'count<3', false],
    ['write_outage', 'max<3s', true],
    ['write_outage', 'max<3', false],
    ['write_outage', 'avg<3s', false],
    ['elections', 'count==1', true],
    ['http_412{client:}', 'rate<0.05', false],
    ['http_412{server:x}', 'rate<0.05', false],
    ['http_412', 'rate<', false],
    ['http_412', 'rate<Infinity', false],
    ['http_412', 'rate=<0.1', false],
  ])('%s: %s', (metric, condition, isGood) => {
    expect('error' in parseThreshold(metric, condition)).toBe(!isGood)
  })
})

test('every metric has a help text, and `rate` if it is a share', () => {
  for (const name of METRIC_NAMES) {
    const metric = METRICS[name as keyof typeof METRICS]
    expect(metric.help).toMatch(/^[A-Z].*\.$/)
    expect(metric.kind === 'rate').toBe(metric.shareOf !== null)
    expect('error' in parseThreshold(name, 'rate<0.5')).toBe(metric.kind !== 'rate')
  }
})

test.each<[Comparator, boolean, boolean, boolean]>([
  ['<', true, false, false],
  ['<=', true, true, false],
  ['>', false, false, true],
  ['>=', false, true, true],
  ['==', false, true, false],
  ['!=', true, false, true],
])('%s is %j below, %j at and %j above the limit', (comparator, below, at, above) => {
  expect([1, 2, 3].map((value) => isWithinLimit(value, comparator, 2))).toEqual([below, at, above])
})
