/** Checks that take real time: `within` on a live cluster, and patterns that backtrack. */

import { expect, test } from 'vitest'
import { runJson, runOn, writeLogins } from './files.ts'

const WRITE = (within: string) => `{ node: n0, put: secret/data/a, body: { data: {} }, expect: { within: ${within} } }`
const writeJobs = (request: string) =>
  `duration: 200ms\nclients: [{ name: app, arrival: { rate: 10/s }, flow: [${request}] }]\nexpect: { thresholds: { failed_jobs: [count==0] } }`

test('a live step that misses `within` is inconclusive, and shows both times', async () => {
  const { code, out, files } = await runOn(
    `steps: [${WRITE('1h')}, ${WRITE('1us')}]`,
    'run',
    '--live',
    '--junit',
    'r.xml',
  )
  expect([code, out]).toEqual([
    2,
    expect.stringMatching(/^✓ .*\n! [^]*^UNKNOWN {2}Step 2 took [\d.]+\w?s, but `within` is 1us/m),
  ])
  expect(files.get('r.xml')).toMatch(/<failure message="Step 2 took/)
})

test('a live job that misses `within` does not fail, and the run is inconclusive', async () => {
  const json = await runJson(writeJobs(WRITE('1us')), '--live')
  expect(json).toMatchObject({ code: 2, counters: { jobs: 2, failed_jobs: 0 } })
})

const match = (pattern: string) =>
  `{ node: n0, post: auth/token/create, body: { policies: [default] }, expect: { matches: { auth.client_token: '${pattern}' } } }`
const BACKTRACKING = match('^hvs\\.([\\w-]+)+\\.\\w+$')

test('a pattern that backtracks fails its step, and one with a group still matches', async () => {
  const { steps } = await runJson(`steps: [${BACKTRACKING}, ${match('^(?=hv)(hvs|s)[.]')}]`)
  expect(steps.map(({ failures }) => failures)).toEqual([[expect.stringContaining('that pattern takes too long')], []])
})

test.for([
  [['fuzz', '--seeds', '1..1', '--jobs', '1'], /FAIL/],
  [['compare', '--only', 'none', '--lag', '1ms'], /even without lag/],
] as const)('a pattern that backtracks does not hang %j', async ([[command, ...flags], verdict]) => {
  const { out } = await runOn(writeJobs(BACKTRACKING), command, ...flags)
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(verdict)
})

test('beside another threshold, fuzz still fails for jobs that nothing counts', async () => {
  const text = writeLogins("duration: 2s\nexpect: { thresholds: { latency: ['max<1h'] } }")
  const { code, out } = await runOn(text, 'fuzz', '--seeds', '1..1', '--jobs', '1', '--lag', '1s..1s')
  expect([code, out.replaceAll(/\s+/g, ' ')]).toEqual([1, expect.stringContaining('breaks wrong_jobs count==0')])
})
