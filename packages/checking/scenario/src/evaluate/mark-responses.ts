/** Finds what lag has done to each response of a run (docs/guides/scenarios.md#marks). */

import { checksOf } from '@fourtwelve/checker'
import {
  asObject,
  isReadMethod,
  isSuccessStatus,
  lacksIndex,
  markStaleRead,
  NO_INDEX,
  NO_MARKS,
  StaleReads,
  type ResponseMark,
  type ServeInfo,
} from '@fourtwelve/protocol'
import { hasResult, judgeBuilt, type Exchange } from './judge-read.ts'

/**
 * Each map of earlier requests is emptied at this size to save memory. A later response may then not be marked as a
 * stale read, for example.
 */
const REMEMBERED_MAX = 20_000
/** A token is checked against the revocations of this many ancestors. */
const ANCESTORS_MAX = 100
const REVOCATION = /(?:^|\/)auth\/token\/revoke(|-self|-orphan|-accessor)$/

interface Revocation {
  readonly served: ServeInfo
  readonly at: number
  readonly sparesChildren: boolean
}

function remember<Value>(map: Map<unknown, Value>, key: unknown, value: Value): void {
  if (map.size >= REMEMBERED_MAX) map.clear()
  if (key != null) map.set(key, value)
}

export class ResponseMarker {
  readonly #staleReads = new StaleReads()
  /** `#settings` has the writes that may have changed a role, by their `served`. */
  readonly #settings = new Map<unknown, Exchange>()
  readonly #parents = new Map<unknown, string | null>()
  readonly #tokensByAccessor = new Map<unknown, string>()
  readonly #revocations = new Map<unknown, Revocation>()

  /** Returns the marks of a response. Call this for every response, in the order of their arrival. */
  mark(exchange: Exchange, began: number, ended: number): readonly ResponseMark[] {
    const { request, reply, served } = exchange
    const isStale = this.#staleReads.add(served, reply.status, began, ended)
    let marks = isStale ? markStaleRead(request.method, request.path, reply.status) : NO_MARKS
    if (!isSuccessStatus(reply.status)) return marks
    if (this.#usesRevokedToken(exchange, began)) marks = [...marks, 'revoked-token']
    if (this.#usesOutdatedRole(exchange, began)) marks = [...marks, 'outdated-role']
    if (!isReadMethod(request.method)) this.#noteWrite(exchange, ended)
    return marks
  }

  /** Forgets all writes. Call this when the log's indexes start over. */
  clear(): void {
    this.#staleReads.clear()
    this.#revocations.clear()
  }

  #usesOutdatedRole(exchange: Exchange, began: number): boolean {
    const { served } = exchange
    if (served.builtFrom === undefined) return false
    const missed = this.#staleReads.listMissed({ ...served, lastWritten: NO_INDEX, keys: served.builtFrom }, began)
    const writes = missed.flatMap((access) => this.#settings.get(access) ?? [])
    return judgeBuilt(exchange, writes) === 'old'
  }

  #usesRevokedToken({ request, served }: Exchange, began: number): boolean {
    let token = this.#revocations.size === 0 ? null : request.token
    for (let depth = 0; token !== null && depth <= ANCESTORS_MAX; depth++) {
      const revocation = this.#revocations.get(token)
      if (revocation !== undefined) {
        const applies = revocation.at <= began && (depth === 0 || !revocation.sparesChildren)
        return applies && lacksIndex(served, revocation.served) && checksOf(request).token === 'checked'
      }
      token = this.#parents.get(token) ?? null
    }
    return false
  }

  #noteWrite(exchange: Exchange, at: number): void {
    const { request, reply, served } = exchange
    if (served.lastWritten === NO_INDEX && !hasResult(exchange)) return
    const { client_token: token, accessor, orphan } = asObject(reply.body?.['auth'])
    if (typeof token === 'string') {
      remember(this.#tokensByAccessor, accessor, token)
      if (orphan === false && request.path.includes('auth/token/create')) remember(this.#parents, token, request.token)
    }
    if (hasResult(exchange)) return
    const [, kind] = REVOCATION.exec(request.path) ?? []
    if (kind === undefined) return remember(this.#settings, served, exchange)
    const body = asObject(request.body.kind === 'json' ? request.body.value : null)
    const named = kind === '-accessor' ? this.#tokensByAccessor.get(body['accessor']) : body['token']
    const revocation = { served, at, sparesChildren: kind === '-orphan' }
    remember(this.#revocations, kind === '-self' ? request.token : named, revocation)
  }
}
