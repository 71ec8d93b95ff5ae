/** `identity/entity`: creates, reads, merges and deletes entities (docs/vault/system.md#identity). */

import type { JsonObject } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import {
  errorOutcome,
  fieldsOf,
  quietly,
  readBool,
  readPairs,
  readString,
  readStringList,
  withoutEffect,
} from '@fourtwelve/vault-sdk'
import { put, putAll, type Change, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { listWithInfo, type Outcome } from '../messages/outcome.ts'
import { shownNamespaceId } from '../namespaces/namespace.ts'
import {
  aliasData,
  aliasSummary,
  copyEntity,
  createEntity,
  entitiesIn,
  entityOf,
  hasName,
  type Alias,
  type Entity,
  type MergedEntity,
  type StoredAlias,
} from '../records/entity.ts'
import { changedGroup, groupIndex, groupsOf, withoutDuplicates } from '../records/group.ts'
import { aliasKey, entityKey, groupKey, mergedEntityKey } from '../storage/keys.ts'
import { clashOutcome } from './alias-clashes.ts'

const FIELDS = {
  id: readString,
  name: readString,
  metadata: readPairs,
  policies: readStringList,
  disabled: readBool,
} as const

const MERGE_FIELDS = {
  from_entity_ids: readStringList,
  to_entity_id: readString,
  conflicting_alias_ids_to_keep: readStringList,
  force: withoutEffect(readBool, quietly('entities have no MFA secrets that could conflict')),
} as const

const BATCH_DELETE_FIELDS = { entity_ids: readStringList } as const

type Find = (context: RequestContext) => Entity | undefined
const byId: Find = (context) => entityIn(context, context.params['id'] ?? '')
const byName: Find = (context) => entityNamed(context, context.params['name'] ?? '')

const entityPath = (path: string, find: Find): PathSpec => ({
  path,
  fields: FIELDS,
  operations: {
    read: { on: 'any', handle: (context) => readEntity(context, find(context)) },
    write: { on: 'active', handle: write },
    delete: { on: 'active', handle: (context) => remove(context, [find(context)]) },
  },
})

export const ENTITIES_PATHS: readonly PathSpec[] = [
  { path: 'entity', fields: FIELDS, operations: { write: { on: 'active', handle: write } } },
  {
    path: 'entity/merge',
    fields: MERGE_FIELDS,
    operations: { write: { on: 'active', forwardsUntried: true, handle: merge } },
  },
  {
    path: 'entity/batch-delete',
    fields: BATCH_DELETE_FIELDS,
    operations: { write: { on: 'active', handle: removeSeveral } },
  },
  { path: 'entity/id', operations: { list: { on: 'any', handle: listIds } } },
  { path: 'entity/name', operations: { list: { on: 'any', handle: listNames } } },
  entityPath('entity/id/:id', byId),
  entityPath('entity/name/:name*', byName),
]

export function entityIn({ turn, mount }: RequestContext, id: string): Entity | undefined {
  const entity = entityOf(turn.node, id)
  return entity?.id === id && entity.namespace === mount.namespace ? entity : undefined
}

export const entityNamed = ({ turn, mount }: RequestContext, name: string): Entity | undefined =>
  entitiesIn(turn.node, mount.namespace).find((entity) => hasName(entity, name))

function listNames({ turn: { node }, mount }: RequestContext): Outcome {
  return { kind: 'keys', keys: entitiesIn(node, mount.namespace).map(({ name }) => name) }
}

function listIds({ turn: { node }, mount }: RequestContext): Outcome {
  const rows = entitiesIn(node, mount.namespace).map((entity) => {
    const aliases = entity.aliases.map((alias) => aliasSummary(node, alias))
    const info = { ...(aliases.length === 0 ? {} : { aliases }), name: entity.name }
    return { key: entity.id, info }
  })
  return listWithInfo(rows)
}

export function readEntity({ turn: { node } }: RequestContext, entity: Entity | undefined): Outcome {
  if (entity === undefined) return { kind: 'missing' }
  const { direct, inherited } = groupsOf(node, entity.id)
  const data: JsonObject = {
    aliases: entity.aliases.map((alias) => aliasData(node, alias, entity.id)),
    creation_time: rfc3339Nano(entity.creationTime),
    direct_group_ids: direct.map(({ id }) => id),
    disabled: entity.disabled,
    group_ids: [...direct, ...inherited].map(({ id }) => id),
    id: entity.id,
    inherited_group_ids: inherited.map(({ id }) => id),
    last_update_time: rfc3339Nano(entity.lastUpdateTime),
    merged_entity_ids: entity.mergedEntityIds.length === 0 ? null : entity.mergedEntityIds,
    metadata: entity.metadata,
    name: entity.name,
    namespace_id: shownNamespaceId(node, entity.namespace),
    policies: entity.policies,
  }
  return { kind: 'data', data }
}

/** Creates an entity, or changes the one with this id or name. */
function write(context: RequestContext): Outcome {
  const { crypto, now } = context.turn
  const { id = '', name = '', metadata, policies, disabled } = fieldsOf(context.data, FIELDS)
  const withId = id === '' ? undefined : entityIn(context, id)
  if (id !== '' && withId === undefined) return errorOutcome(400, 'entity not found from id')
  const withName = name === '' ? undefined : entityNamed(context, name)
  if (withId !== undefined && withName !== undefined && withId.id !== withName.id)
    return errorOutcome(400, 'entity name is already in use')
  const before = copyEntity(withId ?? withName ?? createEntity(crypto, now, context.mount.namespace))
  const entity: Entity = {
    ...before,
    name: name === '' ? before.name : name,
    metadata: metadata ?? before.metadata,
    policies: policies === undefined ? before.policies : withoutDuplicates(policies),
    disabled: disabled ?? before.disabled,
    lastUpdateTime: now,
  }
  if (entity.policies.includes('root')) return errorOutcome(400, 'policies cannot contain root')
  put(context, entityKey(entity.id), entity)
  if (withId !== undefined || withName !== undefined) return { kind: 'done' }
  return { kind: 'data', data: { aliases: null, id: entity.id, name: entity.name } }
}

/** Deletes entities. The response is the same whether they existed or not. */
function remove(context: RequestContext, entities: readonly (Entity | undefined)[]): Outcome {
  const existing = entities.filter((entity) => entity !== undefined)
  if (existing.length > 0) putAll(context, [...replaceMembers(context, existing, []), ...deletionsOf(existing)])
  return { kind: 'done' }
}

const deletionsOf = (entities: readonly Entity[]): readonly Change[] =>
  entities
    .flatMap(({ id, aliases, mergedEntityIds }) => [
      ...aliases.map(({ mountAccessor, name }) => aliasKey(mountAccessor, name)),
      ...mergedEntityIds.map((merged) => mergedEntityKey(merged)),
      entityKey(id),
    ])
    .map((key) => [key, null])

function removeSeveral(context: RequestContext): Outcome {
  const { entity_ids = [] } = fieldsOf(context.data, BATCH_DELETE_FIELDS)
  if (entity_ids.length === 0) return errorOutcome(400, 'missing entity ids to delete')
  return remove(
    context,
    withoutDuplicates(entity_ids).map((id) => entityIn(context, id)),
  )
}

/** Returns the changes that replace `entities` with the entity ids in `by`, in every group that they are members of. */
function replaceMembers(
  { turn }: RequestContext,
  entities: readonly Entity[],
  by: readonly string[],
): readonly Change[] {
  const { byMember } = groupIndex(turn.node)
  const ids = new Set(entities.map(({ id }) => id))
  return [...new Set([...ids].flatMap((id) => byMember.get(id) ?? []))].map((group) => {
    const others = group.memberEntityIds.filter((id) => !ids.has(id))
    const memberEntityIds = withoutDuplicates([...others, ...by])
    return [groupKey(group.id), changedGroup({ ...group, memberEntityIds }, turn.now)]
  })
}

/** Moves aliases, memberships and tokens to another entity. */
function merge(context: RequestContext): Outcome {
  const { to_entity_id = '', from_entity_ids = [], ...options } = fieldsOf(context.data, MERGE_FIELDS)
  const kept = options.conflicting_alias_ids_to_keep ?? []
  if (to_entity_id === '') return errorOutcome(400, 'missing entity id to merge to')
  if (from_entity_ids.length === 0) return errorOutcome(400, 'missing entity ids to merge from')
  const to = entityIn(context, to_entity_id)
  if (to === undefined) return errorOutcome(400, 'entity id to merge to is invalid')
  const from: Entity[] = []
  for (const id of withoutDuplicates(from_entity_ids)) {
    if (id === to.id) return errorOutcome(400, 'to_entity_id should not be present in from_entity_ids')
    const entity = entityIn(context, id)
    if (entity === undefined) return errorOutcome(400, 'entity id to merge from is invalid')
    from.push(entity)
  }
  const aliases = mergeAliases(
    to.aliases,
    from.flatMap(({ id, aliases: own }) =>
      own.map((alias) => ({ ...alias, mergedFrom: [...(alias.mergedFrom ?? []), id] })),
    ),
    kept,
  )
  if (aliases === null) return clashOutcome(context.turn.node, to, from)
  const mergedEntityIds = [...to.mergedEntityIds, ...from.flatMap(({ id, mergedEntityIds: ids }) => [id, ...ids])]
  const merged = copyEntity({ ...to, aliases, mergedEntityIds, lastUpdateTime: context.turn.now })
  const into: MergedEntity = { entityId: to.id }
  putAll(context, [
    ...replaceMembers(context, from, [to.id]),
    ...deletionsOf([...from, to]),
    [entityKey(to.id), merged],
    ...aliases.map(({ id, mountAccessor, name }): Change => {
      const stored: StoredAlias = { id, entityId: to.id }
      return [aliasKey(mountAccessor, name), stored]
    }),
    ...mergedEntityIds.map((id): Change => [mergedEntityKey(id), into]),
  ])
  return { kind: 'done' }
}

/** Returns null if two aliases are on the same mount and `kept` has the id of neither. */
function mergeAliases(to: readonly Alias[], from: readonly Alias[], kept: readonly string[]): readonly Alias[] | null {
  const byMount = new Map<string, Alias>()
  for (const alias of [...to, ...from]) {
    const other = byMount.get(alias.mountAccessor)
    if (other === undefined || kept.includes(alias.id)) byMount.set(alias.mountAccessor, alias)
    else if (!kept.includes(other.id)) return null
  }
  return [...byMount.values()]
}
