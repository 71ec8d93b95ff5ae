/** `compare` prefers a mitigation with which `run` meets the file's upper limits. */

import { expect, test } from 'vitest'
import { runJson, runOn, writeLogins } from '../run/files.ts'

const writeFile = (thresholds: string, keys = 'lag: 400ms\nduration: 10s') =>
  writeLogins(`${keys}\nexpect: { thresholds: { ${thresholds} } }`, 'arrival: { rate: 2/s }, mitigation: go')
const ONLY = ['--only', 'none,new-token-forwarding,active-only', '--jobs', '1']
const compare = async (text: string, ...flags: string[]) =>
  (await runOn(text, 'compare', ...flags)).out.replaceAll(/\s+/g, ' ')

test.each([
  ["latency: ['p(99)<500ms']", 'new-token-forwarding', []],
  ["job_time: ['p(95)<100ms']", 'active-only', []],
  ["requests: ['count<50']", 'none', []],
  ["forwarded: ['count>1000'], http_412: ['count==1000']", 'none', []],
  ["latency: ['max<500ms'], on_active_node: ['rate<0.1']", 'new-token-forwarding', ['on_active_node rate<0.1']],
])('for %s, it recommends %s, which misses %j', async (thresholds, mitigation, missed) => {
  const { recommendation, rows } = JSON.parse(await compare(writeFile(thresholds), ...ONLY, '--json'))
  expect(recommendation).toMatchObject({ mitigation, missed_thresholds: missed, unchecked_thresholds: [] })
  expect(rows.map(({ verdict }) => verdict)).toEqual(['safe', 'safe', 'safe'])
})

test('the short advice says why safe jobs need a change, and run passes with that change', async () => {
  const text = writeFile("job_time: ['p(95)<100ms'], on_active_node: ['rate<0.9']")
  const out = await compare(text)
  expect(out).toContain('Without a change, the jobs miss job_time p(95)<100ms (got 1.')
  expect((await runJson(text, '--mitigation', /Recommended: (\S+)/.exec(out)[1])).code).toBe(0)
})

test('a threshold that no row meets stands beside the recommendation', async () => {
  expect(await compare(writeFile("jobs: ['count<5']"), ...ONLY)).toContain(
    "Recommended: no change But The jobs still miss the file's jobs count<5 (got 20).",
  )
})

test('a threshold also counts if it is missed only in the rest of a range of lags', async () => {
  const text = writeFile("latency: ['max<990ms']", 'lag: 1ms..1s\nduration: 1s')
  expect((await runJson(text, '--mitigation', 'new-token-forwarding')).lag_range.failure).not.toBeNull()
  expect(await compare(text, ...ONLY)).toContain('Recommended: active-only')
})

test('run and compare give the same jobs the same time', async () => {
  const text = writeFile('wrong_jobs: [count==0]', 'lag: 400ms\nduration: 50s')
  const { rows } = JSON.parse(await compare(text, '--only', 'none', '--runs', '1', '--jobs', '1', '--json'))
  expect((await runJson(text)).job_time_ms).toEqual(rows[0].job_time_ms)
})

test('an average stays open if the run sees only a part of the lags', async () => {
  const text = writeFile("job_time: ['avg<800ms']", 'lag: 1ms..1s\nduration: 1s')
  expect(await compare(text, '--only', 'none')).toContain("But The file's job_time avg<800ms may be missed")
})
