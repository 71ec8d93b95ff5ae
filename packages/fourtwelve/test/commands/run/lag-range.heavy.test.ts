/** A run that has seen only a part of its range of lags does not pass by luck. */

import { expect, test } from 'vitest'
import { command } from '../../memory-io.ts'
import { flatten, listFound, NO_WRONG_JOBS, repeat, runJson, runOn, writeLogins, writeRotation } from './files.ts'

const LUCKY = 'lag: 50ms..400ms\nduration: 4s\nseed: 2'

test('a lucky run fails in its text, JSON and JUnit, and keeps its figures', async () => {
  const text = writeRotation(`${LUCKY}\n${NO_WRONG_JOBS}`)
  const { code, out, files } = await runOn(text, 'run', '--junit', 'a.xml')
  expect([code, out.includes('PASS')]).toEqual([3, false])
  expect(out).toContain('see what fails: npx fourtwelve run a.yaml --seed 2 --unlucky 1\n')
  expect(files.get('a.xml')).toMatch(/<failure [^>]*with a lag of 400ms, a job of billing.*--unlucky 1/)
  const { fingerprint, counters } = await runJson(writeRotation(LUCKY))
  expect(await runJson(text)).toMatchObject({ verdict: 'threshold-missed', fingerprint, counters })
})

test.each([
  ['a range', LUCKY, 'active-only', []],
  ['the flag', 'duration: 4s\nseed: 2', 'active-only', ['--lag', '50ms..400ms']],
  ['a distribution', 'lag: { dist: lognormal, median: 50ms, sigma: 1 }\nduration: 4s', 'active-only', []],
  ['one link', 'lag: { default: 1ms, links: { n0->n1: 50ms..400ms } }\nduration: 4s\nseed: 2', 'active-only', []],
  ['unequal lags', 'topology: { standbys: 2 }\nlag: 0s..350ms\nduration: 4s', 'n2', []],
])('the printed command repeats a failure with %s', async (_, keys, writer, flags) => {
  const check = 'expect: { thresholds: { wrong_jobs: [count==0] }, must_happen: [stale_reads == 0] }'
  const text = writeRotation(`${keys}\n${check}`, writer)
  const { code, counters, repeat_command } = await runJson(text, ...flags)
  expect([code, counters.wrong_jobs]).toEqual([3, 0])
  expect(await repeat(text, repeat_command)).toMatchObject({ code: 3, thresholds: [{ holds: false }] })
})

test.each([
  ['50ms..300ms', 300],
  // A distribution without a maximum ends at its 99.99th percentile.
  ['{ dist: lognormal, median: 40ms, sigma: 0.5 }', 256],
])('a file that works at a lag of %s passes', async (lag, highest) => {
  const result = await runJson(writeRotation(`lag: ${lag}\nduration: 4s\n${NO_WRONG_JOBS}`))
  expect(result).toMatchObject({ code: 0, err: '', unlucky_runs: { highest_lag_ms: highest } })
})

test.each([
  ['800ms', 3],
  ['1100ms', 0],
])('many jobs that pause for %s are checked at unequal lags to their end', async (pause, code) => {
  const text = `topology: { standbys: 2 }
lag: 0ms..1s
duration: 3s
clients:
  - name: ci
    arrival: { rate: 50/s }
    flows_max: 150 # Without this limit, a failure gets a run of 400 s for its figures.
    flow:
      - { post: "secret/data/\${session}", body: { data: { a: b } }, node: n1 }
      - { get: "secret/data/\${session}", node: n2, pause: ${pause} }
${NO_WRONG_JOBS}`
  expect(await runJson(text)).toMatchObject({ code, counters: { wrong_jobs: 0 } })
})

test('further seeds run enough jobs to find a failure that one job in thirteen has at the highest lag', async () => {
  const keys = `client: terraform\nbalancing: request\nlag: 5ms..4s\nduration: 6s\nseed: 3\n${NO_WRONG_JOBS}`
  const text = writeLogins(keys, 'arrival: { rate: 1/s }')
  const { code, counters, repeat_command } = await runJson(text)
  expect([code, counters.wrong_jobs]).toEqual([3, 0])
  expect(await repeat(text, repeat_command)).toMatchObject({ code: 3, thresholds: [{ holds: false }] })
})

test('steps are repeated at other lags beside jobs, but must-happen conditions are not', async () => {
  const text = `${writeRotation(LUCKY).replace('330ms', '500ms')}
steps:
  - { put: secret/data/own, node: n0, body: { data: { v: 1 } }, save: { written: index } }
  - { wait: 330ms }
  - { get: secret/data/own, node: n1, index: written, expect: 200 }
expect: { thresholds: { http_412: [count==0] }, must_happen: [unexpected == 0] }`
  expect(await runJson(text)).toMatchObject({ code: 1 })
  expect((await runJson(text, '--set', 'steps.1.wait=500ms')).code).toBe(0)
})

test.each([
  ['lag: { dist: lognormal, median: 40ms, sigma: 1 }\nduration: 4s', 'wrong_jobs: [rate<0.1]', true],
  [
    'lag: { dist: lognormal, median: 40ms, sigma: 1 }\nduration: 4s',
    'latency: [p(99)<1s], wrong_jobs: [rate<=1]',
    false,
  ],
  ['lag: 50ms..300ms\nduration: 4s', 'wrong_jobs: [rate<0.1]', false],
  [LUCKY, 'jobs: [count>=1], wrong_jobs: [rate<=1]', false],
  ['lag: raft\nduration: 4s', 'wrong_jobs: [rate<0.1]', false],
  ['lag: { dist: uniform, min: 1ms, max: 9ms, changes_every: 100ms }\nduration: 4s', 'wrong_jobs: [rate<0.1]', false],
])('%j with %s needs a longer run: %s', async (keys, thresholds, isLonger) => {
  const { code, out } = await runOn(writeRotation(`${keys}\nexpect: { thresholds: { ${thresholds} } }`), 'run')
  expect([code, /A run of \S+ met the expectations/.test(flatten(out))]).toEqual([0, isLonger])
})

test('a lucky run writes no golden file', async () => {
  const files = { 'a.yaml': writeRotation(`${LUCKY}\n${NO_WRONG_JOBS}`) }
  const { err } = await command(['run', 'a.yaml', '--update-expected'], { files })
  expect(err).toContain('not written, because the verdict is threshold-missed')
})

test.each([
  ['{}', 3],
  ['{ thresholds: { failed_jobs: [count==0] } }', 3],
  ['{ thresholds: { "wrong_jobs{client:rotator}": [rate<=1] } }', 3],
  ['{ must_happen: [wrong_jobs == 0] }', 3],
  ['{ thresholds: { wrong_jobs: [count<3] } }', 3],
  ['{ thresholds: { wrong_jobs: [rate<=0.5] } }', 0],
  ['{ must_happen: [wrong_jobs >= 0] }', 0],
])('a lucky run that expects %s exits with %i', async (expected, code) => {
  expect(await runJson(writeRotation(`${LUCKY}\nexpect: ${expected}`))).toMatchObject({
    code,
    counters: { wrong_jobs: 0 },
  })
})

test('a longer run judges a percentile, and its command repeats the failure', async () => {
  const text = writeRotation(`${LUCKY}\nexpect: { thresholds: { latency: [p(99)<350ms] } }`, 'n1')
  const { code, out } = await runOn(text, 'run')
  expect([code, flatten(out)]).toEqual([3, expect.stringContaining('the jobs missed latency p(99)<350ms')])
  expect(await repeat(text, /see what fails: (.*)/.exec(out)[1])).toMatchObject({ thresholds: [{ holds: false }] })
})

// The lag is above the pause for a fifth of the time, so a tenth of the writers and readers together are stale.
test.each([
  [0.05, 3],
  [0.15, 0],
])('a share of %d gets the same verdict with a lucky and an unlucky seed', async (share, code) => {
  const text = writeRotation(`${LUCKY}\nexpect: { thresholds: { wrong_jobs: [rate<${share}] } }`)
  // The loop ends when one first run has met the limit and another has missed it.
  const seen = new Set<boolean>()
  for (let seed = 1; seed <= 6 && seen.size < 2; seed += 1) {
    const result = await runJson(text, '--seed', String(seed))
    expect(result.code).toBe(code)
    expect(result.thresholds[0].holds).toBe(code === 0)
    seen.add(result.counters.wrong_jobs / result.counters.jobs < share)
  }
  expect(seen).toEqual(new Set([true, false]))
})

test('the longer run has more jobs than `flows_max`', async () => {
  const text = writeRotation(`${LUCKY}\nexpect: { thresholds: { wrong_jobs: [rate<0.05] } }`)
  const { code, repeat_command } = await runJson(text, '--set', 'clients.rotator.flows_max=8')
  expect([code, repeat_command]).toEqual([3, expect.stringMatching(/flows_max=\d{3}/)])
})

test('a limit on a count is judged for all jobs, also at lags that only the first jobs try', async () => {
  const keys =
    'topology: { standbys: 2 }\nlag: 0s..350ms\nduration: 8s\nexpect: { thresholds: { wrong_jobs: [count<10] } }'
  expect(listFound(await runJson(writeRotation(keys, 'n2')), 'harm-in-repeat')).toEqual([
    expect.stringContaining('350ms on n0->n1 and 0s on n0->n2, the jobs missed wrong_jobs count<10'),
  ])
})

test('a long run with few jobs is repeated too', async () => {
  const text = writeRotation(`${LUCKY}\n${NO_WRONG_JOBS}`)
  const result = await runJson(text, '--set', 'duration=400s', '--set', 'rate=1/h')
  expect(result).toMatchObject({ code: 3, counters: { wrong_jobs: 0 } })
})

test.each([
  ['lag=5s', true],
  ['lag=1ms', false],
  ['lag={links: {n0->n1: 2ms}}', false],
])('--lag 1ms beside --set %s gets a note: %s', async (setting, hasNote) => {
  const result = await runJson(writeRotation('duration: 1s'), '--lag', '1ms', '--set', setting)
  expect(listFound(result, 'replaced').join().includes('--lag 1ms overrides the value from --set lag')).toBe(hasNote)
})

test('an overridden number of standbys removes no slow link', async () => {
  const text = writeLogins('duration: 1s\nlag: { links: { n0->n2: 1s } }')
  const { fingerprint } = await runJson(text)
  expect(await runJson(text, '--set', 'standbys=1', '--standbys', '2')).toMatchObject({ fingerprint })
})
