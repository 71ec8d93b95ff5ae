/**
 * The body of `auth/token/create` (docs/vault/tokens.md#token-create).
 * Invariant: durations are still text, because each is checked at its own place in the sequence of checks.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { fieldsOf, readBool, readInt, readPairs, readString, readStrings, type FieldTable } from '@fourtwelve/vault-sdk'

export interface CreateRequest {
  readonly id: string
  readonly policies: readonly string[]
  readonly meta: Readonly<Record<string, string>> | null
  readonly noParent: boolean
  readonly noDefaultPolicy: boolean
  readonly renewable: boolean
  readonly ttl: string
  readonly lease: string
  readonly explicitMaxTtl: string
  readonly period: string
  readonly displayName: string
  readonly numUses: number
  readonly type: string
  readonly entityAlias: string
}

const FIELDS = {
  id: readString,
  policies: readStrings,
  meta: readPairs,
  no_parent: readBool,
  no_default_policy: readBool,
  renewable: readBool,
  ttl: readString,
  lease: readString,
  explicit_max_ttl: readString,
  period: readString,
  display_name: readString,
  num_uses: readInt,
  type: readString,
  entity_alias: readString,
} as const

export const CREATE_FIELDS: FieldTable = FIELDS

/** Fills in the defaults of a body whose fields have already been validated. */
export function createRequestOf(data: JsonObject): CreateRequest {
  const given = fieldsOf(data, FIELDS)
  return {
    id: given.id ?? '',
    policies: given.policies ?? [],
    meta: given.meta ?? null,
    noParent: given.no_parent ?? false,
    noDefaultPolicy: given.no_default_policy ?? false,
    renewable: given.renewable ?? true,
    ttl: given.ttl ?? '',
    lease: given.lease ?? '',
    explicitMaxTtl: given.explicit_max_ttl ?? '',
    period: given.period ?? '',
    displayName: given.display_name ?? '',
    numUses: given.num_uses ?? 0,
    type: given.type ?? '',
    entityAlias: given.entity_alias ?? '',
  }
}
