import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { createSharedFolder } from '../../../../../test/kit/folders.ts'
import { command } from '../../memory-io.ts'
import { simulateInThisThread } from '../../this-thread.ts'

simulateInThisThread()

const SCENARIO = `
lag: 100ms
duration: 1s
network: { client: 35ms }
clients:
  - name: app
    arrival: { rate: 10/s }
    flow:
      - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { tok: auth.client_token } }
      - { get: auth/token/lookup-self, node: n1, token: tok }
`
const folder = createSharedFolder('fourtwelve-figures-')
const call = (words: string, ...more: string[]) =>
  command([...words.split(' '), '--jobs', '1', ...more], { files: { 's.yaml': SCENARIO } })
const merge = (files: Record<string, string>) => command(['merge', ...Object.keys(files), '--csv'], { files })
const SWEEP = 'sweep s.yaml --over standbys=1,2 --only none,batch,sleep'
const REASON = 'sleep (no job logs in, or every login fails)'

it('prints the figures of the JSON as CSV and in tables, and names what it left out', async () => {
  const json = (await call(SWEEP, '--json')).out
  const { out, err } = await call(SWEEP, '--csv')
  const [head, ...lines] = out
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split(','))
  const column = (name: string) => lines.map((line) => line[head.indexOf(name)])
  const rows = JSON.parse(json).points.flatMap((point) => point.rows.map((row) => ({ ...point, ...row })))
  for (const name of head.filter((one) => !one.startsWith('job_time') && head.indexOf(one) < head.indexOf('why')))
    expect(column(name)).toEqual(rows.map((row) => String(row[name] ?? row.run[name])))
  expect(column('job_time_p95_ms')).toEqual(['', '140', '', '140'])
  expect(err.replaceAll(/\s+/g, ' ')).toContain(REASON)
  expect(await merge({ 'all.json': json })).toMatchObject({ out, err: expect.stringContaining('Left out') })

  const text = (await call(SWEEP, '--verbose')).out
  expect(text).toMatch(/p95 of a job +1 +2\nnone +- +-\nbatch +140ms +140ms\n/)
  expect(text).toMatch(new RegExp(`active node busy.*\nnone +${Math.round(100 * rows[0].active_busy)}%`))
  expect(text).toMatch(new RegExp(`highest rate.*\nnone +<.*\nbatch +${rows[1].max_jobs_per_second}/s`))
})

it('names a row that does not apply beside the CSV of compare, and if a sweep has no other row', async () => {
  const { out, err } = await call('compare s.yaml --only batch,sleep --csv')
  expect(out).not.toContain('sleep')
  expect(err.replaceAll(/\s+/g, ' ')).toContain(REASON)
  expect((await call('sweep s.yaml --over standbys=1,2 --only sleep')).err).toMatch(/sleep\s\(no\sjob/)
})

it('refuses --csv with --json, and for the parts of fuzz', async () => {
  expect((await call(SWEEP, '--csv', '--json')).code).toBe(4)
  expect((await merge({ 'fuzz.json': '{"kind":"fuzz"}' })).err).toContain('--csv is for sweeps')
})

it.each(['compare s.yaml --rate 20/s', 'sweep s.yaml --over rate=2.5/s,20/s'])('%s needs no unit', async (words) => {
  const { out } = await call(`${words} --only batch --json`)
  expect(await call(`${words.replaceAll('/s', '')} --only batch --json`)).toMatchObject({ code: 0, out })
})

it('draws the costs instead of the outcomes if no job fails', async () => {
  const draw = async (only: string) => {
    const { files } = await call(`sweep s.yaml --over standbys=1,2 --report r.html --only ${only}`)
    return /aria-label="([^"]*) with batch, by standbys"/.exec(files.get('r.html'))?.[1]
  }
  expect(await draw('batch')).toMatch(/^p95: 140 ms, load: \d.* %, highest rate: \d.* jobs\/s$/)
  expect(await draw('none,batch')).toBe('Failed jobs and stale reads')
})

it('claims nothing for the lags between a clean point and a harmed one', async () => {
  const { out, files } = await call('sweep s.yaml --over lag=10ms,1016ms --only none --report r.html')
  expect(out).toMatch(/^· +█$/m)
  expect(out).toContain('An empty part of a row was not simulated.')
  expect(out).toContain('lag works at 10ms. At 1.016s, a job gets a 412')
  expect(files.get('r.html')).toContain('>not simulated</text>')
})

it('keeps the curves of a shard that began before a mitigation applied', async () => {
  const [first, second] = [await call(`${SWEEP} --json --shard 1/2`), await call(`${SWEEP} --json --shard 2/2`)]
  const older = { release: '1.8.0', mitigations: ['none'], not_applicable: ['batch', 'sleep'] }
  const path = join(folder, 'part.json')
  writeFileSync(path, JSON.stringify({ ...JSON.parse(first.out), ...older, finished: false, points: [] }))
  await call(`${SWEEP} --shard 1/2`, '--save', path)
  const continued = readFileSync(path, 'utf8')
  expect(JSON.parse(continued)).toMatchObject({ finished: true, mitigations: ['none'] })
  expect((await merge({ 'a.json': continued, 'b.json': second.out })).err).toContain('part 1 leaves out batch')
})
