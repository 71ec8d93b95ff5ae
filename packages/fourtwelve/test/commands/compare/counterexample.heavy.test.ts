/** Tests what `compare --only` says about a row that is not safe at every lag. */

import { expect, test } from 'vitest'
import { runOn } from '../run/files.ts'

const writeFile = (lag, ...flow) =>
  JSON.stringify({
    topology: { standbys: 2 },
    lag,
    duration: '10s',
    clients: [{ name: 'app', arrival: { rate: '1/s' }, routing: 'random', flow, flows_max: 10 }],
  })
const compare = async (text, ...flags) =>
  (await runOn(text, 'compare', '--runs', '1', '--jobs', '1', '--only', ...flags)).out
const WRITE = { put: 'secret/data/${session}', body: { data: { a: 'b' } } }
const READ = { get: WRITE.put, pause: '500ms' }

test('--verbose prints the job that fails just above the limit', async () => {
  const file = writeFile('100ms', WRITE, READ)
  const out = await compare(file, 'none,active-only', '--verbose')
  expect(out.replaceAll('\n', ' ')).toContain(
    'With none, a job fails or reads a stale value with unlucky timing, at a lag of 597ms.',
  )
  expect(out).toMatch(/The first job of app that failed:\n.* n0 +PUT \S+ +200\n✗ .* n1 +GET secret\/data\/app-1 +404\n/)
  expect(out).not.toContain('With active-only, a job')
  expect(await compare(file, 'none')).not.toContain('The first job')
})

test('--verbose says that a limit comes from a computed risk', async () => {
  const take = { put: 'secret/data/lock', body: { options: { cas: 0 }, data: { a: 'b' } } }
  // If standbys forward each write, only the risk that two jobs overlap limits the lag.
  const forwarded = '--set=server.switches.standby_writes=forwarded'
  const out = await compare(
    writeFile('100ms', take, { delete: 'secret/metadata/lock' }),
    'none',
    '--verbose',
    forwarded,
  )
  expect(out).toContain('The limit of none comes from a computed risk')
  expect(out).not.toContain('The first job')
})

test.each([
  ['1s', null],
  ['100ms', 'none'],
])('with only none at a lag of %s, JSON and CSV recommend %s', async (lag, mitigation) => {
  const file = writeFile(lag, WRITE, READ)
  expect(JSON.parse(await compare(file, 'none', '--json')).recommendation.mitigation).toBe(mitigation)
  const [titles, cells] = (await compare(file, 'none', '--csv'))
    .split(/\r?\n/)
    .map((line) => line.split(',').toReversed())
  expect(cells[titles.indexOf('recommended')]).toBe(String(mitigation !== null))
})
