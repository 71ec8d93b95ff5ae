/** The digest of a saved part depends on what its scenario does, and on neither its prose nor the release. */

import { resolve } from 'node:path'
import { parseScenario, readScenarioValue } from '@fourtwelve/scenario'
import { createTraceSource } from '@fourtwelve/files/trace-files'
import { expect, test } from 'vitest'
import { digestOf, identifyScenario } from '../../packages/fourtwelve/dist/shards/digest.js'

const SCENARIO = `question: Does it work?
answer: It does.
duration: 1s
lag: { dist: trace, file: lag.csv, column: lag_ms, changes_every: 1s }
given: { secrets: { secret/data/a: { note: stored } } }
steps: [{ wait: 1ms, note: A step. }]
clients:
  - name: app
    arrival: { rate: 2/s }
    flow: [{ post: secret/data/a, body: { data: { note: sent } }, note: A request. }]
`

function digestText(text: string): string {
  const readTrace = (path: string) => ({ text: path === resolve('slow.csv') ? 'lag_ms\n1\n9\n' : 'lag_ms\n1\n2\n' })
  const { scenario, problems } = parseScenario(text, { file: 'a.yaml', traces: createTraceSource('.', readTrace, []) })
  expect(problems).toBeUndefined()
  return digestOf(identifyScenario(readScenarioValue(text, []), scenario), 'sweep')
}

test('the digest of a scenario is the same in every release', () => {
  expect(digestText(SCENARIO)).toMatchInlineSnapshot(`"dfabd245"`)
})

test.each([
  ['Does it work?', 'Do the jobs work?', true],
  ['answer: It does.', '# A comment\n# of two lines', true],
  ['A step.', 'A wait.', true],
  [', note: A request.', '', true],
  ['lag.csv', 'moved.csv', true],
  ['lag.csv', 'slow.csv', false],
  ['stored', 'other', false],
  ['sent', 'other', false],
  ['2/s', '3/s', false],
])('replacing %j with %j keeps the digest: %s', (before, after, isKept) => {
  expect(digestText(SCENARIO.replace(before, after)) === digestText(SCENARIO)).toBe(isKept)
})
