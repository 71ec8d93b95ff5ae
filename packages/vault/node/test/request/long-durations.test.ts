/** Vault accepts durations of up to 292 years, which end later than `Micros` can express. */

import { vaultRequest, type JsonObject } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { oneNode } from '../one-node.ts'

test.each([
  ['9223372036', 200],
  ['2400000h', 200],
  ['9223372037', 400],
  ['999999d', 400],
])('a wrap TTL of %s gets %i', (wrapTtl, status) => {
  const node = oneNode()
  expect(node.send(vaultRequest('GET', 'sys/mounts', { token: node.rootToken, wrapTtl })).status).toBe(status)
})

test('the longest duration works for tokens, secret ids, secrets and keys', () => {
  const node = oneNode()
  const ttl = '9223372036'
  const writes: readonly (readonly [string, JsonObject])[] = [
    ['auth/token/create', { ttl, policies: ['default'] }],
    ['sys/auth/token/tune', { max_lease_ttl: ttl }],
    ['auth/token/create', { ttl, explicit_max_ttl: ttl }],
    ['sys/auth/long', { type: 'approle', config: { max_lease_ttl: ttl } }],
    ['auth/long/role/a', { secret_id_ttl: ttl }],
    ['auth/long/role/a/secret-id', {}],
    ['secret/metadata/a', { delete_version_after: ttl }],
    ['secret/data/a', { data: { a: 1 } }],
    ['identity/oidc/key/a', { algorithm: 'EdDSA' }],
    ['identity/oidc/key/a/rotate', { verification_ttl: ttl }],
  ]
  for (const [path, body] of writes) expect(node.ask('POST', path, body).status, path).toBeLessThan(300)
})
