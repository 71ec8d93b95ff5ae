/**
 * `sys/wrapping/`: wraps any data, and looks up, unwraps and rewraps responses (docs/vault/secrets.md#unwrap).
 * Invariant: a wrapping token can be used once.
 */

import { errorOutcome, readString, wrappedErrorOutcome } from '@fourtwelve/vault-sdk'
import { bodyOf, put, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { REVOCATION_PENDING, type TokenEntry } from '../records/token-entry.ts'
import { queueRevocation } from '../state/revoke-job.ts'
import { cubbyholePrefix, tokenKey } from '../storage/keys.ts'
import { findToken } from '../tokens/find-token.ts'
import { openResponse, readWrapped, WRAP_INFO, type WrapInfo } from '../wrapping/wrap-response.ts'
import { wrapSecondsOf } from '../wrapping/wrap-ttl.ts'

const TOKEN = { token: readString } as const

export const WRAPPING_PATHS: readonly PathSpec[] = [
  { path: 'wrapping/wrap', inject: true, operations: { write: { on: 'any', handle: wrap } } },
  {
    path: 'wrapping/lookup',
    fields: TOKEN,
    unauthenticated: true,
    wrappingToken: true,
    operations: { read: { on: 'any', handle: lookUp }, write: { on: 'any', handle: lookUp } },
  },
  {
    path: 'wrapping/unwrap',
    fields: TOKEN,
    wrappingToken: true,
    operations: {
      write: { on: 'active', handle: (context) => useToken(context, ({ response }) => openResponse(response)) },
    },
  },
  {
    path: 'wrapping/rewrap',
    fields: TOKEN,
    wrappingToken: true,
    operations: { write: { on: 'active', handle: (context) => useToken(context, rewrap) } },
  },
]

/** Returns the request's body as its data, which is then wrapped like any other response. */
function wrap(context: RequestContext): Outcome {
  return wrapSecondsOf(context.request.http) === 0
    ? errorOutcome(400, 'endpoint requires response wrapping to be used')
    : { kind: 'data', data: bodyOf(context) }
}

interface Wrapped {
  readonly entry: TokenEntry
  /** The wrapped response as JSON text. */
  readonly response: string
  readonly info: WrapInfo
}

function findWrapped({ data, request, turn }: RequestContext): Wrapped | undefined {
  const { node, crypto, now } = turn
  const named = data['token'] ?? request.http.token
  // The token may be pending revocation already, because this request can be its only use.
  const found = typeof named === 'string' ? findToken(node, crypto, now, named, { tainted: true }) : null
  if (found?.kind !== 'found') return undefined
  const { entry } = found.token
  const response = readWrapped(turn, entry)
  const info = node.store.get<WrapInfo>(cubbyholePrefix(entry.saltedId) + WRAP_INFO)
  return response === undefined || info === undefined ? undefined : { entry, response, info }
}

const NOTHING_WRAPPED = errorOutcome(400, 'no information found; wrapping token may be from a previous Vault version')

function lookUp(context: RequestContext): Outcome {
  const found = findWrapped(context)
  return found === undefined ? NOTHING_WRAPPED : { kind: 'data', data: { ...found.info } }
}

/** The error if a wrapping token is both the request's own and in its body. Vault then tries to use it twice. */
const USED_TWICE = wrappedErrorOutcome(
  500,
  "error decrementing wrapping token's use-count: invalid token entry provided for use count decrementing",
)

/**
 * Uses up a wrapping token that is in the request's body. `authenticate` has already counted the use of the request's
 * own token.
 */
function useToken(context: RequestContext, handle: (found: Wrapped, context: RequestContext) => Outcome): Outcome {
  const found = findWrapped(context)
  if (found === undefined) return NOTHING_WRAPPED
  const { entry } = found
  if (typeof context.data['token'] === 'string') {
    if (entry.numUses === REVOCATION_PENDING) return USED_TWICE
    put(context, tokenKey(entry.saltedId), { ...entry, numUses: REVOCATION_PENDING })
    queueRevocation(context.turn.node, entry.saltedId)
  }
  return handle(found, context)
}

/** Wraps the same response in a new token. The TTL stays the same, unless the header asks for a shorter one. */
function rewrap({ response, info }: Wrapped, { path, mount: { namespace }, request }: RequestContext): Outcome {
  const ttl = Math.min(wrapSecondsOf(request.http) || info.creation_ttl, info.creation_ttl)
  const wrapping = { ttl, namespace, path, creationPath: info.creation_path, response, accessor: '' }
  return { kind: 'call-active', call: { kind: 'wrap-response', wrapping } }
}
