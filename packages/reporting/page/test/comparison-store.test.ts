/** The report of a comparison asks the simulator what each mitigation does at other lags. */

import { builtInWorkload } from '@fourtwelve/comparison'
import { drawJob, simulate, ticksOf, type ComparisonData } from '@fourtwelve/page'
import { expect, it } from 'vitest'
import { withResult } from '../dist/lag/sweep.js'
import { createComparison, keepComparing } from '../dist/report/comparison-store.js'
import type { SimulationTask } from '../dist/simulator/simulate.js'

const WORKLOAD = builtInWorkload('job', [['duration', '2s']])
if ('problems' in WORKLOAD) throw new Error(WORKLOAD.problems.join('\n'))
const RUN = simulate({ scenario: WORKLOAD.scenario, mitigation: null })
if ('problems' in RUN) throw new Error(RUN.problems.join('\n'))
const { recording, zones } = RUN

const row = (mitigation: string, failed: number): ComparisonData['rows'][number] => ({
  mitigation,
  phrase: '',
  change: '',
  failed,
  oldValue: 0,
  missedHandOver: 0,
  time: null,
  busy: 1,
  jobs: 100,
  code: [],
  cost: '',
  limit: null,
  picture: drawJob(recording, recording.jobs[1], zones, 1500),
  curve: [],
})
const DATA: ComparisonData = {
  view: 'comparison',
  result: { verdict: 'pass', findings: [] },
  title: '',
  seed: 1,
  workload: '',
  advice: null,
  clients: null,
  main: [],
  exclusions: [],
  hasHandOver: false,
  rows: [row('none', 0.5), row('go', 0)],
  range: null,
  scenarios: [],
  command: '',
  lag: { kind: 'constant', time: 1500 },
  again: { scenario: WORKLOAD.scenario, command: '', sweep: {} },
}

it('asks for the lag that is shown first, and ends, also if a run has fewer jobs', () => {
  const state = createComparison(DATA)
  const asked: SimulationTask[] = []
  state.setLag(2500)
  keepComparing(state, {
    run: () => undefined,
    runLater(task, done) {
      asked.push(task)
      if (asked.length > 1000) throw new Error('it never ends')
      done({ ...RUN, recording: { ...recording, jobs: recording.jobs.slice(0, 1) } })
    },
  })
  expect(asked.slice(0, 2).map(({ mitigation, lag }) => [mitigation, lag])).toEqual([
    ['none', 2500],
    ['go', 2500],
  ])
  // Every tenth of a second from 0 to 6 s, for both.
  expect([asked.length, new Set(asked.map(({ lag }) => lag)).size]).toEqual([122, 61])
  expect(state.isSettled.value).toBe(true)
})

it('keeps the rows in place during a drag', () => {
  const state = createComparison(DATA)
  const names = (): readonly string[] => state.groups.value.failed.map(({ mitigation }) => mitigation)
  expect(names()).toEqual(['none'])
  state.drag.value = { x: 0, lag: 1500 }
  state.setLag(3000)
  state.sweep.value = {
    ...state.sweep.value,
    answers: { none: state.sweep.value.lags.map(() => ({ fates: '.', time: 1, busy: 1 })) },
  }
  expect(names()).toEqual(['none'])
  state.drag.value = null
  expect(names()).toEqual([])
})

it('estimates from the figures of the command where its lag is the nearest', () => {
  const state = createComparison(DATA)
  state.sweep.value = withResult(state.sweep.value, 'none', 0, { fates: '.', time: 1, busy: 1 })
  state.setLag(1600)
  expect(state.figuresOf(row('none', 0.5)).failed).toBe(0.5)
  state.setLag(100)
  expect(state.figuresOf(row('none', 0.5)).failed).toBe(0)
})

it('labels the axis of a sweep with round values, or with those of a short list', () => {
  expect(ticksOf([1, 2, 2.01, 3.19, 4.5, 6])).toEqual([1, 2, 3, 4, 5, 6])
  expect(ticksOf([1, 3, 15, 3])).toEqual([1, 3, 15])
})

it('simulates folded rows only after they are unfolded', () => {
  const state = createComparison({ ...DATA, main: ['none'] })
  const asked = new Set<string | null>()
  keepComparing(state, {
    run: () => undefined,
    runLater(task, done) {
      asked.add(task.mitigation)
      done(RUN)
    },
  })
  expect([...asked]).toEqual(['none'])
  state.isUnfolded.value = true
  expect([...asked]).toEqual(['none', 'go'])
})

it('keeps a row that overloads a node out of the group in which all is well', () => {
  const rows = [row('go', 0), { ...row('active-only', 0), busy: 2 }, { ...row('batch', 0), standbyBusy: 2 }]
  expect(createComparison({ ...DATA, rows }).groups.value).toMatchObject({ right: [rows[0]], full: rows.slice(1) })
})
