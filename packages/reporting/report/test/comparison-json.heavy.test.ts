import { comparisonCsv, comparisonJson } from '@fourtwelve/report'
import { expect, test } from 'vitest'
import { compare, jobs } from '../../../checking/comparison/test/run-comparison.ts'

async function readAcrossClusters(link: string, pause: string) {
  const flow = [
    { put: 'secret/data/db', body: { data: { a: 'b' } } },
    { get: 'secret/data/db', cluster: 'west', pause },
  ]
  const file = jobs([], {
    topology: { clusters: { east: { standbys: 1 }, west: { standbys: 1 } } },
    lag: { default: '1ms', links: { 'east->west': link } },
    client: { flow, arrival: { rate: '1/s' } },
  })
  const { workload: scenario, ...comparison } = await compare(file, { only: 'none,active-only' })
  const report = { ...comparison, scenario, workload: 'jobs', runtime: 'simulation', acrossClusters: null, command: '' }
  const [header, ...rows] = comparisonCsv(report)
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split(','))
  return { ...comparisonJson(report), recommended: rows.map((cells) => cells[header.indexOf('recommended')]) }
}

test('jobs that read stale values under every row get neither a recommendation nor "any lag"', async () => {
  const { rows, recommendation, recommended } = await readAcrossClusters('2s', '0s')
  const stale = { failed: 0, verdict: 'not-enough', holds_at_any_lag: false }
  expect(rows).toMatchObject([stale, stale])
  expect(recommendation).toMatchObject({ mitigation: null, verdict: 'not-enough' })
  expect(recommended).toEqual(['false', 'false'])
})

test('the same jobs need no change if their pause outlasts the lag', async () => {
  const { recommendation, recommended } = await readAcrossClusters('10ms', '500ms')
  expect(recommendation).toMatchObject({ mitigation: 'none', verdict: 'safe' })
  expect(recommended.map(String).toSorted()).toEqual(['false', 'true'])
})
