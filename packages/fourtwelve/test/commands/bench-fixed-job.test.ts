/** Tests the built-in job of `bench` as a scenario: its rows, the turns that they take, and their simulations. */

import { FIRST_READ_ROWS } from '@fourtwelve/benchmark'
import { expect, test } from 'vitest'
import { simulateRow } from '../../dist/commands/bench/fixed/first-read.js'
import { loadFixedJob } from '../../dist/commands/bench/fixed/fixed-scenario.js'
import { planTurns } from '../../dist/commands/bench/fixed/plan-turns.js'
import { readMitigation } from '../../dist/inputs/mitigation-option.js'
import { simulateScenario } from '../../dist/runners/simulate-scenario.js'
import { command } from '../memory-io.ts'

const SETUP = { lagMs: 1000, standbys: 2, rate: 10, jobs: 3 }
const NAMES = [...FIRST_READ_ROWS.keys()]

const plan = (names) =>
  planTurns(
    names.map((name) => ({ name, scenario: loadFixedJob(readMitigation(name), SETUP) })),
    SETUP,
  )

test('only the row with another server setting gets a cluster of its own', () => {
  expect(plan(NAMES).map(({ scenario }) => scenario.clients.map(({ name }) => name))).toEqual([
    NAMES.filter((name) => name !== 'new-token-forwarding'),
    ['new-token-forwarding'],
  ])
})

test('the jobs of all clusters start at one even rate, in turns whose order is reversed in every other round', () => {
  const jobs = []
  for (const { scenario } of plan(['none', 'new-token-forwarding', 'batch']))
    simulateScenario(scenario, { realCrypto: null, onJob: (job) => jobs.push(job) })
  jobs.sort((a, b) => a.began - b.began)
  expect(jobs.map(({ began }) => began / 100_000)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8])
  expect(jobs.map(({ client, outcome }) => `${client.slice(0, 3)} ${outcome}`).join(', ')).toBe(
    'non failed, non failed, new right, new right, bat right, bat right, bat right, new right, non failed',
  )
})

test('each row gets the 412s of its mitigation', () => {
  expect(NAMES.map((name) => simulateRow(readMitigation(name), SETUP).rejections)).toEqual([1, 1, 5, 0, 1, 0, 0, 0])
})

test('without lag, a simulated read gets a 412 only if the client is nearer than the active node', () => {
  const simulate = (isDistant) => simulateRow(readMitigation('go'), { ...SETUP, lagMs: 0, isDistant }).rejections
  expect([simulate(false), simulate(true)]).toEqual([1, 0])
})

test.each([
  ['--only first-read --mitigation go,sticky', '--mitigation sticky does not apply: '],
  ['--only capacity --mitigation go', '--mitigation is only for a file, a command and first-read'],
])('bench %s is refused before anything is measured', async (flags, message) => {
  const { code, err } = await command(['bench', ...flags.split(' ')])
  expect([code, err, err.includes('stage')]).toEqual([4, expect.stringContaining(message), false])
})
