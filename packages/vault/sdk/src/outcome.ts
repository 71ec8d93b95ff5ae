/** What the handler of a path returns. */

import type { JsonObject } from '@fourtwelve/protocol'
import type { TokenParameters } from './token-parameters.ts'

/** A plugin returns a response, or asks the node for work that a plugin cannot do itself. */
export type Outcome =
  | Content
  /** The node creates a token. `login`, `failed-login` and `lease` need an operation with `on: 'shared'`. */
  | ({ readonly kind: 'login' } & Login)
  /** If lockout is enabled, the node counts the failure toward the lockout of the user. */
  | { readonly kind: 'failed-login'; readonly alias: string; readonly response: Content }
  /** The node stores a lease for the secret. */
  | ({ readonly kind: 'lease' } & CreatedSecret)
  /** The node deletes `keys` at once and everything below `prefix` in slices, and then responds. */
  | { readonly kind: 'delete'; readonly keys: readonly string[]; readonly prefix: string }
  /** A standby has found that it must write, so the active node handles the whole request. */
  | { readonly kind: 'forward' }

/** The content of a response, before the node adds Vault's envelope. */
export type Content =
  /** 200 with an envelope. `leaseDuration` in seconds, for KV version 1. `status` replaces the 200. */
  | {
      readonly kind: 'data'
      readonly data: JsonObject
      readonly warnings?: readonly string[]
      readonly leaseDuration?: number
      readonly status?: number
    }
  /** 200 with names, or 404 when there are neither names nor warnings. */
  | { readonly kind: 'keys'; readonly keys: readonly string[] }
  /**
   * A 204, or a 200 if there are warnings. `status` replaces the 200. A `note` is fourtwelve's own warning, and keeps
   * the 204.
   */
  | { readonly kind: 'done'; readonly warnings?: readonly string[]; readonly status?: 202; readonly note?: string }
  /** 404, with an envelope when there is data or a warning. */
  | { readonly kind: 'missing'; readonly data?: JsonObject; readonly warnings?: readonly string[] }
  /** 200 with an `auth` block. Only an audit log shows the token's `displayName`. */
  | {
      readonly kind: 'auth'
      readonly auth: JsonObject
      readonly displayName?: string
      readonly warnings?: readonly string[]
    }
  /** 200 with a leased secret, or with its renewed lease. */
  | SecretResult
  /** 200 with a wrapping token, which gives the response to the client that unwraps it. */
  | { readonly kind: 'wrap-info'; readonly info: JsonObject }
  | ErrorResult
  /** JSON without an envelope. */
  | { readonly kind: 'plain'; readonly status: number; readonly body: JsonObject | null }
  /** A body that is not JSON, with `type` as its content type. */
  | { readonly kind: 'text'; readonly status: number; readonly type: string; readonly text: string }

export const errorOutcome = (status: number, error: string): ErrorResult => ({ kind: 'error', status, error })

/**
 * An error in the form `1 error occurred: ...`, which Vault uses when a handler returns an error without a response.
 */
export const wrappedErrorOutcome = (status: number, error: string): ErrorResult => ({
  kind: 'error',
  status,
  error,
  wrapped: true,
})

const IN_LOGS = "Any information from the operation will be printed to Vault's server logs."

/** The response to a tidy request. It is a 202, because Vault tidies in the background. */
export const TIDY_STARTED: Content = {
  kind: 'done',
  status: 202,
  warnings: [`Tidy operation successfully started. ${IN_LOGS}`],
}

/**
 * With `wrapped`, the text gets the form `1 error occurred: ...` (observed on Vault). An empty `error` gives an
 * empty list of errors.
 */
export interface ErrorResult {
  readonly kind: 'error'
  readonly status: number
  readonly error: string
  readonly wrapped?: true
}

/** A leased secret; without data when its lease was renewed. */
export interface SecretResult {
  readonly kind: 'secret'
  readonly data: JsonObject | null
  readonly leaseId: string
  readonly renewable: boolean
  /** The lease duration is in seconds. */
  readonly leaseDuration: number
  readonly warnings: readonly string[]
}

/** A user or a program whose credentials are right. */
export interface Login {
  /** The user's name on this mount. Logins with the same alias get the same entity. */
  readonly alias: string
  /** The part of the token's display name that follows the mount's name. It may be empty. */
  readonly displayName: string
  readonly meta: Readonly<Record<string, string>>
  /**
   * The metadata for the entity's alias, if any. A login causes a write whenever this differs from the stored metadata.
   */
  readonly aliasMetadata?: Readonly<Record<string, string>>
  /** The token parameters of the user or role. */
  readonly parameters: TokenParameters
  /** The names of the user's external groups, if the auth method reports groups. */
  readonly groups?: readonly string[]
}

export interface CreatedSecret {
  /** The data that the client receives. */
  readonly data: JsonObject
  /** The engine gets this back at a renewal. Clients never see it. */
  readonly internal: JsonObject
  /** Both TTLs are in seconds, and 0 selects the mount's setting. */
  readonly ttl: number
  readonly maxTtl: number
}
