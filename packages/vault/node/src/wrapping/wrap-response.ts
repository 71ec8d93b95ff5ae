/**
 * Wraps a response: the active node stores it in the cubbyhole of a new token, and the client gets that token
 * (docs/vault/secrets.md#response-wrapping).
 *
 * Invariant: errors are never wrapped, nor is a 204.
 */

import {
  isJsonObject,
  openText,
  orderKeys,
  parseJson,
  sealText,
  type JsonObject,
  type JsonValue,
} from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import { errorOutcome, type Content } from '@fourtwelve/vault-sdk'
import type { ActiveResult, Wrapping } from '../messages/active-call.ts'
import type { Outcome } from '../messages/outcome.ts'
import { requestedPath, type RequestId, type ResolvedRequest } from '../messages/resolved-request.ts'
import { pathWithin } from '../mounts/mount.ts'
import { RESPONSE_WRAPPING_POLICY_NAME } from '../policy/built-in-policies.ts'
import type { TokenEntry } from '../records/token-entry.ts'
import { plainReplyOf } from '../response/reply.ts'
import type { Turn } from '../state/turn.ts'
import { cubbyholePrefix } from '../storage/keys.ts'
import { mintToken } from '../tokens/mint-token.ts'
import { wrapSecondsOf } from './wrap-ttl.ts'

/** The two paths in a wrapping token's cubbyhole. Older clients read `response` directly. */
export const WRAPPED_RESPONSE = 'response'
export const WRAP_INFO = 'wrapinfo'

/** Stored at WRAPPED_RESPONSE. */
interface WrappedResponse {
  /**
   * The response is encrypted, because it may contain a token or a secret id, and those are never stored in plain text.
   */
  readonly sealed: string
}

/** Stored at WRAP_INFO. */
export interface WrapInfo {
  readonly creation_path: string
  readonly creation_time: string
  /** The TTL of the wrapping token in seconds. */
  readonly creation_ttl: number
}

/** Returns the very object `content` if the response is not to be wrapped. */
export function wrapIfWanted(turn: Turn, request: ResolvedRequest, content: Content): Outcome {
  const ttl = wrapSecondsOf(request.http)
  if (ttl === 0 || request.route?.spec?.nodeLocal === true || !isWrappable(content)) return content
  // With wrapping, Vault reports an empty list as an unsupported path.
  if (content.kind === 'keys' && content.keys.length === 0) return errorOutcome(404, 'unsupported path')
  const { status, body } = plainReplyOf(turn, request, content)
  const path = requestedPath(request)
  const namespace = request.route?.mount.namespace ?? ''
  const wrapping: Wrapping = {
    ttl,
    namespace,
    path,
    creationPath: pathWithin(namespace, path),
    response: JSON.stringify(orderKeys(status === 200 && body !== null ? body : rawResponse(status, body))),
    accessor: accessorIn(body),
  }
  return { kind: 'call-active', call: { kind: 'wrap-response', wrapping } }
}

function isWrappable(content: Content): boolean {
  switch (content.kind) {
    case 'data':
    case 'keys':
    case 'auth':
    case 'secret':
    case 'plain':
      return true
    case 'done':
    case 'missing':
      return (content.warnings ?? []).length > 0 || ('data' in content && content.data !== undefined)
    case 'wrap-info':
    case 'error':
    case 'text':
      return false
  }
}

/** A response whose status is not 200, in the form in which Vault stores it. `openResponse` reads it. */
const rawResponse = (status: number, body: JsonObject | null): JsonObject => ({
  data: {
    http_content_type: 'application/json',
    http_raw_body: body === null ? '' : JSON.stringify(orderKeys(body)),
    http_status_code: status,
  },
})

/** The response in the cubbyhole of a wrapping token, as JSON; undefined if there is none. */
export function readWrapped({ node, crypto }: Turn, { saltedId }: TokenEntry): string | undefined {
  const stored = node.store.get<WrappedResponse>(cubbyholePrefix(saltedId) + WRAPPED_RESPONSE)
  return stored === undefined ? undefined : (openText(crypto, stored.sealed) ?? undefined)
}

export function openResponse(response: string): Content {
  const body = JSON.parse(response) as JsonObject
  const {
    http_raw_body: raw,
    http_status_code: status,
    http_content_type: type,
  } = isJsonObject(body['data']) ? body['data'] : NO_DATA
  if (typeof status !== 'number' || typeof raw !== 'string') return { kind: 'plain', status: 200, body }
  // A client can wrap its own data with `http_*` fields, which Vault also sends as a raw response, so check them.
  if (typeof type !== 'string' || !HEADER_VALUE.test(type) || !FINAL_STATUS.test(String(status)))
    return { kind: 'plain', status: 500, body: null }
  if (raw === '' || status === 204) return { kind: 'plain', status, body: null }
  const parsed = type === 'application/json' && raw.split(/[[{]/).length <= CONTAINERS_MAX ? parseJson(raw) : null
  return isJsonObject(parsed) ? { kind: 'plain', status, body: parsed } : { kind: 'text', status, type, text: raw }
}

/** A raw body with more objects and arrays stays text, because formatting deeply nested JSON overflows the stack. */
const CONTAINERS_MAX = 500
const HEADER_VALUE = /^[ -~]+$/
const FINAL_STATUS = /^[2-5]\d\d$/

const NO_DATA: JsonObject = {}

/** Returns the accessor of the token or secret id in a response, or an empty string. */
function accessorIn(body: JsonObject | null): string {
  const textIn = (part: JsonValue | undefined, key: string): string => {
    const value = isJsonObject(part) ? part[key] : undefined
    return typeof value === 'string' ? value : ''
  }
  return textIn(body?.['auth'], 'accessor') || textIn(body?.['data'], 'secret_id_accessor')
}

/** Stores a response, and creates its wrapping token. Only on the active node. */
export function storeWrapped(turn: Turn, request: RequestId, wrapping: Wrapping): ActiveResult {
  const { ttl, namespace, path, creationPath, response, accessor } = wrapping
  const creationTime = rfc3339Nano(turn.now)
  const stored: WrappedResponse = { sealed: sealText(turn.crypto, response) }
  const info: WrapInfo = { creation_path: creationPath, creation_time: creationTime, creation_ttl: ttl }
  const { presented, entry } = mintToken(
    turn,
    request,
    {
      type: 'service',
      namespace,
      customId: null,
      parent: '',
      policies: [RESPONSE_WRAPPING_POLICY_NAME],
      path,
      meta: null,
      displayName: '',
      numUses: 1,
      ttl,
      maxTtl: 0,
      explicitMaxTtl: ttl,
      period: 0,
      renewable: false,
      leased: true,
      entityId: '',
      boundCidrs: [],
      role: '',
    },
    new Map<string, object>([
      [WRAPPED_RESPONSE, stored],
      [WRAP_INFO, info],
    ]),
  )
  return {
    kind: 'wrap-info',
    info: {
      token: presented,
      accessor: entry.accessor,
      ttl,
      creation_time: creationTime,
      creation_path: creationPath,
      ...(accessor === '' ? {} : { wrapped_accessor: accessor }),
    },
  }
}
