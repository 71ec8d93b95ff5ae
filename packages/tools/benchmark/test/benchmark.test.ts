/** The benchmark's arithmetic, and the causes that it names where the simulation differs. */

import { formatScreen, PLAIN } from '@fourtwelve/text'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { drawChart } from '../dist/forwarding/chart.js'
import { explainGap } from '../dist/forwarding/gaps.js'
import { MITIGATIONS } from '../dist/forwarding/mitigations.js'
import type { Forwarding, JobFigures } from '../dist/forwarding/result.js'
import { simulateJobs } from '../dist/forwarding/simulated-jobs.js'
import { summarizeForwarding } from '../dist/forwarding/summary.js'
import { watchCpu } from '../dist/measuring/cpu-time.js'
import { Latencies } from '../dist/measuring/latencies.js'
import { isOverloaded as showsOverload, watchOverload } from '../dist/measuring/overload.js'
import { figuresOf, tableText } from '../dist/measuring/row.js'

test('a ratio is the quotient of the two figures as they are printed', () => {
  const rows = [{ name: 'row', unit: 'ms', ...figuresOf([900, 1000.4, 2000], [100.4, 100.4, 10]) }] as const
  expect(tableText([{ title: '', rows }])).toMatch(/1,000 ms +100 ms +10\.00\n/)
})

test('a failed job is slower than every other', () => {
  const latencies = new Latencies()
  for (const ms of [1, 2, 3]) latencies.add(ms)
  latencies.addFailure()
  expect(latencies.percentile(50)).toBeCloseTo(2, 2)
  expect(latencies.percentile(99)).toBeNull()
})

test('without lag, a simulated read gets a 412 only if the client is nearer than the active node', () => {
  for (const mitigation of MITIGATIONS.slice(0, 3)) {
    const settings = { mitigation, lagMs: 0, standbys: 2, rate: 300, jobs: 10 }
    expect([simulateJobs(settings).rejections, simulateJobs(settings, 0.2).rejections]).toEqual([1, 0])
  }
})

const job = (p50Ms: number | null, rejections: number): JobFigures => ({ p50Ms, rejections })

test.each([
  ['less than 5 ms', job(4, 0), job(0.6, 0), job(1.4, 0), []],
  ['less than 20%', job(1400, 1), job(1200, 1), job(1200, 1), []],
  ['both fail', job(null, 1), job(null, 1), job(null, 1), []],
  ['the race', job(3, 0.1), job(null, 1), job(1.4, 0), ['races']],
  ['the race on a busy machine', job(9, 0.25), job(1200, 1), job(1.4, 0), ['races', 'processor']],
  ['a busy machine', job(190, 1.8), job(151, 2), job(152, 2), ['processor']],
  ['fewer 412s that the delay does not explain', job(20, 0.2), job(1200, 1), job(1200, 1), ['do not show why']],
  ['more 412s', job(150, 2), job(51, 1), job(52, 1), ['do not show why']],
  ['only live jobs fail', job(null, 1), job(1, 0), job(2, 0), ['do not show why']],
])('names only causes that the figures support: %s', (_, live, simulated, distant, causes) => {
  const rest = {
    mitigation: '',
    lagMs: 0,
    p99Ms: null,
    isOverloaded: false,
    failed: 0,
    forwarded: 0,
    activeCpuMicros: 0,
  }
  expect(explainGap({ ...rest, ...live, simulated, distant })).toEqual(
    causes.map((word) => expect.stringContaining(word)),
  )
})

test.each([false, true])('the chart says how it was measured, and warns if isOverloaded is %s', (isOverloaded) => {
  const figures = { ...job(1, 0), p99Ms: 1, failed: 0, forwarded: 0, activeCpuMicros: 1, simulated: job(1, 0) }
  const rows = [{ ...figures, mitigation: 'batch tokens', lagMs: 0, isOverloaded }]
  const chart = drawChart({ firstRead: { standbys: 1, rate: 300, jobs: 2, rows } })
  expect(chart).toContain('2 jobs, at 300 a second, with 1 standby.')
  expect(chart?.includes('overloaded')).toBe(isOverloaded)
})

const STORED = readFileSync(new URL('../../../../bench/results/forwarding.json', import.meta.url), 'utf8')

/** Returns the saved benchmark result, in which every field whose name matches `field` is set to `changed`. */
const changeStored = (field: RegExp, changed: unknown): Required<Forwarding> =>
  JSON.parse(STORED, (key, value: unknown) => (field.test(key) ? changed : value))

const show = (result: Forwarding, isVerbose = false): string => {
  const style = { ...PLAIN, columns: 80 }
  return formatScreen({ ...summarizeForwarding(result, isVerbose, style), hints: ['chart', 'compare'] }, style)
}

test('the summary has every lag, and its last screen has the whole trade-off, even if all jobs of a cell fail', () => {
  const text = show(changeStored(/^failed$/, 1))
  expect(text).toMatch(/^mitigation +lag 0 +lag 10ms +lag 100ms +lag 1s +CPU\/job$/m)
  expect(text.slice(text.indexOf('Model with')).split('\n').length).toBeLessThanOrEqual(23)
  expect(show({ firstRead: changeStored(/^failed$/, 1).firstRead }).split('\n').length).toBeLessThanOrEqual(23)
  expect(text).not.toContain('new tokens')
})

test('the verdict quotes no figure of an overloaded machine', () => {
  const result = changeStored(/^isOverloaded$/, false)
  expect(show(result)).toMatch(/\n\nCompared with the Go client's retries, allow_forwarding_via_token [^]*FILE\.\n$/)
  expect(show(result).replaceAll('\n', ' ')).toContain(
    'ms. These figures come from the model, not from a live cluster.',
  )
  expect(show({ firstRead: result.firstRead })).toMatch(/\n\nAt a lag of 1 s, a job takes [^]*\.\n$/)
  expect(show(changeStored(/^isOverloaded$/, true))).toMatch(/\n\nUNKNOWN  This machine did not keep up[^]*--rate\.\n$/)
})

test('a small share of failed jobs is escaped in the chart', () => {
  const chart = drawChart(changeStored(/^failed$/, 0.005))
  expect(chart).toContain('&lt;1% fail')
  expect(chart).not.toContain('<1%')
})

test('every output has one name for fast-retry, and a unit for each rate', () => {
  const result = JSON.parse(STORED)
  for (const text of [show(result), show(result, true), drawChart(result)]) expect(text).not.toContain('quick retries')
  expect(show(result)).toMatch(/^fast-retry +187 ms +129\/s +169\/s +189\/s$/m)
  expect(show(result)).toContain('The limit is the active node, or all nodes with batch tokens.')
})

test.each([
  [100, 190, '90% less time', '5% fewer jobs'],
  [1004, 199.5, 'as much time', 'as many jobs'],
  [1500, 220, '50% more time', '10% more jobs'],
  [3000, 840, '3.0 times as much time', '4.2 times as many jobs'],
])('%d ms and %d jobs a second, against 1,000 and 200, are %s and %s', (p95Ms, jobsPerSecond, time, jobs) => {
  const { capacity } = JSON.parse(STORED)
  const figures = {
    go: { p95Ms: 1000, jobsPerSecond: 200 },
    'new-token-forwarding': { p95Ms, jobsPerSecond },
    'disable-performance-standby': { jobsPerSecond: 260 },
    batch: { jobsPerSecond: 120 },
  }
  for (const row of capacity.rows) if (row.standbys === 5) Object.assign(row, figures[row.mitigation])
  const text = show({ capacity }).replaceAll('\n', ' ')
  expect(text).toContain(`allow_forwarding_via_token takes ${time} (`)
  expect(text).toContain(`against 1,000 ms, p95), and allows ${jobs} a second (`)
  expect(text).toContain(
    'every request allows 30% more jobs (260 a second), and batch tokens allow 40% fewer jobs (120).',
  )
  const chart = drawChart({ capacity })
  expect(chart).toContain(`<title>allow_forwarding_via_token against Go's retries: ${time}, ${jobs}/s<`)
  expect(chart).toContain('every request allows 30% more jobs, and batch tokens 40% fewer jobs')
})

test.each(['oneRequest', 'tokenTypes'] as const)(
  'a stall in %s is noted below that table and in the verdict',
  (table) => {
    const result = changeStored(/^isOverloaded$/, false)
    const rows = result[table].map((row, at) => ({ ...row, hasStalled: at === 1 }))
    const text = show({ ...result, [table]: rows }, true)
    expect(text.match(/A server sent no response/g)).toHaveLength(2)
    expect(text).toMatch(/\n\nUNKNOWN  A server sent no response[^]*machine\.\n$/)
    expect(show(result, true)).not.toContain('no response')
  },
)

test('without CPU times, the tables and the chart leave out their columns', () => {
  expect(watchCpu({ pid: process.pid, thread: 'missing' })()).toBeNull()
  const result = changeStored(/CpuMicros$/, null)
  for (const text of [show(result), show(result, true), drawChart(result)])
    expect(text).not.toMatch(/µs|CPU\/job|active CPU|full at|NaN|null/)
  expect(show(result)).toContain('warning: CPU times are left out')
})

test('a machine is overloaded if most work is late, or if its timers stall', () => {
  const delays = new Latencies()
  for (const ms of [3, 3, 500]) delays.add(ms)
  expect(showsOverload(delays)).toBe(false)
  for (const ms of [500, 500]) delays.add(ms)
  expect(showsOverload(delays)).toBe(true)
  const watch = watchOverload()
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
  expect(watch.stop()).toBe(true)
})
