/** `identity/group`: creates, reads and deletes groups (docs/vault/system.md#identity-groups). */

import { randomUuid, type JsonObject } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  readPairs,
  readString,
  readStringList,
  wrappedErrorOutcome,
} from '@fourtwelve/vault-sdk'
import { put, putAll, type Change, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { listWithInfo, type Outcome } from '../messages/outcome.ts'
import { shownNamespaceId } from '../namespaces/namespace.ts'
import { aliasData, aliasSummary, entityOf, hasName, nullIfEmpty, randomName } from '../records/entity.ts'
import { changedGroup, groupIndex, withoutDuplicates, type Group } from '../records/group.ts'
import { groupKey } from '../storage/keys.ts'

const FIELDS = {
  id: readString,
  type: readString,
  name: readString,
  metadata: readPairs,
  policies: readStringList,
  member_group_ids: readStringList,
  member_entity_ids: readStringList,
} as const

type Find = (context: RequestContext) => Group | undefined
const byId: Find = (context) => groupWithId(context, context.params['id'] ?? '')
const byName: Find = (context) => groupNamed(context, context.params['name'] ?? '')

const groupPath = (path: string, find: Find): PathSpec => ({
  path,
  fields: FIELDS,
  operations: {
    read: { on: 'any', handle: (context) => readGroup(context, find(context)) },
    write: { on: 'active', forwardsUntried: [1, 19], handle: write },
    delete: { on: 'active', forwardsUntried: [1, 19], handle: (context) => remove(context, find(context)) },
  },
})

export const GROUPS_PATHS: readonly PathSpec[] = [
  { path: 'group', fields: FIELDS, operations: { write: { on: 'active', forwardsUntried: true, handle: write } } },
  { path: 'group/id', operations: { list: { on: 'any', handle: listIds } } },
  { path: 'group/name', operations: { list: { on: 'any', handle: listNames } } },
  groupPath('group/id/:id', byId),
  groupPath('group/name/:name*', byName),
]

export const groupsIn = ({ turn, mount }: RequestContext): readonly Group[] =>
  groupIndex(turn.node).all.filter(({ namespace }) => namespace === mount.namespace)

export const groupWithId = (context: RequestContext, id: string): Group | undefined =>
  groupsIn(context).find((group) => group.id === id)

export const groupNamed = (context: RequestContext, name: string): Group | undefined =>
  groupsIn(context).find((group) => hasName(group, name))

function listNames(context: RequestContext): Outcome {
  return { kind: 'keys', keys: groupsIn(context).map(({ name }) => name) }
}

function listIds(context: RequestContext): Outcome {
  const { node } = context.turn
  const rows = groupsIn(context).map((group) => {
    const { alias } = group
    const shown = alias === null ? {} : { alias: aliasSummary(node, alias) }
    const info = {
      ...shown,
      name: group.name,
      num_member_entities: group.memberEntityIds.length,
      num_parent_groups: parentsOf(context, group).length,
    }
    return { key: group.id, info }
  })
  return listWithInfo(rows)
}

const parentsOf = ({ turn }: RequestContext, { id }: Group): readonly Group[] =>
  groupIndex(turn.node).byMember.get(id) ?? []

const orNull = (list: readonly string[]): readonly string[] | null => (list.length === 0 ? null : list)

export function readGroup(context: RequestContext, group: Group | undefined): Outcome {
  if (group === undefined) return { kind: 'missing' }
  const { node } = context.turn
  const data: JsonObject = {
    alias: group.alias === null ? {} : aliasData(node, group.alias, group.id),
    creation_time: rfc3339Nano(group.creationTime),
    id: group.id,
    last_update_time: rfc3339Nano(group.lastUpdateTime),
    member_entity_ids: orNull(group.memberEntityIds),
    member_group_ids: orNull(group.memberGroupIds),
    metadata: group.metadata,
    modify_index: group.modifyIndex,
    name: group.name,
    namespace_id: shownNamespaceId(node, group.namespace),
    parent_group_ids: orNull(parentsOf(context, group).map(({ id }) => id)),
    policies: orNull(group.policies),
    type: group.type,
  }
  return { kind: 'data', data }
}

/** Creates a group, or changes the one with this id or name. */
function write(context: RequestContext): Outcome {
  const given = fieldsOf(context.data, FIELDS)
  const { name = '' } = given
  // If the path has the name of the group, Vault ignores an id in the body.
  const id = context.params['name'] === undefined ? given.id : undefined
  const withId = id === undefined ? undefined : groupWithId(context, id)
  if (id !== undefined && withId === undefined)
    return errorOutcome(400, id === '' ? 'empty group ID' : 'invalid group ID')
  if (id === undefined && given.name === '') return errorOutcome(400, 'empty group name')
  const withName = name === '' ? undefined : groupNamed(context, name)
  const existing = withId ?? withName
  if (given.policies?.includes('root') === true) return errorOutcome(400, 'policies cannot contain root')
  const before = existing ?? createGroup(context, given.type === 'external' ? 'external' : 'internal')
  const type = existing === undefined ? given.type || 'internal' : (given.type ?? before.type)
  const { member_entity_ids: entities, member_group_ids: groups } = given
  if (existing !== undefined && type !== existing.type) return errorOutcome(400, 'group type cannot be changed')
  if (type !== before.type) return errorOutcome(400, `invalid group type "${type}"`)
  if (withName !== undefined && withName.id !== before.id) return errorOutcome(400, 'group name is already in use')
  if (type === 'external' && entities !== undefined)
    return errorOutcome(400, "member entities can't be set manually for external groups")
  if (type === 'external' && groups !== undefined)
    return errorOutcome(400, "member groups can't be set for external groups")
  const group: Group = {
    ...before,
    name: name === '' ? before.name : name,
    policies: given.policies === undefined ? before.policies : withoutDuplicates(given.policies),
    metadata: given.metadata ?? nullIfEmpty(before.metadata),
    memberEntityIds: entities === undefined ? before.memberEntityIds : withoutDuplicates(entities),
    memberGroupIds: groups === undefined ? before.memberGroupIds : withoutDuplicates(groups),
  }
  const error = memberError(context, group)
  if (error !== null) return error
  for (const member of changedMembers(before, group)) touch(context, member)
  storeGroup(context, group)
  return existing === undefined ? { kind: 'data', data: { id: group.id, name: group.name } } : { kind: 'done' }
}

export function createGroup({ turn: { crypto, now }, mount }: RequestContext, type: Group['type']): Group {
  return {
    id: randomUuid(crypto),
    namespace: mount.namespace,
    name: randomName(crypto, 'group'),
    type,
    policies: [],
    metadata: null,
    memberEntityIds: [],
    memberGroupIds: [],
    alias: null,
    modifyIndex: 0,
    creationTime: now,
    lastUpdateTime: now,
  }
}

export const storeGroup = (context: RequestContext, group: Group): void =>
  void put(context, groupKey(group.id), changedGroup(group, context.turn.now))

/** The groups that a write adds or removes. */
const changedMembers = (before: Group, after: Group): readonly string[] => [
  ...before.memberGroupIds.filter((id) => !after.memberGroupIds.includes(id)),
  ...after.memberGroupIds.filter((id) => !before.memberGroupIds.includes(id)),
]

/**
 * Increments the modify index of a group whose parents change, because Vault stores the parents in the group itself.
 */
function touch(context: RequestContext, id: string): void {
  const group = groupWithId(context, id)
  if (group !== undefined) put(context, groupKey(id), { ...group, modifyIndex: group.modifyIndex + 1 })
}

/** Members must exist, and none may contain the group. */
function memberError(context: RequestContext, group: Group): Outcome | null {
  const { node } = context.turn
  const stranger = group.memberEntityIds.find((id) => entityOf(node, id)?.id !== id)
  if (stranger !== undefined) return wrappedErrorOutcome(500, `invalid entity ID "${stranger}"`)
  const byGroupId = new Map(groupIndex(node).all.map((one) => [one.id, one]))
  for (const id of group.memberGroupIds) {
    if (!byGroupId.has(id)) return wrappedErrorOutcome(500, `invalid member group ID "${id}"`)
    if (id === group.id) return wrappedErrorOutcome(500, `member group ID "${id}" is same as the ID of the group`)
    // The set grows while it is iterated, up to the number of groups.
    const inside = new Set([id])
    for (const one of inside) for (const member of byGroupId.get(one)?.memberGroupIds ?? []) inside.add(member)
    if (inside.has(group.id)) return errorOutcome(400, `cyclic relationship detected for member group ID "${id}"`)
  }
  return null
}

/** Deletes a group, and removes it from its parents. The response is the same whether the group existed or not. */
function remove(context: RequestContext, group: Group | undefined): Outcome {
  if (group === undefined) return { kind: 'done' }
  // The parents keep their modify index and their update time.
  const parents = parentsOf(context, group).map((parent): Change => {
    const memberGroupIds = parent.memberGroupIds.filter((id) => id !== group.id)
    return [groupKey(parent.id), { ...parent, memberGroupIds }]
  })
  putAll(context, [...parents, [groupKey(group.id), null]])
  return { kind: 'done' }
}
