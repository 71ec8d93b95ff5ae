/** `run --baseline` and `run --markdown`. */

import { expect, test } from 'vitest'
import { VERSION } from '../../../dist/terminal/version.js'
import { command } from '../../memory-io.ts'
import { writeLogins } from './files.ts'

const writeJob = (wait: string, keys: string = ''): string => `${keys}
lag: 50ms
duration: 3s
clients:
  - name: app
    arrival: { rate: 5/s }
    mitigation: java-retry
    retry: { max: 10, min: ${wait} }
    flow:
      - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { mine: auth.client_token } }
      - { get: auth/token/lookup-self, node: n1, token: mine }
`
const FILES = { 'main.yaml': writeJob('60ms'), 'pr.yaml': writeJob('100ms') }

const run = (line: string, files: Record<string, string> = FILES) => command(['run', ...line.split(' ')], { files })

async function compare(before: string, after: string, files: Record<string, string> = FILES) {
  const saved = await run(`${before} --json`, files)
  return run(`${after} --baseline main.json`, { ...files, 'main.json': saved.out })
}

const listOutcomes = (out: string) =>
  Object.fromEntries(
    JSON.parse(out).baseline.changes.flatMap(({ figure, outcome }) => (outcome === 'ok' ? [] : [[figure, outcome]])),
  )

test('a slower job fails, and every output names the figure', async () => {
  const { code, out, files } = await compare('main.yaml', 'pr.yaml --junit a.xml --report a.html')
  expect([code, out]).toEqual([3, expect.stringMatching(/^job time p50 +60\.\dms +101ms +\+6\d(\.\d)?% +worse$/m)])
  expect(out.split('\n').length).toBeLessThanOrEqual(24)
  const markdown = (await compare('main.yaml', 'pr.yaml --markdown')).out
  for (const text of [out, files.get('a.xml'), files.get('a.html'), markdown])
    expect(text).toMatch(/Worse than the baseline by over 10%: job time p50 \(60\.\dms to 101ms\)/)
  for (const text of [files.get('a.html'), markdown]) expect(text).toContain(`fourtwelve ${VERSION}, seed 1`)
  expect(markdown).toMatch(/^\| job time p95 \| 60\.\dms \| 101ms \| .* \| worse \|$/m)
  expect(markdown).toContain('`npx fourtwelve run pr.yaml --seed 1 --baseline main.json`')
})

test.each([
  ['main.yaml', 'main.yaml --strict', 0, {}],
  ['pr.yaml', 'main.yaml', 0, {}],
  ['main.yaml', 'pr.yaml --tolerance 70%', 0, {}],
  ['main.yaml', 'main.yaml --tolerance 0% --set duration=6s', 0, {}],
  [
    'main.yaml',
    'main.yaml --mitigation new-token-forwarding',
    3,
    { forwarded_share: 'worse', active_requests_per_job: 'worse' },
  ],
  ['main.yaml', 'main.yaml --set clients.app.flow.1.node=n0', 3, { active_requests_per_job: 'worse' }],
  [
    'main.yaml --set duration=400ms',
    'pr.yaml --set duration=400ms',
    3,
    { job_time_p50_ms: 'worse', job_time_p95_ms: 'worse', job_time_p99_ms: 'worse' },
  ],
  [
    'main.yaml --set duration=400ms --lag 40ms..160ms',
    'pr.yaml --set duration=400ms --lag 40ms..160ms --strict',
    0,
    { job_time_p50_ms: 'undecided', job_time_p95_ms: 'undecided', job_time_p99_ms: 'undecided' },
  ],
])('%s and then %s exits with %i', async (before, after, expected, outcomes) => {
  const { code, out } = await compare(before, `${after} --json`)
  expect([code, listOutcomes(out)]).toEqual([expected, outcomes])
})

test('new harm fails although the file allows it', async () => {
  const files = { 'a.yaml': writeJob('60ms', 'expect: { thresholds: { failed_jobs: [count<100] } }') }
  const { code, out } = await compare('a.yaml', 'a.yaml --lag 5s', files)
  expect([code, out]).toEqual([3, expect.stringMatching(/^failed jobs +0% +100% +new +worse$/m)])
})

test('other seeds of a random lag never fail, although their figures differ', async () => {
  const files = {
    'a.yaml': writeLogins('lag: 10ms..900ms\nduration: 20s', 'arrival: { rate: 5/s }, mitigation: fast-retry'),
  }
  const saved = { ...files, 'main.json': (await run('a.yaml --json', files)).out }
  const outcomes = new Set()
  for (let seed = 2; seed <= 21; seed += 1) {
    const { code, out } = await run(`a.yaml --seed ${seed} --baseline main.json --json`, saved)
    expect([seed, code]).toEqual([seed, 0])
    for (const outcome of Object.values(listOutcomes(out))) outcomes.add(outcome)
  }
  expect([...outcomes]).toEqual(['undecided'])
})

test.each([
  ['a.yaml b.yaml', 'b.yaml a.yaml', 0],
  ['a.yaml b.yaml', 'b.yaml', 0],
  ['a.yaml b.yaml', 'new/a.yaml', 3],
  ['a.yaml new/a.yaml', 'new/a.yaml a.yaml', 0],
  ['a.yaml', 'new/a.yaml a.yaml', 0],
  ['a.yaml', 'b.yaml a.yaml steps.yaml', 0],
  ['a.yaml', 'b.yaml steps.yaml', 2],
  ['a.yaml steps.yaml', 'b.yaml', 2],
  ['steps.yaml', 'steps.yaml', 2],
])('a baseline of %s gives %s the exit code %i', async (before, after, expected) => {
  const steps = 'steps: [{ get: sys/mounts, node: n0, expect: 200 }]'
  const files = {
    'a.yaml': writeJob('60ms'),
    'b.yaml': writeJob('100ms'),
    'new/a.yaml': writeJob('100ms'),
    'steps.yaml': steps,
  }
  expect((await compare(before, after, files)).code).toBe(expected)
})

test.each([
  ['is formatted', (json) => JSON.stringify(json, null, 2), 0, 'No figure is worse'],
  [
    'has no samples',
    (json) => JSON.stringify({ ...json, version: undefined, sample: undefined }),
    2,
    'an older release',
  ],
  ['is live', (json) => JSON.stringify({ ...json, machine: { cpu: 'Z80', cores: 2, platform: 'linux' } }), 2, 'Z80'],
  ['is not valid', (json) => JSON.stringify({ ...json, sample: { ...json.sample, valid: false } }), 2, 'not valid'],
  ['is damaged', (json) => JSON.stringify({ ...json, sample: {} }), 4, 'run FILE --json > baseline.json'],
  ['is cut off', (json) => JSON.stringify(json).slice(0, 500), 4, 'is no result'],
  ['is empty', () => '', 4, 'is no result'],
])('a baseline that %s', async (_, change, expected, text) => {
  const saved = change(JSON.parse((await run('main.yaml --json')).out))
  const { code, out, err } = await run('main.yaml --baseline main.json', { ...FILES, 'main.json': saved })
  expect([code, (out + err).replaceAll(/\s+/g, ' ')]).toEqual([expected, expect.stringContaining(text)])
})

test.each([
  ['--baseline none.json', 'cannot be read'],
  ['--tolerance 5%', 'is for --baseline'],
  ['--baseline a.json --tolerance 0.1', 'Use a percentage'],
  ['--markdown --json', 'cannot be used with'],
])('%s is refused', async (flags, text) => {
  expect(await run(`main.yaml ${flags}`)).toMatchObject({ code: 4, out: '', err: expect.stringContaining(text) })
})

test('Markdown has a section for each file, with its failed steps and its conditions', async () => {
  const files = {
    'a.yaml': writeJob('60ms', 'name: <b>\nexpect: { thresholds: { job_time: [p(95)<1s] } }'),
    'b.yaml': 'steps: [{ get: sys/mounts, node: n0, expect: 404 }]',
  }
  const { code, out } = await run('a.yaml b.yaml --markdown', files)
  expect(code).toBe(1)
  expect(out).toMatch(
    /^### \\<b\\>\n\n\*\*PASS [^]*\| app \| java-retry \| 15 \| 0 \|[^]*\| met \|\n[^]*### b\n\n\*\*FAIL [^]*\| 1 \| GET/,
  )
})

test('a few jobs decide a change if no seed makes a difference', async () => {
  const flags = '--set clients.app.flows_max=2'
  expect((await compare(`main.yaml ${flags}`, `pr.yaml ${flags}`)).code).toBe(3)
})

test('a saved row belongs to the file whose path ends like its own', async () => {
  const files = { 'old/y/a.yaml': FILES['main.yaml'], 'y/a.yaml': FILES['main.yaml'], 'x/a.yaml': FILES['pr.yaml'] }
  const { code, out } = await compare('old/y/a.yaml', 'x/a.yaml y/a.yaml --json', files)
  const compared = out
    .trim()
    .split('\n')
    .map((line) => 'changes' in JSON.parse(line).baseline)
  expect([code, compared]).toEqual([0, [false, true]])
})
