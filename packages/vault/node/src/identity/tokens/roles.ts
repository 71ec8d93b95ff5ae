/** `oidc/role`: the roles of identity tokens (docs/vault/system.md#identity-tokens). */

import { fromBase64, fromUtf8, randomBase62 } from '@fourtwelve/protocol'
import { goQuote } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, fieldsOf, readSeconds, readString } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { claimsFrom, NOBODY } from './claims-template.ts'
import { NAMED_KEYS, newRing } from './named-key.ts'
import { TOKEN_ROLES, type IdentityTokenRole } from './token-role.ts'

const FIELDS = { key: readString, template: readString, ttl: readSeconds, client_id: readString } as const

export const ROLE_PATHS: readonly PathSpec[] = TOKEN_ROLES.paths({
  path: 'oidc/role/:name',
  fields: FIELDS,
  show: ({ clientId, key, template, ttl }) => ({ client_id: clientId, key, template, ttl }),
  write,
})

const NEW_ROLE: IdentityTokenRole = { key: '', template: '', ttl: 24 * 3600, clientId: '' }
const CLIENT_ID_LENGTH = 26

/** Creates or updates a role. Omitted fields keep their values. */
function write(context: RequestContext, name: string): Outcome {
  const { crypto } = context.turn
  const before = TOKEN_ROLES.named(context, name) ?? NEW_ROLE
  const given = fieldsOf(context.data, FIELDS)
  const { key: keyName = before.key, ttl = before.ttl } = given
  if (keyName === '') return errorOutcome(400, 'the key parameter is required')
  const template = given.template === undefined ? before.template : templateIn(given.template)
  const invalid = templateError(template)
  if (invalid !== null) return errorOutcome(400, invalid)
  const key = NAMED_KEYS.named(context, keyName)
  if (key === undefined) return errorOutcome(400, `cannot find key ${goQuote(keyName)}`)
  if (ttl > key.verificationTtl) return errorOutcome(400, TTL_TOO_LONG)
  if (key.ring === null) {
    NAMED_KEYS.store(context, keyName, { ...key, ring: newRing(crypto, key.algorithm) })
  }
  const clientId = given.client_id || before.clientId || randomBase62(crypto, CLIENT_ID_LENGTH)
  return TOKEN_ROLES.store(context, name, { key: keyName, template, ttl, clientId })
}

const TTL_TOO_LONG = "a role's token ttl cannot be longer than the verification_ttl of the key it references"

/** Decodes a template that was sent in base64, and returns any other unchanged. */
function templateIn(text: string): string {
  const bytes = text === '' ? null : fromBase64(text)
  return (bytes === null ? null : fromUtf8(bytes)) ?? text
}

/** A template must not set these claims. */
const RESERVED = ['iat', 'aud', 'exp', 'iss', 'sub', 'namespace', 'nonce', 'auth_time', 'at_hash', 'c_hash']

function templateError(template: string): string | null {
  const claims = claimsFrom(template, NOBODY)
  if ('error' in claims) return claims.error
  const reserved = Object.keys(claims.value).find((name) => RESERVED.includes(name))
  if (reserved === undefined) return null
  return `top level key ${goQuote(reserved)} not allowed. Restricted keys: ${RESERVED.join(', ')}`
}
