import { expect, test } from 'vitest'
import { isDistorted } from '../../dist/runners/stalls.js'

const P99 = { kind: 'percentile', percent: 99 }
const createJob = (fromMs, timeMs, client = 'app') => ({ client, fromMs, toMs: fromMs + timeMs, timeMs })
/** One job starts in each second. The first takes `firstMs`, and the others `usualMs`. */
const listJobs = (usualMs, firstMs) =>
  Array.from({ length: 50 }, (_, at) => createJob(1000 * at, at === 0 ? firstMs : usualMs))

test.each([
  ['a stall that holds a job up', 105, 224, [[100, 220]], true],
  ['a stall that costs a further retry', 355, 755, [[0, 100]], true],
  ['the end of a stall that falls on a quick job', 4, 30, [[-74, 26]], true],
  ['a stall between the jobs', 105, 224, [[500, 800]], false],
  ['a stall that is small beside the retries', 900, 950, [[0, 100]], false],
  [
    'one short delay that three threads have seen',
    100,
    130,
    [
      [0, 45],
      [0, 45],
      [5, 45],
    ],
    false,
  ],
  ['no stall', 4, 900, [], false],
])('the p99 is judged after %s', (_, usualMs, p99Ms, spans, expected) => {
  const stalls = spans.map(([fromMs, toMs]) => ({ fromMs, toMs }))
  const figure = { metric: { name: 'job_time', client: null }, aggregate: P99 }
  expect(isDistorted(figure, p99Ms, listJobs(usualMs, p99Ms), stalls)).toBe(expected)
})

test.each([
  ['job_time', 'app', P99, 200, true],
  ['job_time', 'app', { kind: 'med' }, 4, false],
  ['job_time', null, P99, 3000, false],
  ['latency', null, { kind: 'max' }, 200, true],
])('a stall is judged for %s of %s with %j', (name, client, aggregate, valueMs, expected) => {
  const jobs = [...listJobs(4, 200), createJob(5000, 3000, 'slow')]
  expect(isDistorted({ metric: { name, client }, aggregate }, valueMs, jobs, [{ fromMs: 0, toMs: 196 }])).toBe(expected)
})

test.each([
  ['failed_jobs', { kind: 'count' }, 'its only job', [createJob(0, 210)], true],
  ['failed_jobs', { kind: 'count' }, 'one job of many', listJobs(4, 210), false],
  ['failed_jobs', { kind: 'count' }, 'a long job', [createJob(0, 4000)], false],
  ['job_time', P99, 'a long job', [createJob(0, 4000)], false],
  ['job_time', P99, 'a long job beside a quick client', [createJob(0, 4000), createJob(500, 4, 'quick')], false],
])('%s %j is judged after a stall in %s', (name, aggregate, _, jobs, expected) => {
  const stalls = [{ fromMs: 0, toMs: 200 }]
  expect(isDistorted({ metric: { name, client: null }, aggregate }, jobs[0].timeMs, jobs, stalls)).toBe(expected)
})
