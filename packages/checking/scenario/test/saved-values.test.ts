import { NO_BODY } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { requestOf } from '../dist/requests/request.js'
import { failures, simulateText } from './simulate-text.ts'
import { goodScenario } from './read-valid-file.ts'

test('`values` can be used in paths, queries, bodies, tokens and expected bodies', () => {
  const result = simulateText(`question: q
values: { place: app, colour: red, wrong: hvs.no-such-token, version: '1' }
steps:
  - { put: 'secret/data/\${place}', node: n0, body: { data: { colour: '\${colour}' } }, expect: 200 }
  - { get: 'secret/data/\${place}', node: n0, expect: { status: 200, body: { data.data: { colour: '\${colour}' } } } }
  - { put: secret/data/app, node: n0, body: { data: { colour: blue } }, save: { second: data.version }, expect: 200 }
  - { get: secret/data/app, node: n0, query: { version: '\${version}' }, expect: { body: { data.data.colour: '\${colour}' } } }
  - { get: secret/data/app, node: n0, query: { version: '\${second}' }, expect: { body: { data.data.colour: blue } } }
  - { get: secret/data/app, node: n0, token: wrong, expect: 403 }
  - { get: secret/data/app, node: n0, expect: { body: { data.metadata.version: '\${second}' } } }
`)
  expect(failures(result)).toEqual([])
})

test('the failure of an expected body has the saved value', () => {
  const result = simulateText(`question: q
values: { colour: red }
steps:
  - { put: secret/data/app, node: n0, body: { data: { colour: blue } }, expect: 200 }
  - { get: secret/data/app, node: n0, expect: { body: { data.data.colour: '\${colour}' } } }
`)
  expect(failures(result)).toEqual(['2: expected data.data.colour to be "red", got "blue"'])
})

test('an expected body uses the value from before its own request saves the name again', () => {
  const result = simulateText(`question: q
values: { made: '0' }
steps:
  - { put: secret/data/app, node: n0, body: { data: { a: 1 } }, save: { made: data.version }, expect: 200 }
  - { put: secret/data/app, node: n0, body: { data: { a: 2 } }, save: { made: data.version }, expect: { body: { data.version: '\${made}' } } }
`)
  expect(failures(result)).toEqual(['2: expected data.version to be 1, got 2'])
})

test('names are replaced in all values of a query', () => {
  const { steps, values } = goodScenario(`question: q
values: { a: x y, b: '2' }
steps:
  - { get: 'p/\${b}', node: n0, token: a, query: { one: '<\${a}>', many: ['\${b}', c, '$\${a}'] }, expect: 200 }
`)
  const [step] = steps
  if (step?.kind !== 'request') throw new Error('the only step is a request')
  expect(requestOf(step.request, new Map(Object.entries(values)), 'the root token')).toMatchObject({
    path: 'p/2',
    token: 'x y',
    query: { one: '<x y>', many: ['2', 'c', '${a}'] },
    body: NO_BODY,
  })
})

test('a forged X-Vault-Index is sent unchanged', () => {
  const { calls } = simulateText(`question: q
values: { forged: 'no state at all', other: '' }
steps:
  - { get: secret/data/app, node: n0, index: [forged, other], expect: 412 }
`)
  expect(calls.map(({ index }) => index)).toEqual([['no state at all', '']])
})

test('a step is not sent if a name in its expected body is not saved', () => {
  const result = simulateText(`question: q
steps:
  - { get: secret/data/none, node: n0, save: { found: data.data }, expect: 404 }
  - { get: secret/data/none, node: n0, expect: { status: 404, body: { data: '\${found}', errors: '\${found}' } } }
`)
  expect(failures(result)).toEqual([
    '1: cannot save data.data: not in the response',
    '2: not sent: no earlier step has saved found',
  ])
  expect(result.calls).toHaveLength(1)
})

test('in a flow, ${session} is the name of the session, and `values` are available', () => {
  const { calls, run } = simulateText(`question: q
values: { colour: red }
duration: 1s
clients:
  - name: writer
    sessions: 3
    arrival: once
    routing: active-only
    flow:
      - { put: 'secret/data/\${session}', body: { data: { colour: '\${colour}', by: '\${session}' } }, save: { colour: data.version } }
      - { get: 'secret/data/\${session}', expect: { status: 200, body: { data.data.by: '\${session}', data.data.colour: red, data.metadata.version: '\${colour}' } } }
expect: { must_happen: [ok == 6] }
`)
  expect(calls.map(({ path }) => path).sort()).toEqual(
    ['writer-1', 'writer-1', 'writer-2', 'writer-2', 'writer-3', 'writer-3'].map((name) => `secret/data/${name}`),
  )
  expect(run.measurements.counts()).toMatchObject({ ok: 6, unexpected: 0 })
})
