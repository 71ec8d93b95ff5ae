/** `run --against` saves its real figures, and compares them with a baseline. */

import { startCluster } from 'fourtwelve'
import { main } from 'fourtwelve/commands'
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { memoryIo } from '../../../fourtwelve/test/memory-io.ts'

const writeJob = (arrival: string) => `duration: 1s
given:
  users: { ci: { password: hunter2 } }
  secrets: { secret/data/a: { v: hunter3 } }
clients: [{ name: web, sessions: 10, arrival: ${arrival}, flow: [{ get: secret/data/a }] }]`
const JOB = writeJob('{ rate: 12/s }')

let cluster: Awaited<ReturnType<typeof startCluster>>
let saved: string

async function run(words: string, files: object = {}) {
  const io = memoryIo({ env: { VAULT_TOKEN: cluster.token }, files: { 'a.yaml': JOB, ...files } })
  const argv = `run a.yaml ${words}`.replace('AGAINST', `--against ${cluster.url} --yes`).split(' ')
  const code = await main(argv, { ...io, untilSignal: () => new Promise(() => undefined) })
  return { code, out: io.out(), text: (io.err() + io.out()).replaceAll(/\s+/g, ' ') }
}

beforeAll(async () => {
  cluster = await startCluster({ standbys: 0, lag: '0s' })
  saved = (await run('AGAINST --json')).out
})
afterAll(() => cluster.stop())

/** With only 12 jobs in both samples, the stalls of a busy machine would leave even a large rise undecided. */
const QUIET = { valid: true, jobs: 1000, noise_ms: 2, noise_share: 0 }

/** Returns the saved result, as if many jobs had each taken this long on a quiet machine. */
function withTime(ms: number): string {
  const result = JSON.parse(saved)
  const { job_time_ms: times } = Object.assign(result.client_samples.web, QUIET)
  for (const key of Object.keys(times)) times[key] = ms
  return JSON.stringify(result)
}

test('the result has the real times and a format number, but no scenario or secret', () => {
  const times = { p50: expect.any(Number), p95: expect.any(Number), p99: expect.any(Number) }
  const result = JSON.parse(saved)
  expect(result).toMatchObject({ baseline_format: 3, real: { clients: [{ job_time_ms: times, latency_ms: times }] } })
  expect(result.client_samples.web).toMatchObject({ jobs: 12, job_time_ms: { p50: result.real.job_time_ms.p50 } })
  expect(saved).not.toMatch(/hunter|"source"|"active_requests"/)
  expect(saved).not.toContain(cluster.token)
})

test('a faster run passes, and Markdown names the other server', async () => {
  const before = withTime(60_000).replace(/"name":"Vault[^"]*"/, '"name":"OpenBao 2.7.2"')
  const { code, out } = await run('AGAINST --baseline b.json --markdown', { 'b.json': before })
  expect([code, out]).toEqual([0, expect.stringMatching(/^\*\*PASS .*No figure is worse than the baseline/m)])
  expect(out).toMatch(/\| job time p50 \| .* \| ok \|/)
  expect(out).toContain('server: OpenBao 2.7.2 to Vault')
  expect(out).not.toMatch(/forwarded jobs|active node load/)
})

test('a slower run fails', async () => {
  const slow = JOB.replace('secret/data/a }]', 'secret/data/a, pause: 2s }]')
  const { code, text } = await run('AGAINST --baseline b.json', { 'a.yaml': slow, 'b.json': withTime(5) })
  expect([code, text]).toEqual([3, expect.stringMatching(/FAIL .*Worse than the baseline .*job time p50/)])
})

test.each([
  ['of release 2.0.0', () => readFileSync(new URL('against-2.0.0.json', import.meta.url), 'utf8'), 'an older release'],
  ['that was stopped', () => JSON.stringify({ ...JSON.parse(saved), real: null }), 'baseline was stopped'],
  ['that is not valid', () => saved.replace('"valid":true', '"valid":false'), 'baseline are not valid'],
  ['of another client', () => saved.replace('{"web":', '{"api":'), 'Only the baseline has the client api'],
])('a result %s gives UNKNOWN', async (_, read, reason) => {
  const { code, text } = await run('AGAINST --baseline b.json', { 'b.json': read() })
  expect([code, text]).toEqual([2, expect.stringContaining(reason)])
})

test('real and simulated results are not compared, and nothing runs', async () => {
  const files = {
    'real.json': saved,
    'old.json': readFileSync(new URL('against-2.0.0.json', import.meta.url), 'utf8'),
    'simulated.json': (await run('--json')).out,
  }
  for (const [words, reason] of [
    ['AGAINST --baseline simulated.json', "is from fourtwelve's own cluster"],
    ['AGAINST --baseline a.yaml', 'is no saved result'],
    ['AGAINST --tolerance 5%', '--tolerance is for --baseline'],
    ['--baseline real.json', 'is from a real cluster'],
    ['--baseline old.json', 'is from a real cluster'],
  ])
    expect(await run(words, files)).toEqual({ code: 4, out: '', text: expect.stringContaining(reason) })
})

test('a closed loop whose simulated jobs take no time runs', async () => {
  const { code, out, text } = await run('AGAINST --rate 20 --json', { 'a.yaml': writeJob('{ closed: true }') })
  expect([0, 2], text).toContain(code)
  expect(text).toContain('sends about 20 requests')
  expect(JSON.parse(out).notes).toContainEqual(expect.stringContaining('The simulation has network.client=250ms'))
})
