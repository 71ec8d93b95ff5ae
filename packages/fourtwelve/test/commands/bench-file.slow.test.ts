/** `bench FILE`. The standbys lag by a minute, so that no count depends on the speed of the machine. */

import { UserError } from '@fourtwelve/text'
import { main } from 'fourtwelve/commands'
import { cpus } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { VERSION } from '../../dist/terminal/version.js'
import { command, memoryIo } from '../memory-io.ts'
import { runJson, runOn } from './run/files.ts'

const TOKENS = `name: a <b> & c
lag: { default: 0s, links: { n0->n1: 0s } }
duration: 1s
server: { replication: { best_effort_wal_wait_duration: 100ms } }
clients:
  - name: app
    arrival: { rate: 4/s }
    flow:
      - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { tok: auth.client_token } }
      - { get: auth/token/lookup-self, node: n1, token: tok }
      - { get: auth/token/lookup-self, node: n1, token: tok }
`

const STALE = `name: a <b> & c
lag: 1m
duration: 1s
given: { secrets: { secret/data/a: { v: old } } }
clients:
  - name: app
    arrival: { rate: 4/s }
    flow: [{ put: secret/data/a, node: n0, body: { data: { v: new } } }, { get: secret/data/a, node: n1 }]
`

const GATED = `${TOKENS}  - { name: reader, arrival: { rate: 2/s }, flow: [{ get: auth/token/lookup-self, node: n1 }] }
expect: { thresholds: { failed_jobs: [count==0] } }`

const countActivePerJob = (row) => Number((row.active_requests_per_second / row.jobs_per_second).toFixed(6))

test('the flags replace the values of the file, also those of its links, and each row counts its own jobs', async () => {
  const rows = ['--mitigation', 'none,new-token-forwarding', '--mitigation', 'batch,none']
  const { out, err } = await runOn(
    TOKENS,
    'bench',
    '--lags',
    '1m',
    '--standbys',
    '2',
    '--rate',
    '6/s',
    ...rows,
    '--json',
  )
  const common = { table: 'jobs', lag_ms: 60_000, standbys: 2, jobs: 6, stale_share: 0 }
  expect(JSON.parse(out).rows).toMatchObject([
    { ...common, mitigation: 'none', failed_share: 1, http_412_per_job: 2, job_time_ms: { p50: null, p99: null } },
    { ...common, mitigation: 'new-token-forwarding', failed_share: 0, http_412_per_job: 0, forwarded_share: 1 },
    { ...common, mitigation: 'batch', failed_share: 0, forwarded_share: 0, job_time_ms: { p50: expect.any(Number) } },
  ])
  expect(JSON.parse(out).rows.map(countActivePerJob)).toEqual([1, 3, 1])
  const [service, forwarded, batch] = JSON.parse(out).rows.map((row) => row.wal_entries_per_job)
  expect([service >= 3, forwarded, batch]).toEqual([true, service, 0])
  expect(err).toMatch(/^Measuring 3 rows takes about \d+s/)
})

test('the table and the chart show stale jobs, and a default row that does not apply is named', async () => {
  const { out, files } = await runOn(STALE, 'bench', '--out', 'o')
  expect(out).toMatch(/^mitigation +p50 +p95 +p99 +fail +stale +412s +fwd +active\/s$/m)
  expect(out).toMatch(/^none .* 0% +100% +0\.00 +0% +[\d.]+$/m)
  expect(out).toContain('note: batch does not apply: ')
  expect(files.get(join('o', 'jobs.svg'))).toMatch(/The jobs of a &lt;b&gt; &amp; c[^]*100% stale/)
})

test('beside CSV, standard error names what is left out or not valid', async () => {
  const flags = ['--mitigation', 'none,batch', '--rate', '10000', '--set', 'duration=1ms']
  const { code, out, err } = await runOn(
    STALE.replace('put: secret/data/a', 'put: sys/mounts/pki').replace('data: { v: new }', 'type: pki'),
    'bench',
    ...flags,
    '--csv',
  )
  expect([code, out]).toEqual([
    2,
    expect.stringMatching(/^table,mitigation,.*\r\njobs,none,1m,60000,1,10,.*,false,false,.*\r\n$/),
  ])
  expect(err).toMatch(/UNKNOWN +batch does not apply[^]*needs pki/)
})

test('each size and client has its own rows, and the clients of a run share its check', async () => {
  const flags = '--seed 7 --standbys 1,2 --lags 60000ms --mitigation none --by-client --check'
  const { code, out, files } = await runOn(GATED, 'bench', ...flags.split(' '), '--json', '--out', 'o')
  const { rows, command: printed, complete } = JSON.parse(out)
  expect(
    rows.map((row) => [row.standbys, row.client, row.jobs, row.failed_share, countActivePerJob(row), row.passed]),
  ).toEqual(
    [1, 2].flatMap((standbys) => [
      [standbys, 'app', 4, 1, 1, false],
      [standbys, 'reader', 2, 0, 0, false],
    ]),
  )
  expect([code, complete, printed]).toEqual([3, true, `fourtwelve bench a.yaml ${flags}`])
  expect(
    files.get(join('o', 'jobs.txt')).match(/Client \w+ at|(?<!warning: )none at 1m with \d standbys?: \d/g),
  ).toHaveLength(6)
})

test('--check gives 2 for a named mitigation that does not apply', async () => {
  const text = `${STALE}expect: { thresholds: { failed_jobs: [count==0] } }`
  const { code, out } = await runOn(text, 'bench', '--mitigation', 'batch', '--check')
  expect([code, out]).toEqual([2, expect.stringMatching(/^UNKNOWN +batch does not apply/m)])
})

test('the rows and the note on --check are printed although --out is full', async () => {
  const io = memoryIo({ files: { 'a.yaml': GATED } })
  const createFile = () => {
    throw new UserError('the disk is full')
  }
  expect(await main('bench a.yaml --mitigation none --csv'.split(' '), { ...io, createFile })).toBe(4)
  expect(io.out()).toMatch(
    /,duration_ms,active_requests_per_second,wal_entries_per_job,p95_valid,job_time_p95_ms\r\njobs,none,/,
  )
  expect(io.err()).toMatch(/Only --check applies[^]*the disk is full/)
})

test('an error in the second row keeps the first, and the check does not pass', async () => {
  const io = memoryIo({ files: { 'a.yaml': GATED } })
  const ending = new AbortController()
  const write = (text) => text.includes('stage 3') && ending.abort(new UserError('stopped'))
  const argv = 'bench a.yaml --mitigation batch,none --check --json'.split(' ')
  expect(await main(argv, { ...io, stderr: { ...io.stderr, write }, watchSignals: () => ending.signal })).toBe(4)
  expect(JSON.parse(io.out())).toMatchObject({
    complete: false,
    verdict: 'inconclusive',
    rows: [{ mitigation: 'batch' }],
  })
  expect([...io.files.keys()]).toEqual(['a.yaml'])
})

test.each([
  ['steps: [{ wait: 1s }]', [], 'has no `clients`'],
  [`${STALE}runtime: simulation`, [], 'runtime: simulation'],
  [STALE, ['--mitigation', 'batch'], 'batch does not apply'],
  [STALE, ['--mitigation', 'go,bach'], 'bach'],
  [STALE, ['--jobs', '3'], '--jobs is only for bench without a file'],
  [STALE.replace('{ rate: 4/s }', 'once'), ['--rate', '5'], '--rate 5: no client has'],
  [STALE, ['--only', 'go', '--mitigation', 'batch'], 'To choose rows, use --mitigation'],
  [STALE, ['--json', '--csv'], 'cannot be used with'],
])('bad input %# is refused before anything is measured', async (text, flags, message) => {
  const { code, err } = await runOn(text, 'bench', ...flags)
  expect([code, err, err.includes('stage')]).toEqual([4, expect.stringContaining(message), false])
})

test('stale reads that no job depends on, and a spike that never came, are named beside CSV', async () => {
  const text = `lag: { default: 10m, spikes: { every: 1h, add: 5s, for: 1s } }
duration: 2s
clients:
  - { name: writer, arrival: { rate: 4/s }, flow: [{ put: secret/data/a, node: n0, body: { data: { v: new } } }] }
  - { name: reader, arrival: { rate: 4/s }, flow: [{ get: secret/data/a, node: n1, pause: 1s }] }
given: { secrets: { secret/data/a: { v: old } } }`
  const { err } = await runOn(text, 'bench', '--mitigation', 'none', '--csv')
  expect(err.match(/note: \d stale reads? /g)).toHaveLength(1)
  expect(err).toContain('did not test its spikes of 5s')
})

test('--check fails stale jobs although the file has no threshold', async () => {
  const { code, out } = await runOn(STALE, 'bench', '--mitigation', 'none', '--check', '--json')
  expect([code, JSON.parse(out).findings[0].code]).toEqual([3, 'wrong-jobs'])
})

test('a job has as many log entries as in `run`, also for each client', async () => {
  const text = `duration: 1s
clients:
  - name: app
    arrival: { rate: 4/s }
    routing: active-only
    flow: [{ get: sys/mounts, wrap_ttl: 1m, save: { w: wrap_info.token } }, { post: sys/wrapping/unwrap, token: w }]`
  const { counters } = await runJson(text)
  for (const flags of [[], ['--by-client']]) {
    const { out } = await runOn(text, 'bench', '--mitigation', 'none', '--json', ...flags)
    expect(JSON.parse(out).rows[0].wal_entries_per_job).toBe(counters.wal_entries / counters.jobs)
  }
})

test('a baseline names what has measured it, and new harm fails in the text and on the page', async () => {
  const files = { 'a.yaml': STALE.replace('4/s', '10/s') }
  const bench = (flags) => command(`bench a.yaml --mitigation none ${flags}`.split(' '), { files })
  const saved = JSON.parse((await bench('--json --set clients.app.flow.1.node=n0')).out)
  expect(saved).toMatchObject({
    version: VERSION,
    seed: 1,
    date: expect.any(String),
    machine: { cores: cpus().length },
  })
  files['main.json'] = JSON.stringify(saved)
  const { code, out, files: written } = await bench('--baseline main.json --report a.html')
  expect([code, out]).toEqual([3, expect.stringMatching(/^stale jobs +0% +100% +new +worse$/m)])
  expect(written.get('a.html')).toMatch(
    /<h1><b class="bad">FAIL<\/b> none at 1m: Worse[^]*<img src="data:image[^]*<tr class="bad"><td>stale/,
  )
})

test('an earlier scenario is measured live too, and its simulation decides what a live run leaves out', async () => {
  const earlier = STALE.replace('4/s', '10/s')
  const files = { 'main.yaml': earlier, 'a.yaml': `${earlier}\nserver: { service_time: { read: 30ms } }` }
  const { code, out, err } = await command('bench a.yaml --mitigation none --baseline main.yaml --json'.split(' '), {
    files,
  })
  expect(err).toMatch(/none at a lag of 1m, the baseline\n.*none at a lag of 1m\n/)
  const { findings } = JSON.parse(out)
  expect([code, findings[0].text]).toEqual([3, expect.stringMatching(/Worse than the baseline.*job time p50/)])
  expect(findings.at(-1).text).toContain('Changed since the baseline: server: unset to')
})

test('the rows of --over are checked by themselves, and each finds its own saved baseline', async () => {
  const files = { 'a.yaml': STALE.replace('4/s', '10/s') }
  const path = 'clients.app.flow.1.node'
  const bench = async (flags) => JSON.parse((await command(`bench a.yaml --json ${flags}`.split(' '), { files })).out)
  const saved = await bench(`--check --over ${path}=n0,n1`)
  expect(saved.rows.map((row) => [row.mitigation, row.over, row.stale_share])).toEqual([
    ['none', { [path]: 'n0' }, 0],
    ['none', { [path]: 'n1' }, 1],
  ])
  const failures = saved.findings.filter(({ code }) => code === 'wrong-jobs')
  expect(failures).toMatchObject([{ text: expect.stringContaining(`none at 1m with ${path}=n1: `) }])
  expect(saved.command).toBe(`fourtwelve bench a.yaml --over ${path}=n0,n1 --mitigation none --check`)
  files['main.json'] = JSON.stringify(saved)
  const { findings } = await bench(`--mitigation none --over ${path}=n1,n0 --baseline main.json`)
  // Each row must be compared with the saved row of the same value. Otherwise a finding would report a changed node.
  expect(findings.filter(({ code, text }) => code === 'scenario-changed' || text.includes('no such row'))).toEqual([])
  const fewer = await bench(`--mitigation none --over ${path}=n0 --baseline main.json`)
  expect(fewer.findings.map(({ text }) => text)).toContain(
    'Not compared: 1 row of the baseline that this run lacks, with none.',
  )
})
