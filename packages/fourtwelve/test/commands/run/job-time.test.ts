/** The metric `job_time`. */

import { expect, test } from 'vitest'
import { runJson, runOn, writeLogins, writeRotation } from './files.ts'

const limit = (condition: string, metric = 'job_time') => `expect: { thresholds: { '${metric}': ['${condition}'] } }`

test.each([
  ['max<=340ms', 0],
  ['p(95)<340ms', 3],
])('a job takes its pause and its round trip, but not its wait for a hand-over: %s', async (condition, code) => {
  const keys = `duration: 1s\nnetwork: { client: 5ms }\n${limit(condition, 'job_time{client:billing}')}`
  const result = await runJson(writeRotation(keys))
  expect([result.code, result.thresholds[0].value]).toEqual([code, 340])
  expect(result.clients[1].job_time_ms).toEqual({ p50: 340, p95: 340 })
  expect((await runOn(writeRotation(keys), 'run')).out).toMatch(/job p50 +job p95\n.*\n.* 340ms +340ms\n/)
})

test.each(['p(95)<1h', 'avg<1h', 'max<1h'])('jobs that fail quickly do not meet %s', async (condition) => {
  const text = writeLogins(`lag: 5s\nduration: 2s\n${limit(condition)}`)
  expect(await runJson(text)).toMatchObject({ code: 3, job_time_ms: { p95: null }, thresholds: [{ value: null }] })
  expect((await runOn(text, 'run')).out).toContain('no time, because jobs failed')
})

test('a file without jobs cannot limit their time', async () => {
  const { code, err } = await runOn(`steps: [{ node: n0, get: sys/mounts }]\n${limit('max<1s')}`, 'run')
  expect([code, err]).toEqual([4, expect.stringContaining('for steps, use latency')])
})
