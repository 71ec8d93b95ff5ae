/** `compare` prefers a mitigation with which `run` meets the file's thresholds. */

import { expect, test } from 'vitest'
import { runJson, runOn, writeLogins } from '../run/files.ts'
import { simulateInThisThread } from '../../this-thread.ts'

simulateInThisThread()

const writeFile = (thresholds: string, keys = 'lag: 400ms\nduration: 10s') =>
  writeLogins(`${keys}\nexpect: { thresholds: { ${thresholds} } }`, 'arrival: { rate: 2/s }, mitigation: go')
const ONLY = ['--only', 'none,new-token-forwarding,active-only', '--runs', '1', '--jobs', '1']
const compare = async (text: string, ...flags: string[]) =>
  (await runOn(text, 'compare', ...flags)).out.replaceAll(/\s+/g, ' ')

test.each([
  ["job_time: ['p(95)<100ms']", 'active-only', []],
  ["requests: ['count<50']", 'none', []],
  ["on_active_node: ['rate>0.99']", 'active-only', []],
  ["http_412: ['count==1000']", 'none', ['http_412 count==1000']],
  ["latency: ['max<500ms'], on_active_node: ['rate<0.1']", 'new-token-forwarding', ['on_active_node rate<0.1']],
])('for %s, it recommends %s, which misses %j', async (thresholds, mitigation, missed) => {
  const { recommendation, rows } = JSON.parse(await compare(writeFile(thresholds), ...ONLY, '--json'))
  expect(recommendation).toMatchObject({ mitigation, missed_thresholds: missed, unchecked_thresholds: [] })
  expect(rows.map(({ verdict }) => verdict)).toEqual(['safe', 'safe', 'safe'])
})

test('the short advice says why safe jobs need a change, and run passes with that change', async () => {
  const text = writeFile("job_time: ['p(95)<100ms'], on_active_node: ['rate<0.9']")
  const out = await compare(text, '--can-change', 'role', '--runs', '1')
  expect(out).toContain('Without a change, the jobs miss job_time p(95)<100ms (got 1.')
  expect((await runJson(text, '--mitigation', /Recommended: (\S+)/.exec(out)[1])).code).toBe(0)
})

test('the tables mark each safe row that misses a threshold', async () => {
  const text = writeFile("job_time: ['max<100ms']")
  const out = await compare(text, ...ONLY)
  expect(out).toMatch(/! none .*! = safe, but misses a threshold/)
  expect(out).toContain('! new-token-forwarding')
  expect(out).toContain('✓ active-only')
  const { out: markdown, files } = await runOn(text, 'compare', ...ONLY, '--markdown', '--report', 'a.html')
  const rows = files.get('a.html').match(/<th scope="row">.*?<\/th>/g)
  const marked = rows.filter((row) => row.includes('misses a threshold')).map((row) => /"title">([\w-]+)/.exec(row)[1])
  expect(new Set(marked)).toEqual(new Set(['new-token-forwarding', 'none']))
  expect(markdown).toContain('| new-token-forwarding (misses a threshold) |')
  expect(markdown).toContain('| active-only |')
})

test('a threshold that no row meets stands beside the recommendation', async () => {
  expect(await compare(writeFile("jobs: ['count<5']"), ...ONLY)).toContain(
    "Misses a threshold, but the best here: no change But The jobs still miss the file's jobs count<5 (got 20).",
  )
})

test('a threshold also counts if it is missed only in the rest of a range of lags', async () => {
  const text = writeFile("latency: ['max<990ms']", 'lag: 1ms..1s\nduration: 1s')
  expect((await runJson(text, '--mitigation', 'new-token-forwarding')).repeat_command).toContain('--unlucky')
  expect(await compare(text, ...ONLY)).toContain('Recommended: active-only')
})

test('run and compare give the same jobs the same time', async () => {
  const text = writeFile('wrong_jobs: [count==0]', 'lag: 400ms\nduration: 50s')
  const { rows } = JSON.parse(await compare(text, '--only', 'none', '--runs', '1', '--jobs', '1', '--json'))
  expect((await runJson(text)).job_time_ms).toEqual(rows[0].job_time_ms)
})

test('a longer run decides an average if the run sees only a part of the lags', async () => {
  const text = writeFile("job_time: ['avg<800ms']", 'lag: 1ms..1s\nduration: 1s')
  expect((await runJson(text)).code).toBe(0)
  expect(await compare(text, '--only', 'none')).toContain('Recommended: no change Why')
})

const SPIKE = 'lag: { default: 10ms, spikes: { every: 5m, add: 2s, for: 3s } }\nduration: 10s'

test('a threshold counts if only a spike after the end of the run misses it, whatever a step expects', async () => {
  const steps = 'steps: [{ node: n0, get: sys/mounts, expect: 412 }]'
  const text = writeFile("job_time: ['max<500ms']", `${SPIKE}\n${steps}`)
  expect(await compare(text, ...ONLY)).toContain('Recommended: active-only')
  expect(await compare(text, ...ONLY.with(1, 'new-token-forwarding'))).toContain(
    "Misses a threshold, but the best here: new-token-forwarding (let standbys forward requests with new tokens) But The jobs still miss the file's job_time max<500ms (in an unlucky or a longer run).",
  )
})

test('must_happen does not count', async () => {
  const text = writeLogins("lag: 400ms\nduration: 2s\nexpect: { must_happen: ['failed_jobs >= 1'] }")
  expect(await compare(text, ...ONLY)).toContain('Recommended: new-token-forwarding')
})
