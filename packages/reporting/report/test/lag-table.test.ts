import { milliseconds, nodeId, seconds, walIndex } from '@fourtwelve/protocol'
import { runJson, runText } from '@fourtwelve/report'
import { parseScenario, type Scenario } from '@fourtwelve/scenario'
import { PLAIN } from '@fourtwelve/text'
import { expect, test } from 'vitest'
import { Measurements } from '../../../checking/scenario/dist/evaluate/measurements.js'
import { handMadeRun } from './hand-made-run.ts'

const scenario = (lag: string): Scenario => {
  const parsed = parseScenario(`question: which?\nlag: ${lag}\nsteps: [{ get: sys/health, node: n1 }]\n`, {
    file: 'f.yaml',
  })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  return parsed.scenario
}

/** n1 applies a write of each second after 500 ms, and those of the last two seconds together. */
function measurements(): Measurements {
  const measured = new Measurements([])
  const apply = (from: number, index: number, ms: number): void =>
    measured.observe({
      kind: 'apply',
      t: milliseconds(ms),
      node: nodeId(1),
      from: walIndex(from),
      index: walIndex(index),
      chain: 0,
    })
  for (let index = 1; index <= 8; index++) {
    measured.observe({ kind: 'commit', t: seconds(index), node: nodeId(0), index: walIndex(index) })
    if (index <= 6) apply(index - 1, index, index * 1000 + 500)
  }
  apply(6, 8, 8_500)
  return measured
}

const textOf = (lag: string): string =>
  runText(handMadeRun({ scenario: scenario(lag), measurements: measurements() }), {
    isVerbose: true,
    style: { ...PLAIN, columns: 200 },
    repro: '',
  })

test('a random lag is next to its stated percentiles, with what order forced', () => {
  expect(textOf('{ dist: uniform, min: 0s, max: 2s }')).toContain(`
standby  stated lag  measured p10 (stated)         p50          p90           p99
n1       0s to 2s            500ms (200ms)  500ms (1s)  1.5s (1.8s)  1.5s (1.98s)
         Entries are applied in order, so the lag fell more slowly than stated (once).
         That took 1s, until 8.5s.
The lag changes every 10s, so a run needs 6m40s to show the stated percentiles.
`)
  expect(textOf('{ dist: uniform, min: 0s, max: 2s, changes_every: 100ms }')).toMatch(
    /The lag changes every 1\.\d+s, not 100ms: it falls by at most 1s per second\./,
  )
})

test('a constant lag is next to the measured one', () => {
  expect(textOf('500ms')).toContain(`
standby  stated lag  measured p10    p50   p90   p99
n1       500ms              500ms  500ms  1.5s  1.5s

`)
})

test('JSON has both in milliseconds', () => {
  const report = handMadeRun({
    scenario: scenario('{ dist: uniform, min: 0s, max: 2s }'),
    measurements: measurements(),
  })
  expect(runJson(report, '').lag).toEqual([
    {
      node: 'n1',
      stated: { dist: 'uniform', min: '0s', max: '2s' },
      stated_ms: { p10: 200, p50: 1000, p90: 1800, p99: 1980 },
      measured_ms: { p10: 500, p50: 500, p90: 1500, p99: 1500 },
      slow_falls: 1,
      longest_slow_fall: { ended_at_ms: 8500, took_ms: 1000 },
    },
  ])
})
