/**
 * Finds the keys with which a JWT auth mount verifies signatures. They are in its configuration, published by this
 * cluster's identity engine, or fetched from a URL (docs/vault/auth.md#jwt).
 */

import type { CryptoPort, JsonObject, KeySource } from '@fourtwelve/protocol'
import type { PluginContext } from '@fourtwelve/vault-sdk'
import { hasCertificate, isSignedBy, parsePublicKey, type SignedToken } from '@fourtwelve/vault-sdk/formats'

export const NO_KEY = 'no known key successfully validated the token signature'
const NO_NETWORK =
  "is not simulated for other servers, because it needs a network: set jwt_validation_pubkeys, or the URL of this cluster's identity tokens"

const FIELDS = {
  jwks: { url: 'jwks_url', ca: 'jwks_ca_pem' },
  discovery: { url: 'oidc_discovery_url', ca: 'oidc_discovery_ca_pem' },
} as const

/**
 * Returns the JWKS or OIDC discovery URL in the fields of a mount's `config`, with its CA certificate, or null if
 * neither URL is set.
 */
export function readKeySource(fields: JsonObject): KeySource | null {
  for (const kind of ['jwks', 'discovery'] as const) {
    const [url, caPem] = [fields[FIELDS[kind].url], fields[FIELDS[kind].ca]]
    if (typeof url === 'string' && url !== '') return { kind, url, caPem: typeof caPem === 'string' ? caPem : '' }
  }
  return null
}

/**
 * Validates the key URL of a new configuration, and returns an error message, or null if the URL is acceptable. Where
 * Vault has its own error text, the message starts with that text and adds the reason.
 */
export function checkKeySource(source: KeySource, { keysPublishedAt, crypto, isActive }: PluginContext): string | null {
  const { kind, url, caPem } = source
  if (caPem !== '' && !hasCertificate(caPem))
    return `error checking ${kind === 'jwks' ? FIELDS.jwks.ca : 'oidc discovery URL'}: could not parse CA PEM value successfully`
  if (keysPublishedAt(url) !== null) return null
  if (crypto.findFetchedKeys === undefined) return `${FIELDS[kind].url} ${NO_NETWORK}`
  const failure = isActive ? (crypto.findFetchedKeys(source)?.failure ?? null) : null
  // With discovery, a failure to fetch the keys themselves is not an error yet, because Vault fetches them only at the
  // first login.
  if (failure === null || failure.stage !== kind) return null
  if (failure.isRemote) return `${FIELDS[kind].url} ${NO_NETWORK}. ${failure.reason}`
  return `error checking ${kind === 'jwks' ? `jwks URL ${url}` : 'oidc discovery URL'}: ${failure.reason}`
}

export function isSignedByFetchedKey(token: SignedToken, source: KeySource, crypto: CryptoPort): boolean {
  const named = crypto.findFetchedKeys?.(source)?.keys.filter(({ id }) => token.keyId === '' || id === token.keyId)
  return isSignedBy(token, named?.flatMap(({ pem }) => parsePublicKey(pem) ?? []) ?? [], crypto.rsa)
}

/**
 * Verifies a JWT's signature, and returns an error message, or null if the signature is valid. It uses the keys from
 * `source`, or the configured public keys in `pems` if `source` is null.
 */
export function checkSignature(
  token: SignedToken,
  pems: readonly string[],
  source: KeySource | null,
  { keysPublishedAt, crypto }: PluginContext,
): string | null {
  const known = source === null ? pems.flatMap((pem) => parsePublicKey(pem) ?? []) : keysPublishedAt(source.url)
  if (source === null || known !== null || crypto.findFetchedKeys === undefined)
    return isSignedBy(token, known ?? [], crypto.rsa) ? null : NO_KEY
  if (isSignedByFetchedKey(token, source, crypto)) return null
  const failure = crypto.findFetchedKeys(source)?.failure ?? null
  return failure === null
    ? 'failed to verify id token signature'
    : `fetching keys oidc: get keys failed: ${failure.reason}`
}
