/** Tests which rows `bench FILE` plans for `--over` and `--check`, and how each output distinguishes them. */

import { drawFileJobs, formatRowsAsCsv, listFileRows, listFileTables, outlineFileRows } from '@fourtwelve/benchmark'
import { expect, test } from 'vitest'
import { planRows } from '../../dist/commands/bench/plan-rows.js'
import { labelRun } from '../../dist/commands/bench/row-findings.js'
import { readMitigation } from '../../dist/inputs/mitigation-option.js'
import { readAxis } from '../../dist/inputs/over-option.js'
import { command, memoryIo } from '../memory-io.ts'
import { runOn } from './run/files.ts'

const FILE = `lag: 100ms
duration: 1s
clients:
  - name: app
    arrival: { rate: 4/s }
    mitigation: fast-retry
    flow:
      - { post: auth/token/create, node: n0, body: { policies: [default] }, save: { tok: auth.client_token } }
      - { get: auth/token/lookup-self, node: n1, token: tok }
`

const plan = (flags) => planRows('a.yaml', flags, memoryIo({ files: { 'a.yaml': FILE } }))
const over = (...axes) => axes.reduce((before, text) => readAxis(text, before), [])
const choose = (...names) => names.map(readMitigation)

test('--check measures only the file as it is, unless --mitigation names other rows', () => {
  const listNames = (flags) => plan(flags).rows.map(({ name }) => name)
  expect(listNames({ check: true })).toEqual(['none'])
  expect(listNames({ check: true, mitigation: choose('go') })).toEqual(['go'])
  expect(listNames({})).toEqual(['none', 'go', 'fast-retry', 'new-token-forwarding', 'batch'])
})

test('each combination of values gets a row whose scenario and saved flags have them', () => {
  const { rows, findings } = plan({ check: true, over: over('clients.app.retry.max=1,2', 'rate=5,6') })
  expect(rows.map(({ scenario: { clients } }) => `${clients[0].retry.max} ${clients[0].arrival.count}`)).toEqual([
    '1 5',
    '1 6',
    '2 5',
    '2 6',
  ])
  const last = { 'clients.app.retry.max': '2', rate: '6/s' }
  expect([rows[3].over, Object.fromEntries(rows[3].flags.set), findings]).toEqual([last, last, []])
})

test('a mitigation that replaces the value gets a warning', () => {
  const { findings } = plan({ mitigation: choose('none', 'go'), over: over('clients.app.retry.max=1,2') })
  expect(findings.flatMap(({ severity, text }) => (severity === 'warning' ? text : []))).toEqual([
    'go runs the same jobs with clients.app.retry.max=1 as with clients.app.retry.max=2.',
  ])
})

test('a mitigation that does not apply to one value names that value', () => {
  const { findings } = plan({ mitigation: choose('batch'), over: over('clients.app.flow.0.body.type=service,batch') })
  expect(findings.at(-1).text).toMatch(/^batch does not apply with clients.app.flow.0.body.type=batch: /)
})

test.each([
  ['--over clients.app.retry.max=0..5', 'list its values, as in clients.app.retry.max=0,5'],
  ['--over lag=1s,2s --lags 3s', '--over lag and --lags change the same value'],
  ['--over rate=1,2 --rate 3', '--over rate and --rate change the same value'],
  ['--over clients.app.retry.mx=1,2', '--over clients.app.retry.mx'],
  ['--over clients.app.retry.max=1,many', '--over clients.app.retry.max'],
  ['--over duration=1s,600h --rate 1', '24 days'],
  ['--over standbys=1..11 --over seed=1,2,3,4,5,6,7,8,9,10', '110 combinations of values, but the limit is 100'],
])('bench FILE %s is refused before anything is measured', async (flags, message) => {
  const { code, err } = await runOn(FILE, 'bench', ...flags.split(' '))
  expect([code, err, err.includes('stage')]).toEqual([4, expect.stringContaining(message), false])
})

test('--over needs a file', async () => {
  expect((await command(['bench', '--over', 'lag=1s,2s'])).err).toContain('--over is only for a file')
})

test.each([
  ['--over RETRIES=1,2 -- ./job', 'run bench once for each'],
  ['--rate 5 -- ./job', '--jobs sets their number'],
  ['a.yaml --dialect openbao', 'use --set dialect=NAME'],
  ['a.yaml --jobs 5', 'use --rate or --set duration=TIME'],
  ['a.yaml --only capacity', 'To choose rows, use --mitigation.'],
  ['--check', '--check needs a file or a command'],
])('the refusal of bench %s says what to do instead', async (words, advice) => {
  const { code, err } = await command(['bench', ...words.split(' ')])
  expect([code, err]).toEqual([4, expect.stringContaining(advice)])
})

const FIGURES = { p50Ms: 2, p95Ms: 8, p99Ms: 9, failed: 0, stale: 0, rejections: 0, forwarded: 0, walEntries: 0 }
const ROW = { ...FIGURES, client: null, lag: '1s', lagLabel: '1s', standbys: 1, jobs: 1, activeRate: null, rate: null }

test('the tables, the chart, the CSV and the findings tell the values apart', () => {
  const rows = ['a', '<b>'].flatMap((value) => ['none', 'go'].map((name) => ({ ...ROW, name, over: { 'x.y': value } })))
  const jobs = { name: 'a', behindStatus: 412, rows }
  expect(listFileTables(jobs, false).map((table) => [table.heading, ...table.rows.map(([name]) => name)])).toEqual([
    ['Measured with none by x.y, at a lag of 1s: 1 standby, 1 job a row', 'a', '<b>'],
    ['Measured with go by x.y, at a lag of 1s: 1 standby, 1 job a row', 'a', '<b>'],
  ])
  expect(drawFileJobs(jobs)).toMatch(/>none by x.y: [^]*>a<[^]*>&lt;b&gt;<[^]*>go by x.y: [^]*>a<[^]*>&lt;b&gt;</)
  const csv = formatRowsAsCsv(listFileRows(jobs), outlineFileRows({ over: [{ name: 'x.y' }] }))
  expect(csv.match(/[^,]*(?=\r\n)(?<!\r\n)/g).filter(Boolean)).toEqual(['over.x.y', 'a', 'a', '<b>', '<b>'])
  expect(labelRun(rows[3], rows)).toBe('go at 1s with x.y=<b>')
})

test('values that only repeat the lag keep one table for each lag', () => {
  const rows = ['1s', '2s'].map((lag) => ({ ...ROW, name: 'none', lag, lagLabel: lag, over: { lag } }))
  const tables = listFileTables({ name: 'a', behindStatus: 412, rows }, false)
  expect(tables.map(({ titles, rows: [[name]] }) => `${titles[0]} ${name}`)).toEqual([
    'mitigation none',
    'mitigation none',
  ])
})
