/** If a random lag has taken too few values, the shares that are printed come from a longer run. */

import { expect, test } from 'vitest'
import { command } from '../../memory-io.ts'

/** This lag exceeds the pause 19.7% of the time, but takes only two values in 20 s. */
const FILE = `
lag: { dist: lognormal, median: 15ms, sigma: 1.411 }
duration: 20s
clients:
  - name: app
    arrival: { rate: 1/s }
    flow:
      - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { t: auth.client_token } }
      - { pause: 50ms, node: n1, get: auth/token/lookup-self, token: t }
`
const ALLOWED = `${FILE}expect: { thresholds: { wrong_jobs: [rate<30%] } }`

const start = (file: string, name: string, ...flags: readonly string[]) =>
  command([name, 'a.yaml', ...flags], { files: { 'a.yaml': file } })

test.each([
  ['passes', ALLOWED, 0],
  ['fails', FILE, 3],
])('a run that %s shows the share of the longer run in each format', async (_, file, code) => {
  const json = await start(file, 'run', '--json')
  const { counters, longer_run: longer } = JSON.parse(json.out)
  const { jobs, failed_jobs: failed } = longer.counters
  expect([json.code, counters.jobs]).toEqual([code, 20])
  expect(failed / jobs).toBeCloseTo(0.197, 1)
  const { out } = await start(file, 'run')
  expect(out).toMatch(new RegExp(`figures +from a run of[^]*${failed} of ${jobs} failed`))
  expect(out).not.toContain('20 of 20 jobs succeeded')
  expect((await start(file, 'run', '--markdown')).out).toMatch(new RegExp(`${jobs} +\\| +${failed} [^]*from a run of`))
})

test.each([
  ['wrong_jobs: [rate<10%]', /[12]\d[\d.]*% in a run of \w+/, 'longer', false],
  ['wrong_jobs: [rate<30%]', /[12]\d[\d.]*% in a run of \w+/, 'longer', true],
  ['wrong_jobs: [count<10]', /[345][\d.]*, scaled from a run of \w+/, 'longer', true],
  ['http_412: [count==0]', /\d+ in an unlucky run/, 'unlucky', false],
])('%s has the value of the run that has decided it in each format', async (threshold, value, run, holds) => {
  const file = `${FILE}expect: { thresholds: { ${threshold} } }`
  const { code, out, files } = await start(file, 'run', '--json', '--junit', 'a.xml')
  expect([code, JSON.parse(out).thresholds]).toMatchObject([holds ? 0 : 3, [{ holds, run }]])
  expect(files.get('a.xml').match(/<testcase[^>]* name="(\w+)[^>]*[^/]>/)?.[1]).toBe(holds ? undefined : 'threshold')
  expect((await start(file, 'run', '--markdown')).out).toMatch(
    new RegExp(`${value.source} +\\| ${holds ? 'met' : 'missed'}`),
  )
  expect((await start(file, 'run', '--verbose')).out).toMatch(new RegExp(`${holds ? '✓' : '✗'} .* ${value.source}`))
})

test('the screen of a longer run keeps its results, and calls only the first run lucky', async () => {
  const { out } = await start(FILE.replace('flow:', 'retry: { waits: [10ms, 20ms] }\n    flow:'), 'run')
  expect(out).toMatch(/^ +figures .*\n +jobs .*\n +requests .*\n +load [^]*^FAIL +The first run was lucky/m)
  expect(out).toMatch(/^hint: find enough retries:\n {2}npx fourtwelve sweep .{1,57}$/m)
})

test('a sweep has the share of the longer run, and says so', async () => {
  const { out, err } = await start(FILE, 'sweep', '--over', 'clients.app.flow.1.pause=50ms', '--csv', '--jobs', '1')
  const [titles, cells] = out.split('\n').map((line) => line.split(','))
  expect(Number(cells[titles.indexOf('failed_share')])).toBeCloseTo(0.197, 1)
  expect(err.replaceAll(/\s+/g, ' ')).toContain('so they come from a run of')
})

test('a run that would be too large is not made, and the figures say what they lack', async () => {
  const { out } = await start(FILE.replace('1/s', '200/s').replace('20s', '1s'), 'run')
  expect(out).toMatch(/figures +from too few values of the lag; add --set duration=/)
})

test('a longer run does not dilute the harm of a fault that comes once', async () => {
  const { out } = await start(`${FILE}faults: [{ at: 1s, do: hold, target: n0->n1, for: 5s }]`, 'run', '--json')
  expect(JSON.parse(out)).not.toHaveProperty('longer_run')
  expect(JSON.parse(out)).toHaveProperty('too_few_lags', true)
})

test('a fault that comes once does not hide the harm that the longer run has found', async () => {
  const { out } = await start(`${ALLOWED}\nfaults: [{ at: 1s, do: hold, target: n0->n1, for: 1ms }]`, 'run')
  expect(out).toMatch(/PASS +In a run of \w+, \d+ of \d+ jobs failed/)
})

test('a burst of jobs has no duration that would help its figures', async () => {
  const burst = FILE.replace('{ rate: 1/s }', 'once')
  expect((await start(burst, 'run')).out).toContain('from too few values of the lag, so they depend on --seed')
  const { err } = await start(burst, 'sweep', '--over', 'clients.app.flow.1.pause=50ms', '--csv', '--jobs', '1')
  expect(err.replaceAll(/\s+/g, ' ')).toContain('too few values of the lag, so they depend on --seed')
})

test('the page of a sweep has its warnings, and the unlucky run that has failed a value', async () => {
  const over = ['--over', 'clients.app.flow.1.pause=50ms', '--jobs', '1', '--report', 'r.html']
  const page = (await start(FILE, 'sweep', ...over)).files.get('r.html')
  expect(page).toContain("<p>The file's duration is too short for the figures of 1 result")
  expect(page).toMatch(/<h1[^>]*><b class="bad">FAIL/)
  expect(page).toMatch(/"unlucky":\d+/)
})
