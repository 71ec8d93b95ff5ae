/** The sandbox's state during a run, and the types of a request before and after the sandbox rewrites it. */

import type { JsonObject, JsonValue, VaultRequest } from '@fourtwelve/protocol'
import { parseSeconds, type PublicKey } from '@fourtwelve/vault-sdk/formats'
import { Credentials } from './credentials.ts'
import type { Layout, Mount, ScopedPath } from './layout.ts'
import { Refusal } from './refusal.ts'

/**
 * The alias of the scenario's root token. On the real cluster, a token that may use the run's mounts stands in for it.
 */
export const ROOT = 'root-token'

/** A login that may have created an entity. The entity can be found by its alias, even if no response has named it. */
export interface Login {
  readonly mount: Mount
  /** The possible names of the entity alias. */
  readonly names: readonly string[]
}

export interface SandboxState {
  readonly layout: Layout
  readonly credentials: Credentials
  /** By the path of a JWT mount, the keys that the scenario has configured. */
  readonly jwtKeys: Map<string, readonly PublicKey[]>
  /** The paths of roles and users that have been written. */
  readonly roles: Set<string>
  /** By the path of an AppRole, its role ID on the cluster. */
  readonly roleIds: Map<string, string>
  /** The aliases of the tokens that lack the default policy. */
  readonly withoutDefault: Set<string>
  /** Maps each rewritten policy text to the scenario's original text. */
  readonly policyTexts: Map<string, string>
}

export const createState = (layout: Layout): SandboxState => ({
  layout,
  credentials: new Credentials(),
  jwtKeys: new Map(),
  roles: new Set(),
  roleIds: new Map(),
  withoutDefault: new Set(),
  policyTexts: new Map(),
})

export interface ScenarioRequest extends ScopedPath {
  readonly request: VaultRequest
  readonly body: JsonObject
  readonly isWrite: boolean
  readonly isGiven: boolean
}

export interface SandboxedRequest {
  readonly path: string
  readonly body: JsonObject
  /**
   * A request with the root token is sent by the run's own root token, unless this names another: `parent` holds the
   * policies that the scenario gives away, except those of single jobs, and `user` is the user's own token.
   */
  readonly sender?: 'parent' | 'user'
  readonly mount?: Mount
  /** The mount or policy that the request creates, and that the run must remove. */
  readonly creates?: { readonly mount: Mount } | { readonly policy: string }
  readonly login?: Login
  /** The value of X-Vault-Wrap-TTL. */
  readonly wrapTtl?: string
  /** The alias of the wrapping token that the request opens. */
  readonly unwraps?: string
  /** The text by which the scenario knows the new token. */
  readonly alias?: string
}

/** Returns the real names of policies, which are given as a list or as comma-separated text. */
export function movePolicyNames(value: JsonValue, namespace: string, layout: Layout): readonly string[] {
  const items: readonly JsonValue[] = Array.isArray(value) ? value : value === null ? [] : [value]
  return items
    .flatMap((item) => {
      if (typeof item !== 'string') throw new Refusal('policies must be a list of names')
      return item.split(',').filter((name) => name.trim() !== '')
    })
    .map((name) => layout.addPolicy(namespace, name, layout.named))
}

export function readFlag(body: JsonObject, key: string): boolean {
  const value = body[key] ?? false
  if (typeof value === 'boolean') return value
  throw new Refusal(`${key} must be true or false`)
}

/** Caps a TTL at that of the run's tokens. A missing or zero TTL becomes that maximum. */
export function limitTtl(value: JsonValue | undefined, { tokenSeconds }: Layout): string {
  const parsed = parseSeconds(value ?? 0)
  if ('error' in parsed) throw new Refusal(`${JSON.stringify(value)} is not a TTL`)
  return `${parsed.value > 0 ? Math.min(parsed.value, tokenSeconds) : tokenSeconds}s`
}

/** Scrambles a role ID and adds the run's prefix, because AppRole uses the role ID as the name of the entity alias. */
export const moveRoleId = (value: JsonValue, { credentials, layout }: SandboxState): string =>
  credentials.scramble(value, layout.nameAlias(''))
