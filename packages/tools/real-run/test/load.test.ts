import { parseScenario } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { adviseThinking, checkLoad, estimateRequests, findLoopDelay } from '../dist/plan/load.js'

const ONE = { addresses: 1, rate: 100 }

function parse(duration: string, ...clients: string[]) {
  const rows = clients.map((keys, at) => `{ name: c${at}, ${keys}, flow: [{ get: secret/data/a }] }`)
  const parsed = parseScenario(`duration: ${duration}\nclients: [${rows.join(', ')}]`, { file: 'a.yaml' })
  if ('problems' in parsed) throw new Error(JSON.stringify(parsed.problems))
  return parsed.scenario
}

const LOOP = 'sessions: 10, routing: random, arrival: { closed: true, think: 1ms }'

test.each([
  [30_000, ONE, 310],
  [30_000, { addresses: 3, rate: 100 }, 910],
  [60, ONE, 60],
])('a closed loop with %i simulated requests and %j sends %i', (simulated, capacity, expected) => {
  expect(estimateRequests(parse('3s', LOOP), () => simulated, capacity)).toBe(expected)
})

test('the requests of other clients are not capped', () => {
  const counts = (client: string | null) => (client === null ? 30_150 : client === 'c0' ? 30_000 : 150)
  expect(estimateRequests(parse('3s', LOOP, 'arrival: { rate: 50/s }'), counts, ONE)).toBe(460)
})

test.each([
  [parse('10m', LOOP), 60_010, '--set duration=2m39s'],
  [parse('3s', 'arrival: { rate: 10000/s }'), 30_000, '--set duration=1s'],
  [parse('3s', 'sessions: 10000, arrival: once'), 30_000, 'use fewer sessions'],
  [
    parse('3s', 'arrival: { rate: 150/s }', 'arrival: { rate: 50/s }'),
    600,
    'c0.arrival.rate=60/s --set clients.c1.arrival.rate=20/s',
  ],
])('the advice fits the scenario (%#)', (scenario, requests, advice) => {
  expect(() => checkLoad(scenario, requests, ONE)).toThrow(advice)
})

test('a closed loop gets a pause that keeps it below the rate', () => {
  expect(adviseThinking(parse('3s', LOOP), ONE)).toBe('--set clients.c0.arrival.think=125ms')
  expect(adviseThinking(parse('3s', LOOP.replace('10', '200')), ONE)).toBeNull()
  expect(findLoopDelay(parse('3s', LOOP), ONE)).toBe('50ms')
})
