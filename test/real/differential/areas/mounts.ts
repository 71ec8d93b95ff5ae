/** Mounts of secrets engines and auth methods, their settings, and capabilities. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, fields, FLAG, oneOf, step, type Area } from './area.ts'

const MOUNT = fc.constantFrom('${run}-m', '${run}-n/o')
const SETTINGS = fields({
  default_lease_ttl: DURATION,
  max_lease_ttl: DURATION,
  force_no_cache: FLAG,
  listing_visibility: fc.constantFrom('unauth', 'hidden', '', 'all'),
  audit_non_hmac_request_keys: fc.constantFrom<JsonObject[string]>(['a'], 'a,b'),
  passthrough_request_headers: fc.constantFrom<JsonObject[string]>(['X-Custom']),
})
const TUNE = fc
  .tuple(
    SETTINGS,
    fields({
      description: fc.constantFrom('changed', ''),
      token_type: fc.constantFrom('service', 'batch', 'default-service', 'default-batch', 'x'),
      options: fc.constantFrom<JsonObject>({ version: '2' }, { version: '1' }, {}),
    }),
  )
  .map(([settings, more]) => ({ ...settings, ...more }))

const ENGINE = fields({
  description: fc.constantFrom('a mount', ''),
  config: SETTINGS,
  local: FLAG,
  seal_wrap: FLAG,
  options: fc.constantFrom<JsonObject[string]>({ version: '1' }, null, {}),
})
const type = (usual: string): fc.Arbitrary<string> =>
  fc.oneof({ weight: 9, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: fc.constantFrom('', 'none') })

const mounts = (kind: 'mounts' | 'auth', usual: string): fc.Arbitrary<ReturnType<typeof step>> =>
  oneOf(
    [
      4,
      fc
        .tuple(MOUNT, type(usual), ENGINE)
        .map(([path, engine, body]) => step('POST', `sys/${kind}/${path}`, { type: engine, ...body })),
    ],
    [2, MOUNT.map((path) => step('POST', `sys/${kind}/${path}`, { type: usual }))],
    [3, MOUNT.map((path) => step('GET', `sys/${kind}/${path}`))],
    [3, MOUNT.map((path) => step('GET', `sys/${kind}/${path}/tune`))],
    [4, fc.tuple(MOUNT, TUNE).map(([path, body]) => step('POST', `sys/${kind}/${path}/tune`, body))],
    [1, MOUNT.map((path) => step('DELETE', `sys/${kind}/${path}`))],
    [2, fc.constant(step('GET', `sys/${kind}`))],
    [
      1,
      fc
        .tuple(
          fc.constantFrom('LIST', 'GET'),
          fc.constantFrom('', '/', '/token', '/sys', '/cubbyhole', '/secret/tune', '/token/tune'),
        )
        .map(([method, path]) => step(method, `sys/${kind}${path}`)),
    ],
    // Protected, or inside another mount.
    [1, fc.constantFrom('token', 'token/x').map((path) => step('POST', `sys/auth/${path}`, { type: 'userpass' }))],
    [
      1,
      fc.constantFrom('sys', 'cubbyhole', 'secret/x').map((path) => step('POST', `sys/mounts/${path}`, { type: 'kv' })),
    ],
  )

const PATHS = fc.constantFrom('sys/mounts', 'secret/data/${run}/x', 'auth/token/lookup-self', '', 'none/x')
const USER = step(
  'POST',
  'auth/token/create',
  { policies: ['default'] },
  { save: { user: 'auth.client_token', user_accessor: 'auth.accessor' } },
)

export const mountTables: Area = {
  name: 'mounts',
  paths: { 'sys/mounts': 'sys/mounts', 'sys/auth': 'sys/auth', 'sys/internal/ui': 'sys/internal/ui' },
  parameters: { ':path': ['${run}-m', '${run}-n'] },
  bodies: { 'mounts/:path*': { type: 'kv' }, 'auth/:path*': { type: 'userpass' } },
  opening: [
    step('POST', 'sys/mounts/${run}-m', { type: 'kv' }),
    step('POST', 'sys/auth/${run}-m', { type: 'userpass' }),
    USER,
  ],
  steps: oneOf(
    [10, mounts('mounts', 'kv')],
    [6, mounts('auth', 'userpass')],
    [3, MOUNT.map((path) => step('GET', `sys/internal/ui/mounts/${path}`))],
    [
      1,
      fc
        .constantFrom('root', 'user', 'unknown', null)
        .map((token) => step('GET', 'sys/internal/ui/mounts', undefined, { token })),
    ],
    [
      4,
      fc
        .constantFrom('x', 'y')
        .chain((name) =>
          fc
            .constantFrom('POST', 'GET')
            .map((method) => step(method, `\${run}-m/${name}`, method === 'POST' ? { color: 'blue' } : undefined)),
        ),
    ],
    [
      2,
      fc
        .array(PATHS, { maxLength: 3 })
        .chain((paths) =>
          fc.constantFrom('root', 'user').map((token) => step('POST', 'sys/capabilities-self', { paths }, { token })),
        ),
    ],
    [
      1,
      fc
        .tuple(PATHS, fc.constantFrom('${user}', '${root}', 'none'))
        .map(([path, token]) => step('POST', 'sys/capabilities', { path, token })),
    ],
    [1, PATHS.map((path) => step('POST', 'sys/capabilities-accessor', { path, accessor: '${user_accessor}' }))],
  ),
}
