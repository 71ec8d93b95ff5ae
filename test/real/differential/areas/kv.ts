/** KV version 2 at `secret/`, version 1 at a mount of the sequence, and the cubbyhole. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, fields, FLAG, NAME, oneOf, step, tokenOf, type Area } from './area.ts'

const VALUE: fc.Arbitrary<JsonObject[string]> = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom('blue', 'red', 'ü€') },
  {
    weight: 1,
    arbitrary: fc.constantFrom(1, 2.5, true, null, '', ['a', 'b'], { inside: 'x' }, { inside: { deep: 1 } }),
  },
)
const SECRET = fields({ color: VALUE, size: VALUE, ttl: fc.constantFrom('30s', 'soon', 60) })
const TOKEN = tokenOf('reader')

const READER = `
path "\${run}-kv1/*" { capabilities = ["read", "list"] }
path "secret/data/\${run}/*" { capabilities = ["create", "read"] }
path "secret/metadata/\${run}/*" { capabilities = ["list", "read"] }
`
const READER_TOKEN = [
  step('POST', 'sys/policies/acl/${run}-reader', { policy: READER }),
  step('POST', 'auth/token/create', { policies: ['${run}-reader'] }, { save: { reader: 'auth.client_token' } }),
]

/** Any path that reads or writes a value, with its paths for lists. */
const plainSecrets = (mount: string): fc.Arbitrary<ReturnType<typeof step>> => {
  const at = (method: string) =>
    fc.tuple(NAME, TOKEN).map(([name, token]) => step(method, mount + name, undefined, { token }))
  return oneOf(
    [
      6,
      fc
        .tuple(fc.constantFrom('POST', 'PUT'), NAME, SECRET, TOKEN)
        .map(([method, name, body, token]) => step(method, mount + name, body, { token })),
    ],
    [6, at('GET')],
    [2, at('DELETE')],
    [1, at('LIST')],
    [3, fc.constantFrom('LIST', 'GET').map((method) => step(method, method === 'LIST' ? mount : `${mount}?list=true`))],
    [1, fc.constantFrom('HEAD', 'PATCH').chain((method) => at(method))],
    [1, fc.constantFrom('d/', 'd').map((name) => step('LIST', mount + name))],
  )
}

export const kv1: Area = {
  name: 'kv1',
  paths: { 'kv/': '${run}-kv1/' },
  bodies: { ':path*': { color: 'blue' } },
  opening: [step('POST', 'sys/mounts/${run}-kv1', { type: 'kv' }), ...READER_TOKEN],
  steps: plainSecrets('${run}-kv1/'),
}

export const cubbyhole: Area = {
  name: 'cubbyhole',
  paths: { 'cubbyhole/': 'cubbyhole/' },
  bodies: { ':path*': { color: 'blue' } },
  opening: [],
  steps: oneOf(
    [10, plainSecrets('cubbyhole/${run}/')],
    [1, fc.constantFrom('GET', 'LIST', 'POST', 'DELETE').map((method) => step(method, 'cubbyhole/'))],
  ),
}

const VERSION = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom(1, 2, 3) },
  { weight: 1, arbitrary: fc.constantFrom(0, 9, '1', -1, 'x') },
)
const VERSIONS = fc.oneof(
  { weight: 8, arbitrary: fc.uniqueArray(VERSION, { minLength: 1, maxLength: 3 }) },
  { weight: 1, arbitrary: fc.constantFrom<JsonObject[string][]>([], 1, '1,2', 'x', null) },
)
const CUSTOM = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom<JsonObject>({ owner: 'ops' }, { owner: 'dev', team: 'core' }, {}) },
  {
    weight: 1,
    arbitrary: fc.constantFrom<JsonObject[string]>(null, { owner: 1 }, 'text', { '': 'x' }, { owner: null }),
  },
)
const METADATA = fields({
  max_versions: fc.constantFrom(0, 1, 2, 5, 'x', -1),
  cas_required: FLAG,
  delete_version_after: DURATION,
  custom_metadata: CUSTOM,
})
const WRITE = fc
  .tuple(SECRET, fc.option(fc.constantFrom<JsonObject[string]>(0, 1, 2, '1', 'x'), { freq: 4 }))
  .map(([data, cas]): JsonObject => (cas === null ? { data } : { data, options: { cas } }))
const ODD_WRITE = fc.constantFrom<JsonObject>(
  {},
  { data: null },
  { data: 'text' },
  { data: [] },
  { color: 'blue' },
  { data: {}, options: 1 },
)
const PATCHES = { 'content-type': 'application/merge-patch+json' }

const secretPath = (kind: string): fc.Arbitrary<string> => NAME.map((name) => `secret/${kind}/\${run}/${name}`)

export const kv2: Area = {
  name: 'kv2',
  paths: { 'secret/': 'secret/' },
  parameters: { ':path': ['${run}/x', '${run}/y'] },
  bodies: { 'data/:path*': { data: { color: 'red' } } },
  opening: [...READER_TOKEN, step('POST', 'secret/data/${run}/x', { data: { color: 'blue' } })],
  steps: oneOf(
    [8, fc.tuple(secretPath('data'), WRITE, TOKEN).map(([path, body, token]) => step('POST', path, body, { token }))],
    [1, fc.tuple(secretPath('data'), ODD_WRITE).map(([path, body]) => step('POST', path, body))],
    [7, fc.tuple(secretPath('data'), TOKEN).map(([path, token]) => step('GET', path, undefined, { token }))],
    [2, fc.tuple(secretPath('data'), VERSION).map(([path, version]) => step('GET', `${path}?version=${version}`))],
    [2, fc.tuple(secretPath('data'), WRITE).map(([path, body]) => step('PATCH', path, body, { headers: PATCHES }))],
    [2, secretPath('data').map((path) => step('DELETE', path))],
    [
      4,
      fc
        .tuple(fc.constantFrom('delete', 'undelete', 'destroy').chain(secretPath), VERSIONS)
        .map(([path, versions]) => step('POST', path, { versions })),
    ],
    [3, fc.tuple(secretPath('metadata'), METADATA).map(([path, body]) => step('POST', path, body))],
    [
      1,
      fc.tuple(secretPath('metadata'), METADATA).map(([path, body]) => step('PATCH', path, body, { headers: PATCHES })),
    ],
    [4, fc.tuple(secretPath('metadata'), TOKEN).map(([path, token]) => step('GET', path, undefined, { token }))],
    [1, secretPath('metadata').map((path) => step('DELETE', path))],
    [
      2,
      fc
        .tuple(secretPath('subkeys'), fc.constantFrom('', '?depth=1', '?depth=0', '?version=1', '?depth=-1'))
        .map(([path, query]) => step('GET', path + query)),
    ],
    [
      3,
      fc
        .constantFrom('secret/metadata/${run}', 'secret/metadata/${run}/', 'secret/metadata/${run}/d/')
        .map((path) => step('LIST', path)),
    ],
    [
      1,
      fc
        .tuple(
          fc.constantFrom('GET', 'LIST', 'DELETE', 'POST', 'HEAD'),
          fc.constantFrom('secret/data/${run}/d/', 'secret/data/', 'secret/none', 'secret/metadata/', 'secret/config'),
        )
        .map(([method, path]) => step(method, path)),
    ],
  ),
}
