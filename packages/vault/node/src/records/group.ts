/**
 * Groups give policies to entities, directly or through groups in them (docs/vault/system.md#identity-groups).
 * Invariant: no group contains itself.
 */

import type { Micros } from '@fourtwelve/protocol'
import { GROUP_PREFIX, groupKey } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'
import { entityOf, type Alias, type Metadata } from './entity.ts'
import type { TokenEntry } from './token-entry.ts'

/** Stored at `groupKey(id)`. */
export interface Group {
  readonly id: string
  /** The path of the group's namespace. */
  readonly namespace: string
  readonly name: string
  /** An entity joins an external group when its login reports the name in the group's alias. */
  readonly type: 'internal' | 'external'
  readonly policies: readonly string[]
  readonly metadata: Metadata | null
  readonly memberEntityIds: readonly string[]
  readonly memberGroupIds: readonly string[]
  readonly alias: Alias | null
  /** Counts the changes to the group. */
  readonly modifyIndex: number
  readonly creationTime: Micros
  readonly lastUpdateTime: Micros
}

/** Derived from the store, because every request needs the groups of its entity. */
export interface GroupIndex {
  readonly all: readonly Group[]
  /** Maps the id of an entity or group to the groups that contain it directly. */
  readonly byMember: ReadonlyMap<string, readonly Group[]>
}

interface GroupSource {
  readonly store: Store
  /** A cache that is derived from `store`. It is null when it must be rebuilt. */
  groups: GroupIndex | null
}

export function groupIndex(node: GroupSource): GroupIndex {
  node.store.onRead?.(GROUP_PREFIX)
  if (node.groups !== null) return node.groups
  const all = node.store.list(GROUP_PREFIX).flatMap((id) => node.store.get<Group>(groupKey(id)) ?? [])
  const byMember = new Map<string, Group[]>()
  for (const group of all) {
    for (const member of [...group.memberEntityIds, ...group.memberGroupIds]) {
      const groups = byMember.get(member)
      if (groups === undefined) byMember.set(member, [group])
      else groups.push(group)
    }
  }
  node.groups = { all, byMember }
  return node.groups
}

export interface Membership {
  readonly direct: readonly Group[]
  /** The groups that contain the direct groups, at any depth. */
  readonly inherited: readonly Group[]
}

const NO_GROUPS: Membership = { direct: [], inherited: [] }

export function groupsOf(node: GroupSource, entityId: string): Membership {
  const { byMember } = groupIndex(node)
  const direct = byMember.get(entityId)
  if (direct === undefined) return NO_GROUPS
  const found = new Set(direct)
  // The set grows while it is iterated, up to the number of groups.
  for (const group of found) for (const parent of byMember.get(group.id) ?? []) found.add(parent)
  return { direct, inherited: [...found].slice(direct.length) }
}

export const changedGroup = (group: Group, now: Micros): Group => ({
  ...group,
  modifyIndex: group.modifyIndex + 1,
  lastUpdateTime: now,
})

/** Trims, deduplicates and sorts names, as Vault does before it stores them. */
export const withoutDuplicates = (names: readonly string[]): readonly string[] =>
  [...new Set(names.map((name) => name.trim()).filter((name) => name !== ''))].sort()

/**
 * The names of policies that a token has by its entity and the entity's groups, by the path of their namespace. A group
 * gives them to tokens of its own namespace and of those above it (docs/vault/system.md#identity-groups).
 */
export function identityPolicies(
  node: GroupSource,
  { entityId, namespace: ofToken }: Pick<TokenEntry, 'entityId' | 'namespace'>,
): ReadonlyMap<string, readonly string[]> {
  const entity = entityOf(node, entityId)
  if (entity === undefined) return NO_POLICIES
  const { direct, inherited } = groupsOf(node, entity.id)
  const groups = [...direct, ...inherited].filter(({ namespace }) => namespace.startsWith(ofToken))
  const byNamespace = new Map<string, Set<string>>()
  for (const { namespace, policies } of [entity, ...groups]) {
    if (policies.length === 0) continue
    const names = byNamespace.get(namespace) ?? new Set()
    for (const name of policies) names.add(name)
    byNamespace.set(namespace, names)
  }
  return new Map([...byNamespace].map(([namespace, names]) => [namespace, [...names].sort()]))
}

const NO_POLICIES: ReadonlyMap<string, readonly string[]> = new Map()
