/** The lag that a run measures is the lag that its scenario states, however often clients write. */

import { expect, test } from 'vitest'
import { runJson } from '@fourtwelve/report'
import { loadScenario, simulateScenario } from 'fourtwelve/commands'

/** Runs a load on the active node, and returns the lag of n1 as `run --json` prints it. */
function measuredLag(lag: string, rate: string, duration: string): ReturnType<typeof runJson>['lag'][number] {
  const text = `
question: which?
lag: ${lag}
duration: ${duration}
cooldown: 1s
clients:
  - name: writer
    sessions: 100
    arrival: { rate: ${rate} }
    routing: n0
    flow: [{ put: 'secret/data/\${session}', body: { data: { v: 1 } } }]
`
  const loaded = loadScenario('lag.yaml', { set: [], seed: null, readText: () => ({ text }) })
  if ('problems' in loaded) throw new Error(loaded.problems.join('\n'))
  const [first] = runJson(simulateScenario(loaded.scenario, { realCrypto: null }), '').lag
  if (first === undefined) throw new Error('no standby applied a write')
  return first
}

const near = (value: number | undefined, wanted: number, tolerance: number): void =>
  expect(Math.abs((value ?? Number.NaN) / wanted - 1)).toBeLessThan(tolerance)

// Both runs have at least three rounds of 40 values.
test.each([
  ['1/s', '{ dist: uniform, min: 300ms, max: 3s }', '1200s', [570, 1650, 2730, 2973]],
  ['100/s', '{ dist: uniform, min: 30ms, max: 300ms, changes_every: 200ms }', '24s', [57, 165, 273, 297.3]],
])('at %s, %s has its percentiles', (rate, lag, duration, percentiles) => {
  const { stated_ms: stated, measured_ms: measured, slow_falls: falls } = measuredLag(lag, rate, duration)
  expect(Object.values(stated ?? {}).map(Math.round)).toEqual(percentiles.map(Math.round))
  for (const [at, value] of Object.values(measured).entries()) near(value, percentiles[at] ?? 0, 0.05)
  expect(falls).toBeGreaterThan(0)
})

test('`raft` lags as measured on a real cluster: 77 ms at the median and 98 ms at p90 when idle, 7 ms under load', () => {
  const idle = measuredLag('raft', '1/s', '600s')
  near(idle.measured_ms['p50'], 77, 0.15)
  near(idle.measured_ms['p90'], 98, 0.15)
  expect(idle.stated_ms).toBeNull()
  near(measuredLag('raft', '138/s', '5s').measured_ms['p50'], 7, 0.15)
})
