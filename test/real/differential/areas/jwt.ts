/** Logins with signed tokens, and what their roles ask of them. */

import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { createKey, signToken } from '../../../../packages/vault/sdk/test/formats/jose/sign-token.ts'
import { DURATION, fields, FLAG, oneOf, step, type Area } from './area.ts'

const MOUNT = 'auth/${run}-jwt'
const KEYS = {
  ES256: createKey('ES256'),
  EdDSA: createKey('EdDSA'),
  RS256: createKey('RS256'),
  PS256: createKey('PS256'),
}
const ALGORITHM = fc.constantFrom('ES256', 'EdDSA', 'RS256', 'PS256')
const KEY = ALGORITHM.map((name) => KEYS[name].publicPem)

const now = Math.trunc(Date.now() / 1_000)
const CLAIMS = fc
  .record({
    times: fc.oneof(
      { weight: 9, arbitrary: fc.constant<JsonObject>({ exp: now + 100_000, iat: now }) },
      {
        weight: 2,
        arbitrary: fc.constantFrom<JsonObject>(
          {},
          { iat: now + 80_000 },
          { exp: now - 1_000 },
          { nbf: now + 1_000, exp: now + 2_000 },
          { iat: now - 100_000 },
        ),
      },
    ),
    more: fields({
      aud: fc.constantFrom<JsonObject[string]>('vault', ['vault', 'other'], 'else', []),
      iss: fc.constantFrom('ci', 'other'),
      project: fc.constantFrom<JsonObject[string]>('group/app', 5, true, ['group/app', 'x'], { id: 'a' }),
      groups: fc.constantFrom<JsonObject[string]>(['dev', 'ops'], 'dev', 5, [5]),
    }),
    sub: fc.constantFrom<JsonObject[string]>('job', 'job', 'job', 'other', 5, null),
  })
  .map(({ times, more, sub }): JsonObject => ({ ...times, ...more, ...(sub === null ? {} : { sub }) }))
const TOKEN = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.tuple(ALGORITHM, CLAIMS).map(([name, claims]) => signToken(name, KEYS[name].privateKey, claims)),
  },
  { weight: 1, arbitrary: fc.constantFrom('', 'x', 'a.b.c') },
)

const ROLE = fc.oneof(
  { weight: 12, arbitrary: fc.constantFrom('ci', 'CI', 'job') },
  { weight: 1, arbitrary: fc.constantFrom('none', '') },
)
const NAMED = fc.constantFrom('ci', 'job')
const BINDINGS = fields({
  bound_audiences: fc.constantFrom<JsonObject[string]>('vault', ['vault', 'x'], []),
  bound_subject: fc.constantFrom('job', ''),
  bound_claims_type: fc.constantFrom('string', 'glob', 'other'),
  bound_claims: fc.constantFrom<JsonObject[string]>(
    { project: 'group/*' },
    { project: ['group/app', 5] },
    { '/project/id': 'a' },
    {},
  ),
  claim_mappings: fc.constantFrom<JsonObject[string]>(
    { iss: 'issuer' },
    { project: 'project' },
    { a: 'x', b: 'x' },
    { a: 'role' },
  ),
  groups_claim: fc.constantFrom('groups', ''),
  user_claim: fc.constantFrom('sub', 'sub', 'project', '/project/id', ''),
  user_claim_json_pointer: FLAG,
  clock_skew_leeway: fc.constantFrom(0, -1, 2_000),
  expiration_leeway: fc.constantFrom(0, -1, 200_000),
  ttl: DURATION,
  token_ttl: DURATION,
  policies: fc.constantFrom('a,b'),
  token_policies: fc.constantFrom('c'),
  bound_cidrs: fc.constantFrom('127.0.0.1/32', '10.0.0.0/8'),
})
const FEW = BINDINGS.map((all): JsonObject => Object.fromEntries(Object.entries(all).slice(0, 4)))

const ROLE_BODY: JsonObject = { role_type: 'jwt', user_claim: 'sub', bound_audiences: 'vault' }

const VALID = signToken('ES256', KEYS.ES256.privateKey, { sub: 'job', aud: 'vault', exp: now + 100_000 })

export const jwt: Area = {
  name: 'jwt',
  paths: { 'auth/jwt': MOUNT, 'auth/oidc': 'auth/${run}-oidc' },
  parameters: { ':name': ['ci', 'job'] },
  bodies: {
    config: { jwt_validation_pubkeys: [KEYS.ES256.publicPem] },
    ':name': ROLE_BODY,
    login: { role: 'ci', jwt: VALID },
  },
  opening: [
    step('POST', 'sys/auth/${run}-oidc', { type: 'oidc' }),
    step('POST', 'sys/auth/${run}-jwt', { type: 'jwt' }),
    step('POST', 'auth/${run}-oidc/config', { jwt_validation_pubkeys: [KEYS.ES256.publicPem] }),
    step('POST', 'auth/${run}-oidc/role/ci', ROLE_BODY),
    step('POST', `${MOUNT}/config`, {
      jwt_validation_pubkeys: Object.values(KEYS).map(({ publicPem }) => publicPem),
      default_role: 'ci',
    }),
    step('POST', `${MOUNT}/role/ci`, ROLE_BODY),
    step('POST', `${MOUNT}/role/job`, { role_type: 'jwt', user_claim: 'sub', bound_subject: 'job' }),
  ],
  steps: oneOf(
    [
      6,
      fc
        .tuple(NAMED, fc.oneof(FEW, BINDINGS))
        .map(([role, body]) => step('POST', `${MOUNT}/role/${role}`, { ...ROLE_BODY, ...body })),
    ],
    [1, fc.tuple(NAMED, FEW).map(([role, body]) => step('POST', `${MOUNT}/role/${role}`, body))],
    [4, NAMED.map((role) => step('GET', `${MOUNT}/role/${role}`))],
    [1, NAMED.map((role) => step('DELETE', `${MOUNT}/role/${role}`))],
    [
      1,
      fc
        .tuple(
          fc.array(KEY, { maxLength: 2 }),
          fc.constantFrom('ci', ''),
          fc.constantFrom<string[]>([], ['ES256'], ['HS256']),
        )
        .map(([jwt_validation_pubkeys, bound_issuer, jwt_supported_algs]) =>
          step('POST', `${MOUNT}/config`, { jwt_validation_pubkeys, bound_issuer, jwt_supported_algs }),
        ),
    ],
    [1, fc.constant(step('GET', `${MOUNT}/config`))],
    [
      16,
      fc
        .tuple(ROLE, TOKEN)
        .map(([role, token]) =>
          step(
            'POST',
            `${MOUNT}/login`,
            { role, jwt: token },
            { token: null, save: { job: 'auth.client_token', jobEntity: 'auth.entity_id' } },
          ),
        ),
    ],
    [1, fc.constant(step('GET', 'identity/entity/id/${jobEntity}'))],
    [2, fc.constant(step('GET', 'auth/token/lookup-self', undefined, { token: 'job' }))],
    [2, fc.constant(step('POST', 'auth/token/renew-self', undefined, { token: 'job' }))],
  ),
}
