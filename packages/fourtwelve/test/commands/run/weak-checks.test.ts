/** `run` makes a check, or says that it has not. */

import { expect, test } from 'vitest'
import { flatten, runJson, runOn, writeLogins } from './files.ts'

test.each([
  ['{ body: { data.data.a: { exists: false } } }', 'fail'],
  ['{ body: { data: null } }', 'fail'],
  ['{ status: 404, body: { data: null } }', 'pass'],
  ['{ body: { errors: [], data: null } }', 'pass'],
  ['{ body: { errors: { exists: true } } }', 'pass'],
])('for a 404, %s is a %s in a step and in a job', async (expected, verdict) => {
  const request = `{ node: n0, get: secret/data/a, expect: ${expected} }`
  const text = `duration: 1s\nsteps: [${request}]\nclients: [{ name: a, arrival: once, flow: [${request}] }]`
  const { steps, counters } = await runJson(text)
  expect([steps[0].verdict, counters.failed_jobs]).toEqual([verdict, verdict === 'fail' ? 1 : 0])
  expect(steps[0].failures).toEqual(verdict === 'fail' ? ['expected status 2xx, got 404'] : [])
})

test.each([
  ['data.data.list[0]', true],
  ['data.data.list.0', true],
  ['data.data.list[1]', false],
  ['data.data.tls.crt', true],
  ['data.data.constructor', false],
])('the field %s exists: %s', async (field, exists) => {
  const step = (wanted: boolean) =>
    `{ node: n0, get: secret/data/a, expect: { body: { '${field}': { exists: ${wanted} } } } }`
  const given = 'given: { secrets: { secret/data/a: { list: [x], tls: {}, tls.crt: y } } }'
  const { steps } = await runJson(`${given}\nsteps: [${step(exists)}, ${step(!exists)}]`)
  expect(steps.map(({ verdict }) => verdict)).toEqual(['pass', 'fail'])
})

test.each([
  ['expect: { failed_jobs: [count==0] }', 'arrival: once', 'write `thresholds: { failed_jobs: [count==0] }`'],
  ['', 'arrival: once, retry: { min_wait: 1s }', 'did you mean "min"'],
])('with %j and %j, the error says: %s', async (keys, client, fix) => {
  expect((await runOn(writeLogins(`duration: 1s\n${keys}`, client), 'run')).err).toContain(fix)
})

const limitJobs = (thresholds: string) =>
  writeLogins(`lag: 5s\nduration: 2s\nexpect: { thresholds: { ${thresholds} } }`)

test.each([
  ['failed_jobs: [rate<5%]', 3, /^$/, /FAIL .*rate<5% \(got [\d.]+%\)/],
  ['failed_jobs: [rate<=100%]', 0, /^$/, /PASS .* which the file allows/],
  ['failed_jobs: [rate<=1]', 0, /^$/, /PASS .* which the file allows/],
  ['failed_jobs: [rate<5]', 4, /^a\.yaml:4:.*write rate<5%/, /^$/],
  ['failed_jobs: [rate>5]', 4, /write rate>5%/, /^$/],
  ['failed_jobs: [count<5%]', 4, /write rate<5%/, /^$/],
  ["failed_jobs: [rate<=1], latency: ['p(0.95)<1h']", 4, /write p\(95\)/, /^$/],
])('with failed jobs, %s exits with %i', async (thresholds, code, err, out) => {
  const ended = await runOn(limitJobs(thresholds), 'run')
  expect([ended.code, ended.err, flatten(ended.out)]).toEqual([
    code,
    expect.stringMatching(err),
    expect.stringMatching(out),
  ])
})

/** The write fails, so no job of `idle` runs. */
const IDLE = `
duration: 1s
clients:
  - { name: busy, arrival: once, flow: [{ put: secret/data/a, body: { color: red }, hand_over: a }] }
  - { name: idle, arrival: { per_hand_over: 1 }, flow: [{ get: secret/data/a, after: a }] }
`

test.each([
  ["thresholds: { 'failed_jobs{client:idle}': [count==0] }", 'no-jobs'],
  ["thresholds: { 'latency{client:idle}': [max<1s] }", 'no-jobs'],
  ["must_happen: ['http_412{client:idle} == 0']", 'no-jobs'],
  ["thresholds: { 'requests{client:idle}': [count<9] }", 'no-jobs'],
  ["thresholds: { 'jobs{client:idle}': [count==0] }", null],
  ["must_happen: ['requests{client:idle} == 0']", null],
  ['thresholds: { write_outage: [max<1s] }', null],
  ["thresholds: { 'http_412{client:busy}': [count==0] }", null],
])('beside a client without jobs, %s is unchecked for the reason %s', async (condition, reason) => {
  const json = await runJson(`${IDLE}expect: { ${condition} }`)
  const [{ holds, unchecked = null }] = [...json.thresholds, ...json.must_happen]
  expect([holds, unchecked]).toEqual([true, reason])
})

test('a threshold of a client without jobs is named, and fails in JUnit', async () => {
  const text = `${IDLE}expect: { thresholds: { 'failed_jobs{client:idle}': [count==0], failed_jobs: [rate<=1] } }`
  const { code, out, files } = await runOn(text, 'run', '--junit', 'r.xml')
  expect([code, flatten(out)]).toEqual([
    2,
    expect.stringContaining('UNKNOWN failed_jobs{client:idle} count==0 was not'),
  ])
  expect(files.get('r.xml')).toMatch(/<failure message="failed_jobs\{client:idle\} count==0 was not/)
})
