import { expect, test } from 'vitest'
import { runOn } from './files.ts'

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
