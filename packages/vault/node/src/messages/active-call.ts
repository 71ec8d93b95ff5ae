/** What a standby calls the active node for (docs/vault/requests.md#rpc), and what it gets back. Plain data. */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import type { ErrorResult, SecretResult, TokenParameters, TtlLimits } from '@fourtwelve/vault-sdk'
import type { LoginAlias, Metadata } from '../records/entity.ts'
import type { LoginFailures } from '../records/locked-user.ts'
import type { NewToken, TokenType } from '../records/token-entry.ts'

/** What only the active node can do for a standby that has checked everything else (docs/vault/requests.md#rpc). */
export type ActiveCall =
  /** Store a child token as the node that handled the request has built it. */
  | {
      readonly kind: 'create-token'
      readonly token: NewToken
      readonly warnings: readonly string[]
      /** The salted id of the caller's token, which must still be valid, even if the new token is an orphan. */
      readonly parent: string
      /** The alias whose entity the token gets instead of its parent's entity, if any. */
      readonly alias: LoginAlias | null
      /** In a secondary, the id of the alias's entity, if the primary had to store it first. */
      readonly entityId?: string
    }
  /** Store a login's token, and its entity when that is new or has changed. */
  | { readonly kind: 'register-login'; readonly draft: LoginDraft }
  /** Store the entity of a user who logs in for the first time, or with other metadata or groups. */
  | ({ readonly kind: 'ensure-entity' } & LoginIdentity)
  /** Store a response, and create the wrapping token that opens it. */
  | { readonly kind: 'wrap-response'; readonly wrapping: Wrapping }
  /** Store the lease of a secret that the standby has created. */
  | { readonly kind: 'issue-secret'; readonly secret: NewSecret }
  /** Lock a user out after too many failures. */
  | { readonly kind: 'lock-user'; readonly user: LoginAlias; readonly failures: LoginFailures }

export interface LoginIdentity {
  readonly alias: LoginAlias
  /** The metadata to store in the alias, if any. */
  readonly metadata: Metadata | null
  /** The names of the user's external groups, or null if the auth method reports no groups. */
  readonly groups: readonly string[] | null
}

/** A token that an auth method grants, before it exists. Plain data: a standby sends it to the active node. */
export interface LoginDraft extends LoginIdentity {
  readonly type: TokenType
  /** The path of the auth mount's namespace. */
  readonly namespace: string
  /** The path of the login request. */
  readonly path: string
  readonly displayName: string
  readonly meta: Readonly<Record<string, string>>
  readonly parameters: TokenParameters
  /** The TTLs of the auth mount, as the node that handled the login knows them. */
  readonly limits: TtlLimits
  /** In a secondary, the id of the user's entity, if the primary had to store it first. */
  readonly entityId?: string
}

/** A secret that is to be leased. Its TTLs are in seconds, and 0 selects the mount's TTL. */
export interface NewSecret {
  /** The path of the request, including its namespace. */
  readonly path: string
  /** The salted id of the token that will own the lease, or an empty string if none will. */
  readonly owner: string
  /** The time at which the lease ends at the latest, whatever its TTL, or null for no such limit. */
  readonly latest: Micros | null
  readonly data: JsonObject
  readonly internal: JsonObject
  readonly ttl: number
  readonly maxTtl: number
  /** The TTLs of the mount, as the node that created the secret knows them. */
  readonly limits: TtlLimits
}

export interface Wrapping {
  /** The lifetime of the wrapping token in seconds. */
  readonly ttl: number
  /** Path of the namespace that the wrapping token belongs to. */
  readonly namespace: string
  /** The path of the request that creates the wrapping token. */
  readonly path: string
  /** The path of the request that produced the response, relative to its namespace. */
  readonly creationPath: string
  /** The whole response, as JSON. */
  readonly response: string
  /** The accessor of the token or secret id in the response, or an empty string. */
  readonly accessor: string
}

export type ActiveResult =
  | { readonly kind: 'auth'; readonly auth: JsonObject; readonly warnings: readonly string[] }
  | { readonly kind: 'entity'; readonly entityId: string }
  | { readonly kind: 'wrap-info'; readonly info: JsonObject }
  | SecretResult
  | { readonly kind: 'done' }
  | ErrorResult
