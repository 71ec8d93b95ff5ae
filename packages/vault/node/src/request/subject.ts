/** Finds the namespace of the token, accessor or lease that a request names (docs/vault/system.md#namespaces). */

import type { JsonObject } from '@fourtwelve/protocol'
import { fieldsOf, readString, validateFields } from '@fourtwelve/vault-sdk'
import { findLease } from '../leases/lease-id.ts'
import type { ResolvedRequest } from '../messages/resolved-request.ts'
import { namespacePathOf } from '../namespaces/namespace.ts'
import { decodeToken, tokenCrypto } from '../records/consistent-token.ts'
import type { TokenEntry } from '../records/token-entry.ts'
import type { Turn } from '../state/turn.ts'
import { findByAccessor, findToken, type TokenLookup } from '../tokens/find-token.ts'

/** Returns undefined if the request names nothing that this node knows. */
export function findSubjectNamespace(
  { node, crypto, now }: Turn,
  { route, data }: ResolvedRequest,
): string | undefined {
  const subject = route?.spec?.subject
  if (subject === undefined) return undefined
  const read = (name: string): string => readField(data, name)
  switch (subject) {
    case 'token':
      return readNamespace(findToken(node, crypto, now, read('token'), { tainted: true }))
    case 'accessor':
      return readNamespace(findByAccessor(node, now, read('accessor'), { tainted: true }))
    case 'lease':
      return findLease(node, readLeaseId(data))?.namespace
    case 'lease-prefix':
      return findLease(node, read('prefix'))?.namespace
  }
}

/**
 * Returns the namespace into which Vault moves a request, or undefined if the request stays where it is. Vault takes
 * the namespace from the end of the subject's id, so the subject need not exist, and nothing of the root namespace
 * moves a request.
 */
export function findTargetNamespace(
  turn: Turn,
  { route, data }: ResolvedRequest,
  caller: TokenEntry,
): string | undefined {
  const movesTo = route?.spec?.movesTo
  if (movesTo === undefined) return undefined
  if (movesTo === 'caller' || (movesTo === 'subject-or-caller' && data['token'] === undefined)) return caller.namespace
  const id = route?.spec?.subject === 'token' ? readTokenId(turn, data) : readLeaseId(data)
  const namespaceId = /\.(\w+)$/.exec(id)?.[1]
  return namespaceId === undefined ? undefined : namespacePathOf(turn.node, namespaceId)
}

function readTokenId({ node, crypto }: Turn, data: JsonObject): string {
  const token = readField(data, 'token')
  const { decoded } = decodeToken(node.tokenCache, tokenCrypto(node, crypto), token)
  return decoded === null || typeof decoded === 'string' ? token : decoded.inner
}

const readLeaseId = (data: JsonObject): string => readField(data, 'lease_id') || readField(data, 'url_lease_id')

/** Reads a field as its handler does, so that a token that is sent as a number cannot escape the check. */
function readField(data: JsonObject, name: string): string {
  const field = { [name]: readString }
  return validateFields(field, data) === null ? (fieldsOf(data, field)[name] ?? '') : ''
}

const readNamespace = (lookup: TokenLookup | null): string | undefined =>
  lookup?.kind === 'found' ? lookup.token.entry.namespace : undefined
