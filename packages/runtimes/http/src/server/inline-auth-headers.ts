/**
 * Reads the login that a client of OpenBao sends in the headers of a request (docs/openbao.md#inline-auth).
 */

import type { InlineAuth, JsonObject, JsonValue } from '@fourtwelve/protocol'
import { readJson } from './request-body.ts'
import { pathInNamespace, type VaultHeaders } from './request-headers.ts'

const PATH = 'X-Vault-Inline-Auth-Path'
const OPERATION = 'X-Vault-Inline-Auth-Operation'
const NAMESPACE = 'X-Vault-Inline-Auth-Namespace'
const PARAMETER_PREFIX = 'x-vault-inline-auth-parameter-'

/**
 * Returns null if the request has no inline login. `headers` has alternating lowercase names and values. The error
 * texts are OpenBao's.
 */
export function readInlineAuth(headers: readonly string[], { token, namespace }: VaultHeaders): InlineAuth | null {
  const [path, ...otherPaths] = listValues(headers, PATH)
  if (path === undefined) return null
  if (otherPaths.length > 0) return { error: `expected exactly one value for ${PATH}` }
  if (token !== null) return { error: 'cannot layer inline authentication with token authentication' }
  const [operation = 'update', ...otherOperations] = listValues(headers, OPERATION)
  if (otherOperations.length > 0) return { error: `expected exactly one value for ${OPERATION}` }
  if (!['create', 'update', 'read'].includes(operation))
    return { error: `expected a valid login operation in ${OPERATION}` }
  const [ownNamespace = namespace, ...otherNamespaces] = listValues(headers, NAMESPACE)
  if (otherNamespaces.length > 0) return { error: `expected at most one value for ${NAMESPACE}` }
  const parameters = new Map<string, Parameter>()
  for (const [at, name] of headers.entries()) {
    if (at % 2 === 1 || !name.startsWith(PARAMETER_PREFIX)) continue
    if (parameters.has(name)) return { error: 'expected exactly one value for each auth header parameter' }
    const parameter = decodeParameter(headers[at + 1] ?? '')
    if ('error' in parameter) return parameter
    parameters.set(name, parameter)
  }
  const headerNamespace = pathInNamespace(ownNamespace, '')
  return {
    method: operation === 'read' ? 'GET' : 'POST',
    path: headerNamespace + path,
    headerNamespace,
    body: { kind: 'json', value: Object.fromEntries(parameters.values()) },
  }
}

function listValues(headers: readonly string[], name: string): readonly string[] {
  const lowercase = name.toLowerCase()
  return headers.filter((_, at) => at % 2 === 1 && headers[at - 1] === lowercase)
}

type Parameter = readonly [key: string, value: JsonValue]

function decodeParameter(encoded: string): Parameter | { readonly error: string } {
  if (/[^\w-]/.test(encoded) || encoded.length % 4 === 1)
    return { error: 'failed raw url-safe base64 decoding header value' }
  const json = readJson(Buffer.from(encoded, 'base64url').toString())
  if (json.kind === 'bad' || encoded === '') return { error: 'failed json decoding header value' }
  const fields: JsonObject = json.kind === 'json' ? json.value : {}
  const { key, value, ...others } = fields
  if (key === undefined) return { error: 'decoded header lacked `key` field' }
  if (typeof key !== 'string') return { error: 'decoded header had incorrect type for `key` field' }
  if (value === undefined) return { error: 'decoded header lacked `value` field' }
  return Object.keys(others).length > 0 ? { error: 'unexpected field in decoded request parameter' } : [key, value]
}
