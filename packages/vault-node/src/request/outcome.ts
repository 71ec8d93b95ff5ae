/** What a check decides about a request, and what the handler of its path returns. */

import type { ForwardCause, JsonObject, ServerConfig } from '@fourtwelve/protocol'
import { errorList } from '@fourtwelve/vault-formats'
import type { ActiveCall, ErrorResult, LoginDraft, SecretResult } from '../peers/active-call.ts'

/** Of a handler. */
export type Outcome =
  | Content
  /** A login succeeded: its token is to be created. */
  | { readonly kind: 'login'; readonly draft: LoginDraft }
  /**
   * Everything is checked, and the rest only the active node can do: a standby sends it there (RPC). `content` is the
   * response when it does not depend on the call.
   */
  | { readonly kind: 'call-active'; readonly call: ActiveCall; readonly content?: Content }
  /** The response follows when a revocation is done. */
  | { readonly kind: 'later' }
  /** Of a standby that has noticed that it must write: the active node handles the whole request. */
  | { readonly kind: 'forward' }

/** Of a response, before it has an envelope. */
export type Content =
  /** 200 with an envelope. `leaseDuration` in seconds, for KV version 1. */
  | {
      readonly kind: 'data'
      readonly data: JsonObject
      readonly warnings?: readonly string[]
      readonly leaseDuration?: number
    }
  /** 200 with names, or 404 when there are none. */
  | { readonly kind: 'keys'; readonly keys: readonly string[] }
  /** 204, or 200 with warnings. `status` replaces the 200. */
  | { readonly kind: 'done'; readonly warnings?: readonly string[]; readonly status?: 202 }
  /** 404, with an envelope when there is data or a warning. */
  | { readonly kind: 'missing'; readonly data?: JsonObject; readonly warnings?: readonly string[] }
  /** 200 with an `auth` block. */
  | { readonly kind: 'auth'; readonly auth: JsonObject; readonly warnings?: readonly string[] }
  /** 200 with a leased secret, or with its renewed lease. */
  | SecretResult
  /** 200 with a wrapping token, which gives the response to the client that unwraps it. */
  | { readonly kind: 'wrap-info'; readonly info: JsonObject }
  | ErrorResult
  /** JSON without an envelope. */
  | { readonly kind: 'plain'; readonly status: number; readonly body: JsonObject | null }
  /** Not JSON. */
  | { readonly kind: 'text'; readonly status: number; readonly type: string; readonly text: string }

/** A list whose names have details: 404 when it is empty. `infoKey`: the key of the details, by default the name. */
export function listWithInfo(
  rows: readonly { readonly key: string; readonly infoKey?: string; readonly info: JsonObject }[],
): Content {
  const keys = rows.map(({ key }) => key)
  if (keys.length === 0) return { kind: 'keys', keys }
  return {
    kind: 'data',
    data: { key_info: Object.fromEntries(rows.map((row) => [row.infoKey ?? row.key, row.info])), keys },
  }
}

export const errorOutcome = (status: number, error: string): ErrorResult => ({ kind: 'error', status, error })

/** An error that Vault's handler returns without a response. */
export const wrappedErrorOutcome = (status: number, error: string): ErrorResult => ({
  kind: 'error',
  status,
  error,
  wrapped: true,
})

/** Of a check. One that returns null lets the request pass to the next check. */
export type Decision =
  | { readonly kind: 'forward'; readonly cause: ForwardCause }
  /** An error that depends on what is stored waits for the commit of that. */
  | {
      readonly kind: 'reject'
      readonly status: number
      readonly error: string
      readonly waitFor: 'nothing' | 'commit'
    }

/** Before anything stored was read. */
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

const IN_LOGS = "Any information from the operation will be printed to Vault's server logs."

/** Vault tidies in the background. */
export const TIDY_STARTED: Content = {
  kind: 'done',
  status: 202,
  warnings: [`Tidy operation successfully started. ${IN_LOGS}`],
}
