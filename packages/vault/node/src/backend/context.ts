/** What the handler of a path gets, and what it may do. */

import type { JsonObject, WalIndex } from '@fourtwelve/protocol'
import type { ResolvedRequest } from '../messages/resolved-request.ts'
import type { Mount } from '../mounts/mount.ts'
import type { PresentedToken } from '../records/token-entry.ts'
import { write, writeBatch, type Turn } from '../state/turn.ts'

export interface RequestContext {
  readonly turn: Turn
  readonly request: ResolvedRequest
  readonly mount: Mount
  /** The whole path, without `/v1/`. */
  readonly path: string
  /** What the path's own pattern captured. */
  readonly params: Readonly<Record<string, string>>
  /** Query (reads) or body (writes), with the captured values on top. */
  readonly data: JsonObject
  /** The token that authenticated the request; null on paths that need none. */
  readonly token: PresentedToken | null
  /** Whether the token has sudo on this path. */
  readonly sudo: boolean
}

/** Writes a key on behalf of a request. Null deletes. Only on the active node. */
export const put = (context: RequestContext, key: string, value: object | null): WalIndex =>
  write(context.turn, context.request.id, key, value)

export type Change = readonly [key: string, value: object | null]

/** Writes several keys as one entry of the log: a failover keeps all or none. The last change of a key counts. */
export const putAll = ({ turn, request }: RequestContext, changes: Iterable<Change>): WalIndex =>
  writeBatch(
    turn,
    request.id,
    [...new Map(changes)].map(([key, value]) => ({ key, value })),
  )

/** The token of a request on a path that needs one. Throws on an unauthenticated path, because that is a bug. */
export function tokenOf(context: RequestContext): PresentedToken {
  if (context.token === null) throw new Error(`${context.path} has no token: its path is marked as unauthenticated`)
  return context.token
}

/**
 * Returns the JSON body without the path's parameters, or an empty object, for engines that store whatever they get.
 */
export const bodyOf = ({ request: { http } }: RequestContext): JsonObject =>
  http.body.kind === 'json' ? http.body.value : {}

/**
 * Returns the part of the path below the mount. A trailing `/` is kept, because `app` and `app/` are different keys.
 */
export const pathBelowMount = (context: RequestContext): string => context.path.slice(context.mount.path.length)
