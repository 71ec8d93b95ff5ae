/**
 * Tests the built-in job of `bench` on live clusters: how its rate is lowered, and what ends or invalidates its rows.
 */

import { parseScenario } from '@fourtwelve/scenario'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { expect, onTestFinished, test } from 'vitest'
import { measureLags } from '../../dist/commands/bench/fixed/first-read.js'
import { loadFixedJob } from '../../dist/commands/bench/fixed/fixed-scenario.js'
import { planTurns } from '../../dist/commands/bench/fixed/plan-turns.js'
import { runTurns } from '../../dist/commands/bench/fixed/run-turns.js'
import { readMitigation } from '../../dist/inputs/mitigation-option.js'

/** At this rate, all jobs are due almost at once, and no machine serves them within 20 ms. */
const TOO_FAST = { rate: 100_000, jobs: 300 }
const SLOW = { rate: 20, jobs: 2 }
const OPTIONS = { standbys: 1, mitigation: ['batch', 'new-token-forwarding'].map(readMitigation) }

test('a rate that is too high is lowered, and all lags are measured at the lower one', async () => {
  const stages = []
  const onStage = (name, detail) => stages.push(`${/\d+/.exec(name)?.[0]} ${detail.replaceAll(/\D/g, '')}`)
  const { pace, rows } = await measureLags({ ...OPTIONS, lags: [0, 5] }, [TOO_FAST, SLOW], { onStage })
  expect([pace, rows.map(({ lagMs }) => lagMs), stages]).toEqual([SLOW, [0, 0, 5, 5], ['0 100000', '0 20', '5 20']])
})

test('if even the lowest rate is too high, its rows are complete and marked as overloaded', async () => {
  const { rows } = await measureLags({ ...OPTIONS, lags: [0] }, [TOO_FAST], { onStage: () => {} })
  const live = { isOverloaded: true, isP99Disturbed: true, p99Ms: expect.any(Number) }
  expect(rows).toMatchObject([{ live }, { live }])
})

test('after a stall, all rows are there, and the affected one is marked', async () => {
  let hasStalled = false
  const stallOnce = ({ request }) => {
    if (hasStalled || !request.path.endsWith('/token/create')) return
    hasStalled = true
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4000)
  }
  subscribe('undici:request:create', stallOnce)
  onTestFinished(() => void unsubscribe('undici:request:create', stallOnce))
  const { rows } = await measureLags({ ...OPTIONS, lags: [0] }, [SLOW], { onStage: () => {} })
  expect([hasStalled, rows.length, rows[0].live.isOverloaded]).toEqual([true, 2, true])
})

/** Plans two clusters, and changes the scenario of the first. */
function planChanged(change) {
  const setup = { ...SLOW, lagMs: 0, standbys: 2 }
  const rows = OPTIONS.mitigation.map((one) => ({ name: one.name, scenario: loadFixedJob(one, setup) }))
  const [first, second] = planTurns(rows, SLOW)
  return [{ ...first, scenario: change(first.scenario) }, second]
}

test('a step-down marks the rows of its cluster', async () => {
  const { steps } = parseScenario('steps: [{ step_down: active }, { wait: 3s }]', { file: 'a.yaml' }).scenario
  const clusters = planChanged((scenario) => ({ ...scenario, steps }))
  const rows = await runTurns(clusters, { givesUp: false })
  expect(rows.get('batch')).toMatchObject({ hasFailedOver: true })
})

test('an error other than a 412 ends the measurement', async () => {
  const clusters = planChanged((scenario) => ({ ...scenario, given: { ...scenario.given, policies: [] } }))
  await expect(runTurns(clusters, { givesUp: false })).rejects.toThrow(/the fixed job failed with 403/)
})

test('a cluster that cannot run does not leave the other one waiting', async () => {
  const clusters = planChanged((scenario) => ({ ...scenario, duration: 1e15 }))
  await expect(runTurns(clusters, { givesUp: false })).rejects.toThrow('24 days')
})
