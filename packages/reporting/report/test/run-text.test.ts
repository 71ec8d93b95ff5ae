import { micros, term, walIndex, type NodeId } from '@fourtwelve/protocol'
import { runJson, runLine, runText } from '@fourtwelve/report'
import { PLAIN, type TextStyle } from '@fourtwelve/text'
import { describe, expect, it } from 'vitest'
import { Measurements } from '../../../checking/scenario/dist/evaluate/measurements.js'
import { expecting, handMadeRun, HELD, reply, scenarioOf, step, threeStepMeasurements } from './hand-made-run.ts'

const repro = 'fourtwelve run a.yaml --seed 42'
const plain = { style: PLAIN, repro, isVerbose: true }
const COLORS: TextStyle = {
  ...PLAIN,
  bold: (text) => `\u001b[1m${text}\u001b[22m`,
  dim: (text) => `\u001b[2m${text}\u001b[22m`,
  red: (text) => `\u001b[31m${text}\u001b[39m`,
  green: (text) => `\u001b[32m${text}\u001b[39m`,
  yellow: (text) => `\u001b[33m${text}\u001b[39m`,
}
const lastLine = (text: string): string => text.trimEnd().split('\n').at(-1) ?? ''

const FAILED_STEP = step({ verdict: 'fail', failures: ['expected status 204, got 200'] })
const VIOLATED = {
  name: 'token-index-applied',
  verdict: 'violated',
  checked: 9,
  violations: 2,
  counterexample: { t: micros(1), explanation: 'Session a got 200 from n1, which had applied 16 of 20.', records: [] },
} as const

describe('runLine', () => {
  const scenario = scenarioOf(`question: Is it rejected?
answer: No, since Vault 1.10.5. Older versions did.
steps: [{ get: sys/health, node: n0, expect: 200 }]
`)

  it('prints the question and what was checked, but not the answer', () => {
    const line = runLine(handMadeRun({ scenario }), { ...plain, label: '14' })
    expect(line).toBe('✓ 14  Is it rejected?\n      Checked 2 responses and 2 invariants.\n')
  })

  it('lists no checks if the run did not pass', () => {
    const line = runLine(handMadeRun({ scenario, steps: [FAILED_STEP] }), { ...plain, label: '14' })
    expect(line).not.toContain('Checked')
    expect(line).toContain(repro)
  })
})

describe('runText', () => {
  it('prints the steps, the answer and last the verdict, and the other figures with --verbose', () => {
    const text = runText(handMadeRun(), { style: PLAIN, repro })
    expect(text).toMatch(/412 required #20, applied #16[^]*\nThe file's answer: 412 until/)
    expect(lastLine(text)).toMatch(/^PASS {2}(\d) of \1 expectations passed, no invariant violated\.$/)
    expect(text).not.toContain('fingerprint')
    expect(runText(handMadeRun(), plain)).toContain('seed 42, 11s simulated, 421 events, fingerprint a0d3495acb908e42')
  })

  it('prints no answer if the command line has changed the scenario', () => {
    expect(runText(handMadeRun(), { style: PLAIN, repro, isChanged: true })).not.toContain('412 until')
  })

  it('names the next commands if clients miss a threshold', () => {
    const scenario = scenarioOf(`question: What?
duration: 1s
clients: [{ name: client, sessions: 1, arrival: once, flow: [{ get: sys/health }] }]
expect: { thresholds: { http_412: [count==0] } }
`)
    const run = handMadeRun({ scenario, steps: [], measurements: threeStepMeasurements() })
    const text = runText(run, { ...plain, source: { file: 'a.yaml', set: [] } })
    expect(text).toContain('hint: find a fix: npx fourtwelve compare a.yaml\n\n')
    expect(lastLine(text)).toMatch(/^FAIL /)
  })

  it('prints the same text with and without colors', () => {
    const runs = [handMadeRun(), handMadeRun({ steps: [FAILED_STEP], invariants: [...HELD, VIOLATED] })]
    for (const run of runs) {
      const colored = runText(run, { ...plain, style: COLORS })
      expect(colored).toContain('\u001b[')
      // oxlint-disable-next-line no-control-regex -- colors are control sequences
      expect(colored.replaceAll(/\u001b\[\d+m/g, '')).toBe(runText(run, plain))
    }
  })

  it('gives no hint that the result does not call for', () => {
    const runs = [handMadeRun(), handMadeRun({ steps: [FAILED_STEP] })]
    for (const run of runs)
      expect(runText(run, { ...plain, source: { file: 'a.yaml', set: [] } })).not.toContain('hint:')
  })

  it('prints the failures of a step below it', () => {
    const lines = runText(handMadeRun({ steps: [FAILED_STEP] }), plain).split('\n')
    const at = lines.findIndex((line) => line.startsWith('✗'))
    expect(lines[at + 1]?.trim()).toBe('✗ expected status 204, got 200')
    expect(lines).toContain('FAIL  1 of 1 step failed.')
  })

  it('prints the statement and the counterexample of a violated invariant', () => {
    const text = runText(handMadeRun({ invariants: [...HELD, VIOLATED] }), plain)
    expect(text).toContain('invariants   1 violated, 2 held (17 checks), 1 of 4 did not apply to this run')
    expect(text).toContain('✗ token-index-applied violated 2 times\n')
    expect(text).toContain('First counterexample: Session a got 200 from n1, which had applied 16 of 20.')
    expect(text).toContain('FAIL  The cluster violated token-index-applied.')
  })

  it('prints why a run is inconclusive', () => {
    const silent = handMadeRun({ scenario: expecting('{}'), steps: [], measurements: new Measurements([]) })
    expect(runText(silent, plain)).toContain('inconclusive: no request was sent')
    const missing = handMadeRun({ scenario: expecting("{ must_happen: ['lost >= 1'] }") })
    expect(runText(missing, plain)).toContain('UNKNOWN  lost >= 1 (got 0) must happen')
    expect(runText(missing, plain)).toContain('must happen  ✗ lost >= 1  0')
  })

  it('prints the value of a threshold with its unit', () => {
    const scenario = expecting("{ thresholds: { latency: ['max<100us'], http_412: ['rate<0.6'] } }")
    const text = runText(handMadeRun({ scenario }), plain)
    expect(text).toContain('thresholds   ✗ latency max<100us  700us\n             ✓ http_412 rate<0.6  0.5\n')
    expect(text).toContain('FAIL  The file expects latency max<100us (got 700us).')
  })

  it('says that a step has followed a redirect', () => {
    const redirected = reply({ node: 'n1' as NodeId, attempts: 2, redirectedTo: 'n0' as NodeId })
    expect(runText(handMadeRun({ steps: [step({ reply: redirected })] }), plain)).toContain('followed a 307 to n0')
  })

  it('prints forwarding and the number of attempts', () => {
    const forwarded = reply({ node: 'n1' as NodeId, forwarded: 'new-token', attempts: 3 })
    const byRpc = reply({ node: 'n1' as NodeId, servedBy: 'n1' as NodeId, forwarded: 'rpc' })
    const lost = reply({ status: 0, servedBy: null, applied: null })
    const text = runText(
      handMadeRun({ steps: [step({ reply: forwarded }), step({ reply: byRpc }), step({ reply: lost })] }),
      plain,
    )
    expect(text).toMatch(/n1 +POST auth\/token\/create +200 \(attempt 3\) +n0 \(forwarded: new-token\)/)
    expect(text).toMatch(/200 +n1 \(rpc\)/)
    expect(text).toMatch(/no response +700us/)
  })

  it('fits a terminal of 80 columns', () => {
    const scenario = scenarioOf(`question: ${'What happens? '.repeat(9)}
duration: 1s
clients:
  - { name: client, sessions: 1, arrival: once, mitigation: go, flow: [{ get: sys/health }] }
  - { name: idle, sessions: 1, arrival: once, flow: [{ get: sys/health }] }
expect: { must_happen: ['http_412 >= 1'] }
`)
    const run = handMadeRun({ scenario, measurements: threeStepMeasurements(), invariants: [...HELD, VIOLATED] })
    const text = runText(run, { style: { ...PLAIN, columns: 80 }, repro, isVerbose: true })
    expect(text.split('\n').filter((line) => line.length > 80)).toEqual([])
    expect(text).toContain(`
✓  700us  n1    GET secret/data/app          412       n1             #16
                required #20, applied #16
`)
    expect(text).toMatch(/^client +client +idle\nmitigation +go +none\noperations +2 +0$/m)
  })

  it('shortens the reason of forwarding on a terminal of 80 columns', () => {
    const path = 'GET auth/token/lookup-self'
    const forwarded = step({ action: path, reply: reply({ node: 'n1' as NodeId, forwarded: 'inconsistent-header' }) })
    const text = runText(handMadeRun({ steps: [forwarded] }), { style: { ...PLAIN, columns: 80 }, repro })
    const narrower = runText(handMadeRun({ steps: [forwarded] }), { style: { ...PLAIN, columns: 60 }, repro })
    expect(narrower).toMatch(/^ +served by n0 /m)
    expect(text.split('\n').filter((line) => line.length > 80)).toEqual([])
    expect(text).toContain('n0 (inconsistent-header)')
  })

  it('prints reasons below the rows before it drops columns', () => {
    const rejected = step({ action: `GET secret/data/${'a'.repeat(40)}`, reply: reply({ reason: 'r'.repeat(30) }) })
    const text = runText(handMadeRun({ steps: [rejected] }), { style: { ...PLAIN, columns: 120 }, repro })
    expect(text).toMatch(/ 200 .* 700us\n +r{30}\n/)
  })

  it('has a column for clients only if there are several', () => {
    const two = [step(), step({ reply: reply({ client: 'other' }) })]
    expect(runText(handMadeRun({ steps: two }), plain)).toMatch(/time +client +node/)
    expect(runText(handMadeRun(), plain)).not.toMatch(/time +client/)
  })

  it('prints the results of clients, and the faults', () => {
    const scenario = scenarioOf(`question: What?
duration: 1s
clients:
  - { name: client, sessions: 1, arrival: once, mitigation: go, flow: [{ get: sys/health }] }
  - { name: idle, sessions: 1, arrival: once, flow: [{ get: sys/health }] }
expect: { must_happen: ['http_412 >= 1'] }
faults: [{ at: 300ms, for: 100ms, do: hold, target: n0->n1 }, { at: 200ms, do: cut, target: n0->n1 }]
`)
    const text = runText(handMadeRun({ scenario, steps: [], measurements: threeStepMeasurements() }), plain)
    expect(text).toContain(`
client  mitigation  operations  requests  ok  412  forwarded  retries  failed 412   p50    p99    max  job p50  job p95
client  go                   2         2   1    1          0        0           1  50us  700us  700us       0s       0s
idle    none                 0         0   0    0          0        0           0    0s     0s     0s       0s       0s

client (preset go) retries 412, 429, 5xx and no response after waits of 1s..1.5s and 2s..3s. It
gives up after 3s..4.5s.
idle (preset none) does not retry.

faults       at 200ms: cut n0->n1
             at 300ms: hold n0->n1, for 100ms
`)
  })

  it('prints faults, elections and the longest write outage', () => {
    const scenario = scenarioOf(`question: What?
duration: 60s
topology: { standbys: 2 }
clients: [{ name: client, sessions: 1, arrival: once, flow: [{ get: sys/health }] }]
expect: { must_happen: ['elections >= 1'], thresholds: { write_outage: ['max<2s'] } }
faults:
  - { every: 3s, from: 2s, until: 40s, for: { min: 1s, max: 2s }, do: [kill, cut], target: random }
  - { at: 1s, for: 3s, do: kill, target: active }
  - { at: 1500ms, do: clock-skew, target: n1, by: -5s }
`)
    const measurements = threeStepMeasurements()
    const call = {
      op: 1,
      attempt: 1,
      session: 's',
      method: 'PUT',
      path: 'p',
      token: { type: 'none' },
      index: [],
    } as const
    const node = 'n1' as NodeId
    measurements.fault({ kind: 'kill' }, false)
    measurements.fault({ kind: 'restart' }, true)
    measurements.observe({ kind: 'call', t: micros(100), id: 1, node, forward: '', ...call })
    measurements.observe({ kind: 'lead', t: micros(200), node, term: term(2), index: walIndex(9) })
    measurements.observe({
      kind: 'reply',
      t: micros(1_900_100),
      id: 1,
      status: 200,
      errors: [],
      index: null,
      token: null,
    })
    const text = runText(handMadeRun({ scenario, steps: [], measurements }), plain)
    expect(text).toContain(`
faults       at 1s: kill active, for 3s
             at 1.5s: clock-skew n1 by -5s
             about every 3s from 2s until 40s: kill random | cut random, for 1s to 2s
             1 fault, 1 kill, 1 restart, 1 election
             writes unavailable for 1.9s
`)
    expect(text).toMatch(/write_outage max<2s +1\.9s/)
    expect(runJson(handMadeRun({ scenario, measurements }), '')).toMatchObject({
      write_outage_ms: 1_900,
      counters: { faults: 1, kills: 1, restarts: 1, elections: 1, faults_skipped: 0 },
      thresholds: [{ text: 'write_outage max<2s', value: 1_900, holds: true }],
    })
  })
})
