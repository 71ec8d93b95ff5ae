/** Lists files in which one condition harms jobs, although a plain run of the file may miss that harm. */

import { faultSpec } from '@fourtwelve/runtime-contract'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect } from 'vitest'
import { command } from '../../../packages/fourtwelve/test/memory-io.ts'

const CREATE = {
  post: 'auth/token/create',
  body: { ttl: '9s', policies: ['default'] },
  save: { own: 'auth.client_token' },
}
/** The pause outlasts every lag that `fuzz` tries by itself. */
const USE = { get: 'auth/token/lookup-self', token: 'own', node: 'n1', pause: '6s' }
const FLOWS = {
  direct: [{ ...CREATE, node: 'n0' }, USE],
  forwarded: [
    { ...CREATE, node: 'n1' },
    { ...USE, pause: '5500ms' },
  ],
  indexed: [
    { ...CREATE, node: 'n0', save: { ...CREATE.save, wal: 'index' } },
    { ...USE, index: 'wal' },
  ],
}
const PACES = { dense: ['30/min', '19500ms'], sparse: ['1/min', '170s'] }

function writeJobs(flow = 'direct', pace = 'dense') {
  const [rate, duration] = PACES[pace]
  const clients = [{ name: 'app', arrival: { rate }, flow: FLOWS[flow] }]
  return { topology: { standbys: 2 }, lag: '10ms', duration, clients }
}

export const CONTROLS = Object.keys(FLOWS).flatMap((flow) =>
  Object.keys(PACES).map((pace) => ({ name: `${flow} ${pace}`, file: writeJobs(flow, pace) })),
)

/** Each fault of the catalog has the keys with which it harms a job, or the reason why it harms none. */
export const FAULT_KEYS = {
  lag: { target: 'n0->n1', lag: '8s', for: '8s' },
  spike: { target: 'n0->n1', add: '8s', for: '8s' },
  hold: { target: 'n0->n1', for: '10s' },
  release: 'It only ends a hold.',
  cut: { target: 'n0->n1', for: '10s' },
  heal: 'It only ends a cut.',
  pause: { target: 'n1', for: '12s' },
  resume: 'It only ends a pause.',
  kill: { target: 'n1', for: '8s' },
  restart: { target: 'n0' },
  forwarding: { target: 'n1', fails: true, for: '4s', flow: 'forwarded' },
  'slow-disk': { target: 'n0', by: '4s', for: '4s' },
  'slow-apply': { target: 'n1', by: '8s', for: '8s' },
  'clock-skew': { target: 'n1', by: '5s', for: '8s' },
  'shipper-buffer': 'It changes only how a standby catches up after another fault.',
  'step-down': { target: 'active' },
  promote: { hit: '62s', flow: 'indexed' },
  backup: 'It changes no data.',
  restore: { hit: '62s', before: [{ at: '0s', do: 'backup' }] },
  condition: { target: 'n0', condition: 'sealed', for: '4s' },
}

/** The keys of `proof` make the condition hit a job. `hit` is such a moment for the second of the sparse jobs. */
function listFaultRows(kind, { flow, hit = '59900ms', before = [], ...keys }) {
  const writeFault = (time) => ({ faults: [...before, { do: kind, ...keys, ...time }] })
  const createRow = (timing, pace, time) => ({
    name: `${kind} ${timing}`,
    word: kind,
    timing,
    file: { ...writeJobs(flow, pace), ...writeFault(time) },
    proof: { duration: '170s', ...writeFault({ at: hit }) },
  })
  const once = createRow('once', 'sparse', { at: '30s' })
  if (faultSpec(kind).target === 'cluster') return [once]
  return [
    once,
    createRow('rare', 'dense', { every: '5m' }),
    createRow('between jobs', 'sparse', { every: '70s' }),
    ...(keys.for === undefined ? [] : [createRow('cut short', 'dense', { at: '18500ms' })]),
  ]
}

const writeSpikes = (times) => ({ default: '10ms', spikes: { add: '8s', for: '4s', ...times } })
/** The threads of `fuzz` read a trace from the disk. */
const TRACE_PATH = fileURLToPath(new URL('lag.csv', import.meta.url))
const TRACE = { dist: 'trace', file: TRACE_PATH, column: 'lag_ms', changes_every: '10s' }
const createLagRow = (name, word, keys, pace = 'dense') => ({
  name,
  word,
  timing: name.includes('rare') ? 'rare' : 'other',
  file: { ...writeJobs('direct', pace), ...keys },
  proof: { duration: '30m' },
})
const writeLagFault = (lag) => ({ faults: [{ at: '0s', do: 'lag', target: 'n0->n1', lag }] })

export const ROWS = [
  ...Object.entries(FAULT_KEYS).flatMap(([kind, keys]) => (typeof keys === 'string' ? [] : listFaultRows(kind, keys))),
  createLagRow('a slow link', 'lag', { lag: { default: '10ms', links: { 'n0->n1': '8s' } } }),
  createLagRow('a range on a link', 'lag', { lag: { default: '10ms', links: { 'n0->n1': '10ms..6500ms' } } }),
  createLagRow('a range', 'lag', { lag: '10ms..6500ms' }),
  createLagRow('a range in a fault', 'range', writeLagFault('10ms..6500ms')),
  createLagRow('a trace in a fault', 'range', writeLagFault(TRACE)),
  createLagRow('a late peak of a trace', 'trace', { lag: TRACE }),
  createLagRow('rare spikes', 'spike', { lag: writeSpikes({ every: '5m' }) }),
  createLagRow('a late first spike', 'spike', { lag: writeSpikes({ every: '5m', first: '2m' }) }),
  createLagRow('a spike at the end', 'spike', { lag: writeSpikes({ every: '20s', first: '18500ms' }) }),
  createLagRow('spikes between jobs', 'spike', { lag: writeSpikes({ every: '77s' }) }, 'sparse'),
]

const FAILING = { name: 'app', arrival: 'once', flow: [{ get: 'secret/data/missing' }] }
const WORKING = {
  name: 'fine',
  arrival: 'once',
  flow: [
    { ...CREATE, node: 'n0' },
    { ...USE, node: 'n0', pause: '1ms' },
  ],
}
const writeHarm = (keys) => ({ duration: '1s', clients: [FAILING], ...keys })

/** Every run of these files shows harm, which no threshold of the file counts. */
export const UNCOUNTED = Object.entries({
  'no threshold': writeHarm({}),
  'a threshold on another metric': writeHarm({ expect: { thresholds: { http_412: ['count==0'] } } }),
  'a threshold on another client': writeHarm({
    clients: [FAILING, WORKING],
    expect: { thresholds: { 'wrong_jobs{client:fine}': ['count==0'] } },
  }),
  'a condition that did not happen': writeHarm({ expect: { must_happen: ['elections >= 1'] } }),
  'a step without expect': writeHarm({ clients: [WORKING], steps: [{ node: 'n0', get: 'secret/data/missing' }] }),
}).map(([name, file]) => ({ name, file }))

function start(file, line, ...more) {
  const [name, ...flags] = line.split(' ')
  const files = { 'a.yaml': JSON.stringify(file), [TRACE_PATH]: readFileSync(TRACE_PATH, 'utf8') }
  return command([name, 'a.yaml', ...flags, ...more], { files })
}

/** Runs a command on a file. `unmet` has the names in `unmet_conditions`. */
export async function ask(file, line) {
  const { code, out, err } = await start(file, line, '--json')
  if (out === '') throw new Error(`${line} exited with ${code}: ${err}`)
  const json = JSON.parse(out)
  return { code, json, err, unmet: (json.unmet_conditions ?? []).map((one) => one.name) }
}

const RENDERINGS = {
  pass: { code: 0, word: 'PASS', hasFailure: false },
  fail: { code: 1, word: 'FAIL', hasFailure: true },
  inconclusive: { code: 2, word: 'UNKNOWN', hasFailure: true },
  'threshold-missed': { code: 3, word: 'FAIL', hasFailure: true },
}
const flatten = (text) => text.replaceAll(/\s+/g, ' ')

/** Returns the verdict of a deterministic command, after it has checked that text, JSON, JUnit and exit code agree. */
export async function judge(file, line) {
  const { code, json } = await ask(file, line)
  const printed = await start(file, line, '--junit', 'a.xml')
  const xml = printed.files.get('a.xml')
  const word = printed.out.match(/^(?:PASS|FAIL|UNKNOWN)\b/gm)?.at(-1)
  expect({ code, word, hasFailure: xml.includes('<failure') }, line).toEqual(RENDERINGS[json.verdict])
  expect(printed.code, line).toBe(code)
  for (const finding of json.findings) {
    expect(flatten(printed.out), line).toContain(flatten(finding.text))
    expect(xml, line).toContain(`${finding.severity} (${finding.code})`)
  }
  return json.verdict
}
