/**
 * The access control list of a token: the rules of its policies, and what they allow (Vault 1.14.8, vault/acl.go).
 * Invariant: the most specific rule alone decides. Rules for the same path are joined, and `deny` wins. Without a rule,
 * nothing is allowed.
 */

import type { JsonObject, Micros } from '@fourtwelve/protocol'
import { matchesGlob } from '@fourtwelve/vault-sdk/formats'
import { ROOT_POLICY_NAME } from '@fourtwelve/vault-sdk'
import { fillTemplate, type PolicyEntity } from './identity-template.ts'
import { allowsParameters } from './parameter-rules.ts'
import { byPriority, matchesPath, pathPattern, type WildcardPattern } from './path-pattern.ts'
import { CAPABILITIES, joinPermissions, type Capability, type Permissions, type Policy } from './policy.ts'

/** Each operation needs the capability of the same name. Renewals and revocations are updates. */
export type AclOperation = 'read' | 'list' | 'create' | 'update' | 'delete' | 'patch'

export interface AclDecision {
  readonly allowed: boolean
  /** Whether the rule has the capability `sudo`. */
  readonly sudo: boolean
}

interface WildcardRule {
  /** The rule's position among all wildcard rules. The most specific has rank 0. */
  readonly rank: number
  readonly pattern: WildcardPattern
  readonly permissions: Permissions
}

type JoinedRule = Omit<WildcardRule, 'rank'>

export interface Acl {
  readonly isRoot: boolean
  readonly exact: ReadonlyMap<string, Permissions>
  /** The wildcard rules in order of rank, grouped by their first path segment, so that a request tries only a few. */
  readonly wildcards: ReadonlyMap<string, readonly WildcardRule[]>
  /** The wildcard rules whose first segment is not fixed, in order of rank. */
  readonly otherWildcards: readonly WildcardRule[]
}

/**
 * Joins policies. A policy named `root` allows everything. A rule is ignored if its template has no value for `entity`
 * (null for a token without one). If a template's value puts `*` after `+`, nothing is allowed.
 */
export function compileAcl(policies: readonly Policy[], entity: PolicyEntity | null = null): Acl {
  const exact = new Map<string, Permissions>()
  const wildcards = new Map<string, JoinedRule>()
  for (const rule of policies.flatMap((policy) => policy.rules)) {
    const path = fillTemplate(rule.path, entity)
    if (path === null) continue
    if (path.includes('+*')) return indexed(policies, new Map(), [])
    const pattern = pathPattern(path)
    const known = pattern.kind === 'exact' ? exact.get(pattern.path) : wildcards.get(keyOf(pattern))?.permissions
    const permissions = known === undefined ? rule : joinPermissions(known, rule)
    if (pattern.kind === 'exact') exact.set(pattern.path, permissions)
    else wildcards.set(keyOf(pattern), { pattern, permissions })
  }
  return indexed(policies, exact, [...wildcards.values()])
}

/**
 * Whether a request is allowed (Vault 1.14.8, vault/acl.go). `path` is without `/v1/`, and leading slashes are
 * ignored. `data` has the request's parameters. `wrapTtl` is the TTL of response wrapping, null for none.
 */
export function decide(
  acl: Acl,
  operation: AclOperation,
  path: string,
  data: JsonObject | null,
  wrapTtl: Micros | null = null,
): AclDecision {
  if (acl.isRoot) return DECISIONS.allowedWithSudo
  const permissions = permissionsFor(acl, path, operation === 'list')
  if (permissions === null) return DECISIONS.denied
  const allowed =
    permissions.capabilities.has(operation) &&
    allowsWrapping(permissions, wrapTtl) &&
    (operation === 'list' || operation === 'delete' || allowsParameters(permissions, data ?? NO_DATA))
  if (permissions.capabilities.has('sudo')) return allowed ? DECISIONS.allowedWithSudo : DECISIONS.deniedWithSudo
  return allowed ? DECISIONS.allowed : DECISIONS.denied
}

/**
 * Returns the sorted capabilities on a path: `['root']` for root, and `['deny']` for none
 * (observed on Vault).
 */
export function capabilities(acl: Acl, path: string): readonly (Capability | 'root')[] {
  if (acl.isRoot) return ['root']
  const held = permissionsFor(acl, path, true)?.capabilities
  return held === undefined || held.size === 0 ? ['deny'] : CAPABILITIES.filter((capability) => held.has(capability))
}

/** Whether a token may receive an event of this type about `path`. */
export function allowsEvent(acl: Acl, path: string, type: string): boolean {
  if (acl.isRoot) return true
  const permissions = permissionsFor(acl, path, true)
  return permissions?.capabilities.has('subscribe') === true && matchesGlob(permissions.subscribeEventTypes, type)
}

/** These objects are shared, so that `decide` does not allocate its result. */
const DECISIONS: Readonly<Record<'allowed' | 'allowedWithSudo' | 'denied' | 'deniedWithSudo', AclDecision>> = {
  allowed: { allowed: true, sudo: false },
  allowedWithSudo: { allowed: true, sudo: true },
  denied: { allowed: false, sudo: false },
  deniedWithSudo: { allowed: false, sudo: true },
}

/**
 * Returns the permissions of the most specific rule for a path. For a LIST without an exact rule, the path is first
 * tried without its trailing slash.
 */
function permissionsFor(acl: Acl, written: string, isList: boolean): Permissions | null {
  const path = written.startsWith('/') ? written.replace(/^\/+/, '') : written
  const exact = acl.exact.get(path)
  if (exact !== undefined) return exact
  if (isList && path.endsWith('/')) {
    const trimmed = path.slice(0, -1)
    const found = acl.exact.get(trimmed) ?? wildcardPermissions(acl, trimmed)
    if (found !== null) return found
  }
  return wildcardPermissions(acl, path)
}

function wildcardPermissions(acl: Acl, path: string): Permissions | null {
  const slash = path.indexOf('/')
  const own = slash < 0 ? undefined : acl.wildcards.get(path.slice(0, slash))
  const found = own === undefined ? null : firstMatch(own, path, Number.POSITIVE_INFINITY)
  const better = firstMatch(acl.otherWildcards, path, found?.rank ?? Number.POSITIVE_INFINITY)
  return (better ?? found)?.permissions ?? null
}

/** The most specific rule that matches, before the given rank. */
function firstMatch(rules: readonly WildcardRule[], path: string, before: number): WildcardRule | null {
  for (const rule of rules) {
    if (rule.rank >= before) return null
    if (matchesPath(rule.pattern, path)) return rule
  }
  return null
}

/** If a rule limits the wrapping TTL, a request without wrapping is denied. */
function allowsWrapping({ minWrappingTtl, maxWrappingTtl }: Permissions, wrapTtl: Micros | null): boolean {
  if (minWrappingTtl === null && maxWrappingTtl === null) return true
  if (wrapTtl === null) return false
  return (
    (minWrappingTtl === null || wrapTtl >= minWrappingTtl) && (maxWrappingTtl === null || wrapTtl <= maxWrappingTtl)
  )
}

const NO_DATA: JsonObject = {}

/** Rules with the same key are joined. */
const keyOf = (pattern: WildcardPattern): string => (pattern.isPrefix ? `${pattern.path}*` : pattern.path)

function indexed(
  policies: readonly Policy[],
  exact: ReadonlyMap<string, Permissions>,
  rules: readonly JoinedRule[],
): Acl {
  const ranked = rules.toSorted((a, b) => byPriority(a.pattern, b.pattern)).map((rule, rank) => ({ ...rule, rank }))
  const wildcards = new Map<string, WildcardRule[]>()
  const otherWildcards: WildcardRule[] = []
  for (const rule of ranked) {
    const segment = firstSegment(rule.pattern)
    const list = segment === null ? otherWildcards : (wildcards.get(segment) ?? [])
    list.push(rule)
    if (segment !== null) wildcards.set(segment, list)
  }
  return { isRoot: policies.some((policy) => policy.name === ROOT_POLICY_NAME), exact, wildcards, otherWildcards }
}

/** Returns the first segment of a pattern, or null if that segment has a wildcard. */
function firstSegment({ path }: WildcardPattern): string | null {
  const slash = path.indexOf('/')
  const segment = slash < 0 ? null : path.slice(0, slash)
  return segment === '+' ? null : segment
}
