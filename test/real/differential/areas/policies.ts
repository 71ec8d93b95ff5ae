/** Random policies, and requests that they allow or deny. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { oneOf, step, type Area } from './area.ts'

const PATHS = [
  'secret/data/${run}/x',
  'secret/data/${run}/*',
  'secret/data/${run}/+',
  'secret/+/${run}/x',
  'secret/metadata/${run}/*',
  'secret/metadata/${run}',
  'secret/*',
  'cubbyhole/*',
  'sys/policies/acl/*',
]
const CAPABILITIES = ['create', 'read', 'update', 'patch', 'delete', 'list', 'sudo']

const ALLOWED = [
  'data = []',
  'data = []\n options = []',
  '"*" = []',
  'color = ["blue", "gr*"]',
  'data = ["x"]',
  'policy = []',
]
const parameters = (key: string): fc.Arbitrary<string> =>
  fc.option(fc.constantFrom(...ALLOWED), { freq: 4 }).map((text) => (text === null ? '' : `${key} = {\n ${text}\n }`))
const REQUIRED = fc
  .option(fc.constantFrom('"data"', '"options"', '"color"', ''), { freq: 10 })
  .map((text) => (text === null ? '' : `required_parameters = [${text}]`))

const RULE = fc
  .tuple(
    fc.constantFrom(...PATHS),
    fc.oneof(
      { weight: 9, arbitrary: fc.subarray(CAPABILITIES, { minLength: 2 }) },
      { weight: 1, arbitrary: fc.constantFrom(['deny'], ['deny', 'read'], [], ['root'], ['reed']) },
    ),
    parameters('allowed_parameters'),
    parameters('denied_parameters'),
    REQUIRED,
  )
  .map(([path, capabilities, ...rest]) =>
    [`path "${path}" {`, `capabilities = ${JSON.stringify(capabilities)}`, ...rest.filter(Boolean), '}'].join('\n'),
  )
const POLICY = fc.oneof(
  { weight: 20, arbitrary: fc.array(RULE, { minLength: 1, maxLength: 3 }).map((rules) => rules.join('\n')) },
  {
    weight: 1,
    arbitrary: fc.constantFrom(
      '',
      'path "a" {',
      'path "a" { policy = "write" }',
      'paths "a" {}',
      'path',
      'cGF0aCAiYSIge30=',
      '{"path":{"a":{"capabilities":["read"]}}}',
    ),
  },
)

const NAMES = fc.constantFrom('${run}-a', '${run}-b')
const BODIES = fc.constantFrom<JsonObject>(
  { data: { color: 'blue' } },
  { data: { color: 'red' }, options: { cas: 0 } },
  { color: 'blue' },
  { color: 'green', size: 1 },
)
/** Paths that the policies are about. */
const REACHED = fc.constantFrom(
  'secret/data/${run}/x',
  'secret/data/${run}/y',
  'secret/metadata/${run}/x',
  'cubbyhole/${run}',
  'sys/policies/acl/${run}-c',
)
const MEMBER = step(
  'POST',
  'auth/token/create',
  { policies: ['${run}-a', '${run}-b'] },
  { save: { member: 'auth.client_token' } },
)

export const policies: Area = {
  name: 'policies',
  paths: { 'sys/polic': 'sys/polic', 'sys/capabilities': 'sys/capabilities' },
  parameters: { ':name': ['${run}-a', '${run}-b'] },
  bodies: {
    ':name*': { policy: 'path "a" { capabilities = ["read"] }' },
    capabilities: { token: '${member}', path: 'a' },
    'capabilities-self': { path: 'a' },
  },
  opening: [step('POST', 'secret/data/${run}/x', { data: { color: 'blue' } }), MEMBER],
  steps: oneOf(
    [6, fc.tuple(NAMES, POLICY).map(([name, policy]) => step('POST', `sys/policies/acl/${name}`, { policy }))],
    [1, fc.tuple(NAMES, POLICY).map(([name, policy]) => step('POST', `sys/policy/${name}`, { policy }))],
    [
      2,
      fc
        .tuple(fc.constantFrom('sys/policies/acl/', 'sys/policy/'), NAMES)
        .map(([path, name]) => step('GET', path + name)),
    ],
    [
      1,
      fc
        .constantFrom('LIST sys/policies/acl', 'GET sys/policy', 'LIST sys/policy', 'GET sys/policies/acl')
        .map((line) => step(line.slice(0, line.indexOf(' ')), line.slice(line.indexOf(' ') + 1))),
    ],
    [1, NAMES.map((name) => step('DELETE', `sys/policies/acl/${name}`))],
    [
      1,
      fc
        .constantFrom('root', 'default', 'response-wrapping')
        .chain((name) =>
          fc
            .constantFrom('GET', 'DELETE')
            .map((method) =>
              step(
                method,
                name === 'default' && method === 'DELETE' ? 'sys/policies/acl/root' : `sys/policies/acl/${name}`,
              ),
            ),
        ),
    ],
    [8, fc.tuple(REACHED, BODIES).map(([path, body]) => step('POST', path, body, { token: 'member' }))],
    [
      6,
      fc
        .tuple(fc.constantFrom('GET', 'GET', 'DELETE', 'LIST'), REACHED)
        .map(([method, path]) => step(method, path, undefined, { token: 'member' })),
    ],
    [
      2,
      fc
        .constantFrom('secret/metadata/${run}', 'secret/metadata/${run}/', 'secret/data/${run}/')
        .map((path) => step('LIST', path, undefined, { token: 'member' })),
    ],
    [
      4,
      fc
        .uniqueArray(REACHED, { minLength: 1, maxLength: 3 })
        .map((paths) => step('POST', 'sys/capabilities-self', { paths }, { token: 'member' })),
    ],
    [
      2,
      fc
        .tuple(REACHED, fc.constantFrom('path', 'paths'))
        .map(([path, key]) => step('POST', 'sys/capabilities', { [key]: path, token: '${member}' })),
    ],
  ),
}
