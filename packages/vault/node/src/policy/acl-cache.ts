/**
 * Policies of this node, compiled when they are first used.
 *
 * Invariant: an ACL is reused only while every policy in it is the very object in the store, so a changed policy counts
 * from the entry that changed it.
 */

import type { KeyChange } from '@fourtwelve/raft'
import { ROOT_POLICY_NAME } from '@fourtwelve/vault-sdk'
import { entityOf, type Entity } from '../records/entity.ts'
import { groupIndex, groupsOf, identityPolicies, type GroupIndex } from '../records/group.ts'
import type { TokenEntry } from '../records/token-entry.ts'
import { policyKey } from '../storage/keys.ts'
import { itemOf, type Item, type Store } from '../storage/store.ts'
import { compileAcl, type Acl } from './acl.ts'
import type { PolicyEntity } from './identity-template.ts'
import { parsePolicy } from './parse-policy.ts'
import type { Policy } from './policy.ts'

/** Stored at `policyKey(namespace, name)`. */
export interface StoredPolicy {
  readonly name: string
  /** HCL or JSON, as it was written. Parsed when it is first used. */
  readonly text: string
}

/** The maximum number of compiled ACLs in the cache. */
const ACLS_KEPT = 1024

export interface AclCache {
  readonly kept: Map<string, KeptAcl>
  readonly parsed: WeakMap<StoredPolicy, Policy>
}

interface KeptAcl {
  readonly ownPolicies: readonly string[]
  readonly stored: readonly Item<StoredPolicy | undefined>[]
  readonly entity: Entity | undefined
  readonly groups: GroupIndex | null
  readonly acl: Acl
}

export const createAclCache = (parsed: AclCache['parsed'] = new WeakMap()): AclCache => ({ kept: new Map(), parsed })

/** The fields of a node that are needed to build an ACL. */
interface AclSource {
  readonly store: Store
  groups: GroupIndex | null
  readonly aclCache: AclCache
}

/** Returns a token's ACL. A policy that this node does not have grants nothing. */
export function aclOf(node: AclSource, entry: TokenEntry): Acl {
  const { kept } = node.aclCache
  const entity = entityOf(node, entry.entityId)
  const groups = entity === undefined ? null : groupIndex(node)
  const key = `${entry.entityId} ${entry.namespace} ${entry.policies.join(',')}`
  const found = kept.get(key)
  if (found !== undefined && found.entity === entity && found.groups === groups && isCurrent(node, entry, found))
    return found.acl
  const stored = namedPolicies(node, entry).map(({ namespace, name }) => {
    const key = policyKey(namespace, name)
    return { namespace, ...itemOf(key, node.store.get<StoredPolicy>(key)) }
  })
  const acl = compile(node, entity, stored)
  if (kept.size >= ACLS_KEPT) kept.clear()
  kept.set(key, { ownPolicies: entry.policies, stored, entity, groups, acl })
  return acl
}

const compile = (
  node: AclSource,
  entity: Entity | undefined,
  policies: readonly { readonly namespace: string; readonly value: StoredPolicy | undefined }[],
): Acl =>
  compileAcl(
    policies.flatMap(({ value, namespace }) => parsedOf(node, value, namespace)),
    entity === undefined ? null : policyEntity(node, entity),
  )

/** Returns the ACL that a token has after `changes`, and the keys of its changed policies. Null if it has none. */
export function previewAcl(
  node: AclSource,
  entry: TokenEntry,
  changes: readonly KeyChange[],
): { readonly acl: Acl; readonly keys: readonly string[] } | null {
  const keys: string[] = []
  const policies = namedPolicies(node, entry).map(({ namespace, name }) => {
    const key = policyKey(namespace, name)
    const change = changes.findLast((each) => each.key === key)
    if (change === undefined) return { namespace, value: node.store.get<StoredPolicy>(key) }
    keys.push(key)
    return { namespace, value: (change.value ?? undefined) as StoredPolicy | undefined }
  })
  return keys.length === 0 ? null : { acl: compile(node, entityOf(node, entry.entityId), policies), keys }
}

interface NamedPolicy {
  /** The path of the policy's namespace. */
  readonly namespace: string
  readonly name: string
}

/** Returns the token's own policies, followed by those of its entity and its groups. */
function namedPolicies(node: AclSource, entry: TokenEntry): readonly NamedPolicy[] {
  const { namespace, policies } = entry
  const own = policies.map((name) => ({ namespace, name }))
  // A root token has all permissions already.
  if (policies.includes(ROOT_POLICY_NAME)) return own
  const ofIdentity = [...identityPolicies(node, entry)].flatMap(([path, names]) =>
    names.map((name) => ({ namespace: path, name })),
  )
  return [...own, ...ofIdentity]
}

/** Converts an entity to the form that policy templates read. */
function policyEntity(node: AclSource, entity: Entity): PolicyEntity {
  const { direct, inherited } = groupsOf(node, entity.id)
  const aliases = entity.aliases.map((alias) => ({ ...alias, accessor: alias.mountAccessor }))
  return { ...entity, aliases, groups: [...direct, ...inherited] }
}

function isCurrent({ store }: AclSource, { policies }: TokenEntry, { ownPolicies, stored }: KeptAcl): boolean {
  // Compare the names too, because a name may contain a comma, so two different lists can have the same cache key.
  if (ownPolicies.length !== policies.length) return false
  for (let i = 0; i < policies.length; i++) if (ownPolicies[i] !== policies[i]) return false
  for (const { prefix, name, value } of stored) if (store.getIn(prefix, name) !== value) return false
  return true
}

/**
 * Parses a policy, and prefixes its paths with the namespace, because requests are authorized by their full path. The
 * prefixed form is not cached, because all namespaces share the objects of the built-in policies.
 */
function parsedOf(node: AclSource, stored: StoredPolicy | undefined, namespace: string): readonly Policy[] {
  if (stored === undefined) return []
  let policy = node.aclCache.parsed.get(stored)
  if (policy === undefined) {
    const parsed = parsePolicy(stored.name, stored.text)
    // Only policies that parse are stored; one that no longer does allows nothing.
    if ('error' in parsed) return []
    policy = parsed
    node.aclCache.parsed.set(stored, policy)
  }
  if (namespace === '') return [policy]
  const rules = policy.rules.map((rule) => ({ ...rule, path: namespace + rule.path.replace(/^\/+/, '') }))
  return [{ ...policy, rules }]
}
