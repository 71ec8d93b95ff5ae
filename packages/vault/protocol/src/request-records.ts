/**
 * The history records of a client's request and of its reply.
 * They contain no tokens, only what a token requires, and a digest to tell tokens apart.
 */

import { isBehind } from './dialect.ts'
import { DIGEST_START, mixNumber, mixText } from './digest.ts'
import type { CallRecord, ReplyRecord, TokenGrant, TokenRecord } from './history.ts'
import { isJsonObject, textsOf, type JsonValue } from './json.ts'
import { clampMicros, MICROS_PER_SECOND, type Micros } from './micros.ts'
import type { ServiceToken } from './service-token.ts'
import { tokenKind } from './token-kind.ts'
import type { ServedReply, ServeInfo, VaultReply } from './vault-reply.ts'
import { inconsistentValues, type VaultRequest } from './vault-request.ts'
import type { NodeId } from './wal.ts'

/** An attempt is `lost` if no reply will ever arrive. */
type AttemptResult =
  | { readonly kind: 'reply'; readonly value: ServedReply }
  | { readonly kind: 'lost'; readonly reason: string }

interface AttemptFacts {
  readonly id: number
  readonly operation: number
  readonly attempt: number
  readonly session: string
  readonly node: NodeId
  readonly request: VaultRequest
  /** Whether the session tracks X-Vault-Index. */
  readonly remembers?: boolean
  /** Whether the token was modified on purpose. */
  readonly tampered?: boolean
}

/** Matches the paths that take a token in their body, in any namespace. */
const BODY_TOKEN_PATH = /(?:^|\/)auth\/token\/(?:lookup|renew|revoke|revoke-orphan)$/
/** Matches a token that an old client appends to such a path, instead of sending it in the body. */
const APPENDED_TOKEN = /((?:^|\/)auth\/token\/(?:lookup|renew|revoke|revoke-orphan)\/).+/

/**
 * Whether a request to this path is about a second token, which is checked like the request's own
 * (docs/vault/requests.md#tokens-in-bodies).
 */
export const hasBodyToken = (path: string): boolean => BODY_TOKEN_PATH.test(path)

export function callRecord(t: Micros, facts: AttemptFacts): CallRecord {
  const { id, operation, attempt, session, node, request } = facts
  const { method, path, index } = request
  return {
    kind: 'call',
    t,
    id,
    op: operation,
    attempt,
    session,
    node,
    method,
    path: path.replace(APPENDED_TOKEN, '$1…'),
    token: tokenRecord(request.token),
    ...(hasBodyToken(path) ? { bodyToken: tokenRecord(bodyTokenOf(request)) } : {}),
    index,
    forward: request.forward !== '' ? 'forward' : request.inconsistent !== '' ? 'inconsistent' : '',
    ...(hasOpenBaoHeader(request) ? { inconsistent: inconsistentValues(request) } : {}),
    ...(facts.remembers === true ? { remembers: true } : {}),
    ...(facts.tampered === true ? { tampered: true } : {}),
  }
}

const hasOpenBaoHeader = ({ inconsistent, inconsistentLines }: VaultRequest): boolean =>
  inconsistentLines !== undefined || (inconsistent !== '' && inconsistent !== 'forward-active-node')

/** The token that a request is about, from the body, or from the query of a GET. */
function bodyTokenOf({ method, body, query }: VaultRequest): string | null {
  const token = method === 'GET' ? query['token'] : body.kind === 'json' ? body.value['token'] : undefined
  return typeof token === 'string' ? token : null
}

type Attempt = Pick<AttemptFacts, 'id' | 'request'>
type ReplyWith<Token> = Omit<ReplyRecord, 'token'> & { readonly token: Token | null }

export const replyRecord = (t: Micros, attempt: Attempt, result: AttemptResult): ReplyRecord =>
  replyWith(tokenRecord, t, attempt, result)

/**
 * A reply record whose new token is not decoded yet, which saves work if the history is never read. A draft contains
 * the token itself, so it must not leave the process.
 */
export type ReplyDraft = ReplyWith<string>

export const replyDraft = (t: Micros, attempt: Attempt, result: AttemptResult): ReplyDraft =>
  replyWith(String, t, attempt, result)

export const completeReply = (draft: ReplyDraft): ReplyRecord => ({
  ...draft,
  token: draft.token === null ? null : tokenRecord(draft.token),
})

function replyWith<Token>(
  read: (token: string) => Token,
  t: Micros,
  { id, request }: Attempt,
  result: AttemptResult,
): ReplyWith<Token> {
  if (result.kind === 'lost')
    return { kind: 'reply', t, id, status: 0, errors: [result.reason], index: null, token: null }
  const { reply, served } = result.value
  const created = createdToken(reply.body, request)
  const version = created === null ? versionIn(reply, request) : null
  // The fields are listed one by one, because V8 takes several times as long to spread an object.
  const record: { -readonly [K in keyof ReplyWith<Token>]: ReplyWith<Token>[K] } = {
    kind: 'reply',
    t,
    id,
    status: reply.status,
    errors: textsOf(reply.body?.['errors']),
    index: reply.index,
    token: created === null ? null : read(created),
    node: served.node,
    servedBy: served.servedBy,
    applied: served.applied,
    nodeApplied: served.nodeApplied,
    required: served.required,
    epoch: served.epoch,
    forwarded: served.forwarded,
    lastWritten: served.lastWritten,
    waitTimedOut: served.waitTimedOut,
  } satisfies ReplyWith<Token> & ServeInfo
  if (served.keys !== undefined) record.keys = served.keys
  if (served.skippedWrite === true) record.skippedWrite = true
  if (served.primaryApplied !== undefined) record.primaryApplied = served.primaryApplied
  if (served.unsupported !== undefined) record.unsupported = served.unsupported
  if (reply.status === 429 && isBehind(reply)) record.behind = true
  if (created !== null) record.grant = grantIn(reply.body)
  if (version !== null) record.version = version
  return record
}

/** A token in a response from this path is not new, because an earlier request created it. */
const UNWRAP = 'sys/wrapping/unwrap'

/** Returns the token that the request created, or null. The token in the response to a renewal is not new. */
function createdToken(body: JsonValue, request: VaultRequest): string | null {
  if (request.path.endsWith(UNWRAP)) return null
  const auth = isJsonObject(body) ? body['auth'] : undefined
  const token = isJsonObject(auth) ? auth['client_token'] : undefined
  if (typeof token !== 'string' || token === '') return null
  return token === request.token || token === bodyTokenOf(request) ? null : token
}

function grantIn(body: JsonValue): TokenGrant {
  const auth = isJsonObject(body) ? body['auth'] : undefined
  const { lease_duration: ttl, num_uses: uses, orphan } = isJsonObject(auth) ? auth : {}
  return {
    ttl: clampMicros(typeof ttl === 'number' ? ttl * MICROS_PER_SECOND : 0),
    uses: typeof uses === 'number' ? uses : 0,
    orphan: orphan === true,
  }
}

/** Matches the path of a KV version 2 secret whose mount has a single segment. */
const SECRET_PATH = /^[^/]+\/data\/./

/** The current version of a secret, if the reply has it. A write returns it in `data`, a read in `data.metadata`. */
function versionIn({ status, body }: VaultReply, { method, path, query }: VaultRequest): number | null {
  if (query['version'] !== undefined || !SECRET_PATH.test(path)) return null
  const isRead = method === 'GET'
  if (!isRead && method !== 'POST' && method !== 'PUT' && method !== 'PATCH') return null
  if (status === 404 && isRead && textsOf(body?.['errors']).length === 0 && body?.['data'] === undefined) return 0
  if (status !== 200 && !(status === 404 && isRead)) return null
  const data = body?.['data']
  const metadata = isRead && isJsonObject(data) ? data['metadata'] : data
  const version = isJsonObject(metadata) ? metadata['version'] : undefined
  return typeof version === 'number' ? version : null
}

const NO_TOKEN: TokenRecord = { type: 'none' }

/** Sessions use their tokens again and again, so records of tokens are cached. Very long tokens are not. */
const CACHED_MAX = 8_192
const CACHED_LENGTH_MAX = 1_024
const CACHE = new Map<string, TokenRecord>()

function tokenRecord(token: string | null): TokenRecord {
  if (token === null || token === '') return NO_TOKEN
  const known = CACHE.get(token)
  if (known !== undefined) return known
  const record = decodeToken(token)
  if (CACHE.size >= CACHED_MAX) CACHE.clear()
  if (token.length <= CACHED_LENGTH_MAX) CACHE.set(token, record)
  return record
}

function decodeToken(token: string): TokenRecord {
  const kind = tokenKind(token)
  switch (kind.kind) {
    case 'consistent': {
      const { localIndex, indexEpoch, inner } = kind.token
      return {
        type: 'service',
        index: localIndex,
        epoch: indexEpoch,
        id: idOf(inner),
        macDigest: macDigestOf(kind.token),
      }
    }
    case 'short-service':
      return { type: 'short', id: idOf(token) }
    case 'batch':
      return { type: 'batch', id: idOf(token) }
    case 'legacy':
      return { type: kind.of === 'batch' ? 'batch' : 'short', id: idOf(token) }
    case 'recovery':
    case 'broken':
    case 'other':
      return { type: 'other' }
  }
}

/** Returns a 64-bit digest of a token. With 32 bits, ids would collide among some tens of thousands of tokens. */
const idOf = (text: string): string =>
  `${eightDigits(mixText(DIGEST_START, text))}${eightDigits(mixText(SECOND_START, text))}`
const SECOND_START = 0x9e3779b9

const macDigestOf = ({ version, mac }: Pick<ServiceToken, 'version' | 'mac'>): number => {
  let digest = mixNumber(SECOND_START, Number(version))
  for (const byte of mac) digest = mixNumber(digest, byte)
  return digest
}

const eightDigits = (digest: number): string => digest.toString(16).padStart(8, '0')
