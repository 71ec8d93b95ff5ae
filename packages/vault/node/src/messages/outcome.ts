/** What a check decides about a request, and what the handler of its path returns. */

import type { ForwardCause, JsonObject, ServerConfig } from '@fourtwelve/protocol'
import { errorList } from '@fourtwelve/vault-sdk/formats'
import type { Content } from '@fourtwelve/vault-sdk'
import type { ActiveCall, LoginDraft } from './active-call.ts'

/** What the handler of a path returns. */
export type Outcome =
  | Content
  /** A login succeeded: its token is to be created. */
  | { readonly kind: 'login'; readonly draft: LoginDraft }
  /**
   * Everything is checked, and the rest only the active node can do: a standby sends it there (RPC). `content` is the
   * response when it does not depend on the call.
   */
  | { readonly kind: 'call-active'; readonly call: ActiveCall; readonly content?: Content }
  /** The response follows when a revocation is done, or when a subscription is confirmed. */
  | { readonly kind: 'later' }
  /** A standby has found that the request must write, so the active node handles the whole request. */
  | { readonly kind: 'forward' }

/** Builds a list response with `key_info`. An empty list becomes a 404. */
export function listWithInfo(rows: readonly { readonly key: string; readonly info: JsonObject }[]): Content {
  const keys = rows.map(({ key }) => key)
  if (keys.length === 0) return { kind: 'keys', keys }
  return {
    kind: 'data',
    data: { key_info: Object.fromEntries(rows.map((row) => [row.key, row.info])), keys },
  }
}

/** What a check decides about a request. A check returns null instead to pass the request on to the next check. */
export type Decision =
  | { readonly kind: 'forward'; readonly cause: ForwardCause }
  /** If the error depends on stored data, the response waits until that data is committed. */
  | {
      readonly kind: 'reject'
      readonly status: number
      readonly error: string
      readonly waitFor: 'nothing' | 'commit'
    }

/** Rejects a request without waiting for a commit. Use this only if the error depends on no stored data. */
export const reject = (status: number, error: string): Decision => ({
  kind: 'reject',
  status,
  error,
  waitFor: 'nothing',
})

export const rejectAfterLookup = (status: number, error: string): Decision => ({
  kind: 'reject',
  status,
  error,
  waitFor: 'commit',
})

/** The error of a 403 for a token that is unknown or malformed. */
export const invalidToken = ({ switches }: ServerConfig): string =>
  switches.invalid_token_text === 'two-errors' ? errorList('permission denied', 'invalid token') : 'permission denied'
