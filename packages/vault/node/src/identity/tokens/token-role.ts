/** A role of identity tokens: who signs them, for whom and how long (docs/vault/system.md#identity-tokens). */

import type { Micros } from '@fourtwelve/protocol'
import type { SigningKey } from '@fourtwelve/vault-sdk/formats'
import { below, namedEntries, type NamedEntries } from '../../backend/named-entries.ts'
import type { Mount } from '../../mounts/mount.ts'
import type { Store } from '../../storage/store.ts'
import { NAMED_KEYS, verifyingKeys } from './named-key.ts'

export interface IdentityTokenRole {
  /** The name of the key that signs the role's tokens. */
  readonly key: string
  /** The template of additional claims. See `claimsFrom`. */
  readonly template: string
  /** The lifetime of a token in seconds. */
  readonly ttl: number
  /** The value of the `aud` claim. */
  readonly clientId: string
}

export const TOKEN_ROLES: NamedEntries<IdentityTokenRole> = namedEntries(below('oidc/role/'))

interface Stored {
  readonly store: Store
}

export const rolesWith = (node: Stored, mount: Mount, key: string): readonly (readonly [string, IdentityTokenRole])[] =>
  TOKEN_ROLES.names(node, mount).flatMap((name) => {
    const role = TOKEN_ROLES.find(node, mount, name)
    return role?.key === key ? [[name, role] as const] : []
  })

/** Returns the keys with which clients verify identity tokens. Only keys that some role uses are published. */
export function publishedKeys(node: Stored, mount: Mount, now: Micros): readonly SigningKey[] {
  const roles = TOKEN_ROLES.names(node, mount).map((name) => TOKEN_ROLES.find(node, mount, name)?.key ?? '')
  return [...new Set(roles)].flatMap((name) => {
    const key = NAMED_KEYS.find(node, mount, name)
    return key === undefined ? [] : verifyingKeys(key, now)
  })
}
