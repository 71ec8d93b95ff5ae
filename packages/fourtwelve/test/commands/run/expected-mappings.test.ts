import { expect, test } from 'vitest'
import { flatten, runOn } from './files.ts'

test.each([
  ['user: app, hosts: [{ name: a, port: 1 }, b]', 0],
  ['hosts: [{ port: 1, name: a }, b], user: app', 0],
  ['user: app, hosts: [b, { name: a, port: 1 }]', 1],
  ['user: app, hosts: [{ name: a, port: "1" }, b]', 1],
  ['user: app, hosts: [{ name: a, port: 1 }, b], more: null', 1],
  ['user: app', 1],
])('a run that expects { %s } exits with %i', async (expected, code) => {
  const text = `steps:
  - { node: n0, put: secret/data/db, body: { data: { user: app, hosts: [{ name: a, port: 1 }, b] } } }
  - { node: n0, get: secret/data/db, expect: { body: { data.data: { ${expected} } } } }`
  expect((await runOn(text, 'run')).code).toBe(code)
})

test.each([
  ['{ data: { data: { color: blue } } }', 'it has more fields', '{ data.data.color: blue }'],
  [
    '{ data: { metadata: { version: { exists: true } } } }',
    'it has more fields',
    '{ data.metadata.version: { exists: true } }',
  ],
  ['{ data: { color: blue } }', 'the response has that in data.data', '{ data.data.color: blue }'],
  ['{ color: blue }', 'the response has that in data.data.color', '{ data.data.color: blue }'],
  ['{ data: { data: { color: red } } }', null, null],
])('the failure of `body: %s` says: %s', async (body, reason, right) => {
  const run = (fields: string) =>
    runOn(
      `given: { secrets: { secret/data/a: { color: blue } } }\nsteps: [{ get: secret/data/a, expect: { body: ${fields} } }]`,
      'run',
    )
  const { code, out } = await run(body)
  const [, ...advice] = /but (.*?): write `body: (.*?)`/.exec(flatten(out)) ?? [null, null, null]
  expect([code, ...advice]).toEqual([1, reason, right])
  expect((await run(right ?? body)).code).toBe(right === null ? 1 : 0)
})
