/** A node that is killed with `for: forever` stays down through the cooldown, and the majority goes on without it. */

import { parseScenario } from '@fourtwelve/scenario'
import { expect, test } from 'vitest'
import { simulateText, type SimulatedText } from './simulate-text.ts'

const runSteps = (steps: readonly string[], more = ''): SimulatedText =>
  simulateText(`question: q\ntopology: { standbys: 2 }\ncooldown: 1s\n${more}\nsteps: [${steps.join(', ')}]\n`)

const WRITE = '{ post: auth/token/create, node: n0 }'

function summarize({ history, invariants }: SimulatedText) {
  const verdictOf = (name: string) => invariants.find((one) => one.name === name)?.verdict
  return {
    down: history.flatMap((record) => (record.kind === 'final-state' && !record.running ? [record.node] : [])),
    progress: verdictOf('majority-progress'),
    convergence: verdictOf('convergence'),
  }
}

test.each(['real', 'quick'])('the others elect a leader with failover %s, even after a short cooldown', (failover) => {
  const result = runSteps(['{ kill: n0, for: forever }'], `server: { switches: { failover: ${failover} } }`)
  expect(summarize(result)).toEqual({ down: ['n0'], progress: 'held', convergence: 'not-exercised' })
  expect(result.run.steps[0]?.action).toBe('kill n0 forever')
})

test('all other faults end, and a later kill with a duration does not bring the node back', () => {
  const result = runSteps(
    ['{ cut: n0->n1 }', '{ wait: 20ms }', '{ kill: n2, for: 10ms }', '{ wait: 20ms }', '{ kill: n1 }', WRITE],
    'duration: 1s\nfaults: [{ at: 10ms, for: forever, do: kill, target: n2 }]',
  )
  expect(summarize(result)).toEqual({ down: ['n2'], progress: 'held', convergence: 'not-exercised' })
})

test.each(['{ restart: n2 }', '{ promote: true }'])('the step %s brings the node back', (step) => {
  const result = runSteps(['{ kill: n2, for: forever }', WRITE, step, '{ kill: n2 }', '{ wait_until: active }'])
  expect(summarize(result)).toEqual({ down: [], progress: 'not-exercised', convergence: 'held' })
})

test('nothing is expected of a minority', () => {
  const result = runSteps(['{ kill: n0, for: forever }', '{ kill: n1, for: forever }'])
  expect(summarize(result)).toEqual({ down: ['n0', 'n1'], progress: 'not-exercised', convergence: 'not-exercised' })
})

test.each(['{ pause: n1, for: forever }', '{ kill: n1, for: ever }'])('rejects %s', (step) => {
  const read = parseScenario(`question: q\nsteps: [${step}]\n`, { file: 'a.yaml' })
  expect(JSON.stringify(read)).toMatch(/"problems".*duration/)
})

test.each([
  ['a standby', 'n2', WRITE],
  ['the active node', 'n0', '{ wait_until: active }'],
])('a lag that outlasts the cooldown is no violation if %s stays down', (_, node, step) => {
  const result = runSteps([`{ kill: ${node}, for: forever }`, step], 'lag: 1h')
  expect(summarize(result)).toEqual({ down: [node], progress: 'held', convergence: 'not-exercised' })
})

test('the majority is checked without a cooldown, too', () => {
  const result = simulateText(`question: q\ntopology: { standbys: 2 }\nsteps: [{ kill: n0, for: forever }]\n`)
  expect(summarize(result)).toEqual({ down: ['n0'], progress: 'held', convergence: 'not-exercised' })
})
