/** OpenBao's inline authentication: good and bad logins in the headers of other requests. */

import type { JsonValue } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import type { Step } from '../sequence.ts'
import { oneOf, step, type Area } from './area.ts'
import { database } from './database.ts'

type Headers = Readonly<Record<string, string>>

const [USERS, ROLES, KV] = ['auth/${run}-inline-users', 'auth/${run}-inline-roles', '${run}-inline-kv']
const ALL = { token_policies: ['${run}-inline'] }
const FIELDS_BY_USER = {
  service: ALL,
  batch: { ...ALL, token_type: 'batch' },
  once: { ...ALL, token_num_uses: 1 },
  weak: {},
}

const encode = (value: JsonValue): string => Buffer.from(JSON.stringify(value)).toString('base64url')
const logInAs = (user: string, value = 'right'): Headers => ({
  path: `${USERS}/login/${user}`,
  'parameter-a': encode({ key: 'password', value }),
})

const LOGIN = fc.constantFrom<Headers>(
  ...['service', 'batch', ...Object.keys(FIELDS_BY_USER), 'nobody'].map((user) => logInAs(user)),
  logInAs('service', 'wrong'),
  {
    path: `${ROLES}/login`,
    'parameter-a': encode({ key: 'role_id', value: 'app' }),
    'parameter-b': encode({ key: 'secret_id', value: 'twice' }),
  },
)

const MALFORMED: readonly JsonValue[] = [null, [], { key: 1 }, { key: 'a' }, { key: 'a', value: 1, b: 2 }]
const ODD_LOGIN = fc
  .constantFrom<Headers>(
    ...['read', 'create', 'list', ''].map((operation) => ({ operation })),
    ...['', 'auth/none/login', `${KV}/a`, `${USERS}/login/`].map((path) => ({ path })),
    ...['', 'root', 'none'].map((namespace) => ({ namespace })),
    ...['!', '', 'e30=', ...MALFORMED.map(encode)].map((text) => ({ 'parameter-b': text })),
  )
  .map((odd) => ({ ...logInAs('service'), ...odd }))

const READ = step('GET', `${KV}/a`)
const LEASING = database.opening.filter(({ request }) => request.path.includes('/creds/'))
const REQUEST = fc.constantFrom(
  READ,
  step('LIST', KV),
  step('POST', `${KV}/a`, { color: 'blue' }),
  step('DELETE', `${KV}/a`),
  step('GET', 'auth/token/lookup-self'),
  ...['renew-self', 'revoke-self', 'create'].map((action) => step('POST', `auth/token/${action}`, {})),
  step('POST', 'sys/capabilities-self', { path: `${KV}/a` }),
  step('GET', `sys/internal/ui/mounts/${KV}`),
  step('POST', 'sys/wrapping/unwrap', {}),
  ...LEASING,
)

function addLogin({ request }: Step, login: Headers, token: string | null = null): Step {
  const headers = Object.entries(login).map(([name, value]) => [`x-vault-inline-auth-${name}`, value] as const)
  return { request: { ...request, token, headers: Object.fromEntries(headers) } }
}

export const inlineAuth: Area = {
  name: 'inline-auth',
  paths: {},
  opening: [
    ...database.opening.slice(0, 3),
    step('POST', `sys/mounts/${KV}`, { type: 'kv' }),
    step('POST', `${KV}/a`, { color: 'red' }),
    step('POST', 'sys/policies/acl/${run}-inline', {
      policy: 'path "*" { capabilities = ["create", "read", "update", "delete", "list"] }',
    }),
    step('POST', `sys/${USERS}`, { type: 'userpass' }),
    ...Object.entries(FIELDS_BY_USER).map(([user, fields]) =>
      step('POST', `${USERS}/users/${user}`, { password: 'right', ...fields }),
    ),
    step('POST', `sys/${ROLES}`, { type: 'approle' }),
    step('POST', `${ROLES}/role/app`, { ...ALL, role_id: 'app', secret_id_num_uses: 2 }),
    step('POST', `${ROLES}/role/app/custom-secret-id`, { secret_id: 'twice' }),
    ...LEASING.map((request) => addLogin(request, logInAs('service'))),
  ],
  steps: oneOf(
    [20, fc.tuple(REQUEST, LOGIN).map(([request, login]) => addLogin(request, login))],
    [8, ODD_LOGIN.map((login) => addLogin(READ, login))],
    [1, LOGIN.map((login) => addLogin(READ, login, 'root'))],
  ),
}
