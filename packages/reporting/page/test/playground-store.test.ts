/** What the playground asks of the simulator, whose results come late. */

import { encodeScenario, simulate, type PlaygroundData } from '@fourtwelve/page'
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { until } from '../../../../test/kit/waiting.ts'
import { sweepResult } from '../dist/lag/sweep-data.js'
import { openAddress } from '../dist/playground/address.js'
import { openWorkload } from '../dist/playground/own-workload.js'
import { keepSimulating } from '../dist/playground/simulation.js'
import { findFacts } from '../dist/simulator/advise.js'
import { createPlayground, describeShownLag } from '../dist/playground/store.js'
import type { SimulatorClient } from '../dist/simulator/client.js'

const DATA = JSON.parse(readFileSync(new URL('../playground.json', import.meta.url), 'utf8')) as PlaygroundData
const RUN = simulate({ scenario: null, mitigation: 'none' })
if ('problems' in RUN) throw new Error(RUN.problems.join('\n'))

it('marks figures as an estimate while a scenario has no result', () => {
  const state = createPlayground(DATA)
  expect(state.isEstimate.value).toBe(false)
  state.own.value = openWorkload('a: file')
  expect(state.isEstimate.value).toBe(true)
})

it('draws a lag that was left before its result came, and chosen again', () => {
  const results: (() => void)[] = []
  const run: SimulatorClient['run'] = (_, done) => {
    results.push(() => done(RUN))
  }
  const finish = (): void => results.splice(0).forEach((result) => result())
  const state = createPlayground(DATA)
  keepSimulating(state, { run, runLater: run })
  finish()
  state.setLag(2000)
  state.setLag(1500)
  finish()
  expect(state.isStale.value).toBe(false)
  state.setLag(2000)
  expect(state.isStale.value).toBe(true)
  finish()
  expect(state.isStale.value).toBe(false)
})

it.each([
  ['lag=0.028s', null, '28 ms', 'failed'],
  ['dialect=openbao&lag=0.1s', null, 'up to 100 ms', 'failed'],
  ['lag=0.028s', 'hand-over', '28 ms', 'missed-hand-over'],
])('opens #%s with the flow %s at %s, on a job with the outcome %s', async (hash, flow, lag, outcome) => {
  const state = createPlayground(DATA)
  openAddress(state, `#${hash}${flow === null ? '' : `&scenario=${await encodeScenario(flow)}`}`)
  await until(() => state.own.value !== null)
  keepSimulating(state, { run: (task, done) => queueMicrotask(() => done(simulate(task))), runLater: () => undefined })
  await until(() => !state.isStale.value)
  expect([describeShownLag(state), state.recordedJob.value?.outcome]).toEqual([lag, outcome])
  expect(state.isEstimate.value).toBe(false)
})

it('starts with the run, the figures, the snippets and the limits that the simulator finds', async () => {
  const { sweep, initial } = DATA
  expect(
    [DATA.identity, sweep.answers[initial.answer]?.[sweep.lags.indexOf(initial.lag)], DATA.facts],
    'playground.json is stale: node packages/reporting/page/playground-data.js',
  ).toEqual([RUN.identity, sweepResult(RUN), await findFacts(RUN.simulated)])
})
