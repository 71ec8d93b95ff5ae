/** Identity tokens: their keys and roles, and tokens for the entity of a user. */

import * as fc from 'fast-check'
import { oneOf, step, type Area } from './area.ts'

const KEY = 'identity/oidc/key/${run}-key'
const ROLE = 'identity/oidc/role/${run}-role'
const SIGNED = { token: 'holder', save: { signed: 'data.token' } }

export const identityTokens: Area = {
  name: 'identity-tokens',
  paths: { 'identity/oidc/': 'identity/oidc/' },
  parameters: { ':name': ['${run}-role', '${run}-none'], 'key/:name': ['${run}-key'] },
  bodies: { 'role/:name': { key: '${run}-key', client_id: '${run}-client' } },
  tokens: { 'token/:name': 'holder' },
  values: {
    // An RSA key takes both servers a long time to generate.
    algorithm: ['ES256', 'ES384', 'EdDSA', 'none'],
    key: ['${run}-key', 'none', ''],
    client_id: ['${run}-client', 'other'],
    allowed_client_ids: ['*', ['${run}-client'], []],
    template: ['{"team": {{identity.entity.name}}}', '{"sub": "x"}', '{', ''],
    issuer: ['https://vault.example', 'https://vault.example/path', 'x', ''],
  },
  opening: [
    step('POST', KEY, { algorithm: 'ES256', allowed_client_ids: '*' }),
    step('POST', ROLE, { key: '${run}-key', client_id: '${run}-client' }),
    // Vault keeps publishing a key from its cache after its last role is deleted, so one role stays.
    step('POST', `${ROLE}-kept`, { key: '${run}-key' }),
    step('POST', 'sys/policies/acl/${run}-holder', { policy: 'path "identity/oidc/*" { capabilities = ["read"] }' }),
    step('POST', 'auth/token/roles/${run}-holder', { allowed_entity_aliases: '*' }),
    step(
      'POST',
      'auth/token/create/${run}-holder',
      { policies: ['${run}-holder'], entity_alias: '${run}' },
      { save: { holder: 'auth.client_token' } },
    ),
  ],
  steps: oneOf(
    [3, fc.constant(step('GET', 'identity/oidc/token/${run}-role', undefined, SIGNED))],
    [1, fc.constant(step('GET', 'identity/oidc/token/${run}-role'))],
    [
      3,
      fc
        .constantFrom('${run}-client', 'other', '')
        .map((client_id) => step('POST', 'identity/oidc/introspect', { token: '${signed}', client_id })),
    ],
    [2, fc.constantFrom(KEY, ROLE).map((path) => step('GET', path))],
  ),
}
