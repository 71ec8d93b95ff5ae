/**
 * A parsed policy: its rules, and how the rules of several policies for one path are joined.
 * Invariant: a rule that denies has only the capability `deny`, and no conditions.
 */

import type { JsonValue, Micros } from '@fourtwelve/protocol'

/** The capabilities in the order in which `sys/capabilities` lists them (observed on Vault). */
export const CAPABILITIES = [
  'create',
  'delete',
  'deny',
  'list',
  'patch',
  'read',
  'subscribe',
  'sudo',
  'update',
] as const

export type Capability = (typeof CAPABILITIES)[number]

/** Parameter names in lower case, each with its allowed or denied values. An empty list means any value. */
export type ParameterRules = ReadonlyMap<string, readonly JsonValue[]>

export interface Permissions {
  readonly capabilities: ReadonlySet<Capability>
  /** Null means that the parameters are not restricted. */
  readonly allowedParameters: ParameterRules | null
  readonly deniedParameters: ParameterRules | null
  readonly requiredParameters: readonly string[]
  /** Patterns of the event types that the capability `subscribe` allows. */
  readonly subscribeEventTypes: readonly string[]
  /** If either wrapping TTL is set, responses must be wrapped. */
  readonly minWrappingTtl: Micros | null
  readonly maxWrappingTtl: Micros | null
}

/** A `path` stanza. `path` is as written, with wildcards, templates and maybe a leading slash. */
export interface PathRule extends Permissions {
  readonly path: string
}

export interface Policy {
  readonly name: string
  readonly text: string
  readonly rules: readonly PathRule[]
}

/**
 * Joins two rules for the same path (Vault 1.14.8, vault/acl.go). Capabilities are united, and `deny` wins.
 * Conditions are united, too, so a rule with conditions restricts one without.
 */
export function joinPermissions(a: Permissions, b: Permissions): Permissions {
  if (a.capabilities.has('deny')) return a
  if (b.capabilities.has('deny')) return b
  return {
    capabilities: new Set([...a.capabilities, ...b.capabilities]),
    allowedParameters: joinParameters(a.allowedParameters, b.allowedParameters),
    deniedParameters: joinParameters(a.deniedParameters, b.deniedParameters),
    requiredParameters: [...new Set([...a.requiredParameters, ...b.requiredParameters])],
    subscribeEventTypes: [...new Set([...a.subscribeEventTypes, ...b.subscribeEventTypes])],
    minWrappingTtl: shorter(a.minWrappingTtl, b.minWrappingTtl),
    maxWrappingTtl: shorter(a.maxWrappingTtl, b.maxWrappingTtl),
  }
}

/** An empty list, which means any value, stays empty. */
function joinParameters(a: ParameterRules | null, b: ParameterRules | null): ParameterRules | null {
  if (a === null || b === null) return a ?? b
  const joined = new Map<string, readonly JsonValue[]>(a)
  for (const [parameter, values] of b) {
    const known = joined.get(parameter)
    if (known === undefined) joined.set(parameter, values)
    else joined.set(parameter, known.length === 0 || values.length === 0 ? [] : [...known, ...values])
  }
  return joined
}

function shorter<Length extends number>(a: Length | null, b: Length | null): Length | null {
  if (a === null || b === null) return a ?? b
  return a < b ? a : b
}
