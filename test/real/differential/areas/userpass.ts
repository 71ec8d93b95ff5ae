/** Users and logins. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { DURATION, fields, FLAG, oneOf, step, type Area } from './area.ts'

const USER = fc.constantFrom('${run}-ann', '${run}-bob')
const PASSWORD = fc.oneof(
  { weight: 9, arbitrary: fc.constant('pw') },
  { weight: 1, arbitrary: fc.constantFrom('other', '') },
)

const PARAMETERS = fields({
  token_policies: fc.constantFrom<JsonObject[string]>(
    ['${run}-p'],
    'a,b',
    ['default', 'A'],
    [],
    ['root'],
    ['response-wrapping'],
  ),
  policies: fc.constantFrom<JsonObject[string]>(['${run}-p'], 'a,b'),
  token_ttl: DURATION,
  ttl: DURATION,
  token_max_ttl: DURATION,
  token_explicit_max_ttl: DURATION,
  token_period: DURATION,
  token_num_uses: fc.constantFrom(0, 2, 'x', -1),
  token_type: fc.constantFrom('service', 'batch', 'default', 'default-service', 'default-batch', 'other', ''),
  token_no_default_policy: FLAG,
  token_bound_cidrs: fc.constantFrom<JsonObject[string]>(
    '127.0.0.0/8',
    '10.0.0.0/8',
    ['127.0.0.1/32'],
    '127.0.0.1',
    'x',
    [],
  ),
})
/** One or two parameters: with more, most users are invalid. */
const FEW = PARAMETERS.map((all): JsonObject => Object.fromEntries(Object.entries(all).slice(0, 2)))
/**
 * No duration is so short that a lock could end between the two servers' answers. Texts that do not parse are left to
 * `test/real/snippets/logins.slow.test.ts`, because Vault keeps a part of such a tune in its memory.
 */
const LOCKOUT = fields({
  lockout_threshold: fc.constantFrom<JsonObject[string]>('1', 1, '2', '0', '', true),
  lockout_duration: fc.constantFrom<JsonObject[string]>('1h', 600, 'system', ''),
  lockout_counter_reset_duration: fc.constantFrom<JsonObject[string]>('1h', 'system', []),
  lockout_disable: fc.constantFrom<JsonObject[string]>(true, false, false, null, 'true'),
})
const tuneLockout = (user_lockout_config: JsonObject) =>
  step('POST', 'sys/auth/${run}-users/tune', { user_lockout_config })
const LOGIN_SAVED = { save: { user: 'auth.client_token', user_accessor: 'auth.accessor' } }

export const userpass: Area = {
  name: 'userpass',
  paths: { 'auth/userpass': 'auth/${run}-users' },
  parameters: { ':username': ['${run}-ann', '${run}-bob'] },
  bodies: { ':username': { password: 'pw' }, ':username*': { password: 'pw' }, password: { password: 'pw' } },
  opening: [
    step('POST', 'sys/auth/${run}-users', { type: 'userpass' }),
    step('GET', 'sys/auth/${run}-users', undefined, { save: { users_mount: 'data.accessor' } }),
    step('POST', 'auth/${run}-users/users/${run}-ann', { password: 'pw', token_policies: ['${run}-p'] }),
  ],
  steps: oneOf(
    [
      6,
      fc
        .tuple(USER, PASSWORD, fc.oneof(FEW, FEW, PARAMETERS))
        .map(([user, password, body]) => step('POST', `auth/\${run}-users/users/${user}`, { password, ...body })),
    ],
    [1, fc.tuple(USER, FEW).map(([user, body]) => step('POST', `auth/\${run}-users/users/${user}`, body))],
    [
      10,
      fc
        .tuple(USER, PASSWORD)
        .map(([user, password]) =>
          step('POST', `auth/\${run}-users/login/${user}`, { password }, { token: null, ...LOGIN_SAVED }),
        ),
    ],
    [2, fc.oneof(LOCKOUT, fc.constant({ lockout_threshold: '1' })).map(tuneLockout)],
    [3, fc.constant(step('POST', 'auth/${run}-users/login/${run}-ann', { password: 'wrong' }, { token: null }))],
    [1, fc.constantFrom('sys/auth/${run}-users', 'sys/auth/${run}-users/tune').map((path) => step('GET', path))],
    [2, fc.constant(step('GET', 'sys/locked-users?mount_accessor=${users_mount}'))],
    [2, USER.map((user) => step('POST', `sys/locked-users/\${users_mount}/unlock/${user}`, {}))],
    [4, USER.map((user) => step('GET', `auth/\${run}-users/users/${user}`))],
    [1, USER.map((user) => step('DELETE', `auth/\${run}-users/users/${user}`))],
    [
      2,
      fc
        .tuple(USER, PASSWORD)
        .map(([user, password]) => step('POST', `auth/\${run}-users/users/${user}/password`, { password })),
    ],
    [2, fc.tuple(USER, FEW).map(([user, body]) => step('POST', `auth/\${run}-users/users/${user}/policies`, body))],
    [1, fc.constantFrom('LIST', 'GET').map((method) => step(method, 'auth/${run}-users/users'))],
    [
      5,
      fc
        .constantFrom('GET', 'POST')
        .map((method) => step(method, 'auth/token/lookup-self', undefined, { token: 'user' })),
    ],
    [2, DURATION.map((increment) => step('POST', 'auth/token/renew-self', { increment }, { token: 'user' }))],
    [2, fc.constant(step('POST', 'auth/token/lookup-accessor', { accessor: '${user_accessor}' }))],
    [
      1,
      fc
        .constantFrom<JsonObject>({}, { password: 1 }, { password: null })
        .map((body) => step('POST', 'auth/${run}-users/login/${run}-ann', body, { token: null })),
    ],
  ),
}
