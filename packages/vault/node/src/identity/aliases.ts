/** `identity/entity-alias`: under which name an entity logs in on an auth mount (docs/vault/system.md#identity). */

import { isEqualJson } from '@fourtwelve/protocol'
import { errorOutcome, fieldsOf, readPairs, readString } from '@fourtwelve/vault-sdk'
import { putAll, type Change, type RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { listWithInfo, type Outcome } from '../messages/outcome.ts'
import { mountWithAccessor } from '../mounts/mount.ts'
import { shownNamespaceId } from '../namespaces/namespace.ts'
import {
  aliasData,
  copyEntity,
  createAlias,
  createEntity,
  entitiesIn,
  findEntityId,
  aliasInfo,
  nullIfEmpty,
  type Alias,
  type Entity,
  type LoginAlias,
  type StoredAlias,
} from '../records/entity.ts'
import { aliasKey, entityKey } from '../storage/keys.ts'
import { entityIn } from './entities.ts'

const FIELDS = {
  id: readString,
  entity_id: readString,
  canonical_id: readString,
  mount_accessor: readString,
  name: readString,
  custom_metadata: readPairs,
} as const

export const ALIASES_PATHS: readonly PathSpec[] = [
  { path: 'entity-alias', fields: FIELDS, operations: { write: { on: 'active', handle: write } } },
  { path: 'entity-alias/id', operations: { list: { on: 'any', handle: list } } },
  {
    path: 'entity-alias/id/:id',
    fields: FIELDS,
    operations: {
      read: { on: 'any', handle: read },
      write: { on: 'active', handle: write },
      delete: { on: 'active', handle: remove },
    },
  },
]

interface FoundAlias {
  readonly alias: Alias
  readonly entity: Entity
}

export function findAlias({ turn, mount }: RequestContext, id: string): FoundAlias | undefined {
  for (const entity of entitiesIn(turn.node, mount.namespace)) {
    const alias = entity.aliases.find((one) => one.id === id)
    if (alias !== undefined) return { alias, entity }
  }
  return undefined
}

function list({ turn: { node }, mount }: RequestContext): Outcome {
  const rows = entitiesIn(node, mount.namespace).flatMap((entity) =>
    entity.aliases.map((alias) => ({
      key: alias.id,
      info: aliasInfo(node, alias, entity.id),
    })),
  )
  return listWithInfo(rows)
}

function read(context: RequestContext): Outcome {
  const found = findAlias(context, context.params['id'] ?? '')
  if (found === undefined) return { kind: 'missing' }
  const { node } = context.turn
  const data = aliasData(node, found.alias, found.entity.id)
  return { kind: 'data', data: { ...data, namespace_id: shownNamespaceId(node, found.entity.namespace) } }
}

function remove(context: RequestContext): Outcome {
  const found = findAlias(context, context.params['id'] ?? '')
  if (found === undefined) return { kind: 'done' }
  const { alias, entity } = found
  putAll(context, removalOf(entity, alias))
  return { kind: 'done' }
}

const removalOf = (entity: Entity, alias: Alias): readonly Change[] => [
  [entityKey(entity.id), copyEntity({ ...entity, aliases: entity.aliases.filter((one) => one !== alias) })],
  [aliasKey(alias.mountAccessor, alias.name), null],
]

/** Creates an alias, or changes the one with this id, or with this mount and name. */
function write(context: RequestContext): Outcome {
  const given = fieldsOf(context.data, FIELDS)
  const { id = '', name = '', mount_accessor: accessor = '' } = given
  const canonicalId = given.canonical_id || given.entity_id || ''
  const withId = id === '' ? undefined : findAlias(context, id)
  if (id !== '' && withId === undefined) return errorOutcome(400, 'invalid alias ID provided')
  if (withId === undefined && (accessor === '' || name === ''))
    return errorOutcome(400, "'id' or 'mount_accessor' and 'name' must be provided")
  const wanted = {
    mountAccessor: accessor || (withId?.alias.mountAccessor ?? ''),
    name: name || (withId?.alias.name ?? ''),
  }
  const mount = mountWithAccessor(context.turn.node, wanted.mountAccessor)
  if (mount === undefined) return errorOutcome(400, `invalid mount accessor "${wanted.mountAccessor}"`)
  if (mount.namespace !== context.mount.namespace)
    return errorOutcome(403, 'matching mount is in a different namespace than request')
  const existing = withId ?? aliasLike(context, wanted)
  // As in Vault 1.19.0, only a request that names the alias by its id keeps the custom metadata that it leaves out.
  const customMetadata = given.custom_metadata ?? (withId === undefined ? {} : nullIfEmpty(withId.alias.customMetadata))
  return existing === undefined
    ? create(context, wanted, canonicalId, customMetadata)
    : update(context, existing, wanted, canonicalId, customMetadata)
}

function aliasLike(context: RequestContext, wanted: LoginAlias): FoundAlias | undefined {
  const entity = entityIn(context, findEntityId(context.turn.node, wanted) ?? '')
  const alias = entity?.aliases.find(({ mountAccessor }) => mountAccessor === wanted.mountAccessor)
  return entity === undefined || alias === undefined ? undefined : { alias, entity }
}

const isOnMount = ({ aliases }: Entity, accessor: string): boolean =>
  aliases.some(({ mountAccessor }) => mountAccessor === accessor)

function create(
  context: RequestContext,
  wanted: LoginAlias,
  canonicalId: string,
  customMetadata: Alias['customMetadata'],
): Outcome {
  const { crypto, now } = context.turn
  const known = canonicalId === '' ? undefined : entityIn(context, canonicalId)
  if (canonicalId !== '' && known === undefined) return errorOutcome(400, 'invalid canonical ID')
  const entity = known ?? createEntity(crypto, now, context.mount.namespace)
  if (isOnMount(entity, wanted.mountAccessor))
    return errorOutcome(400, 'Alias already exists for requested entity and mount accessor')
  return store(context, entity, { ...createAlias(crypto, now, wanted), customMetadata }, [])
}

function update(
  context: RequestContext,
  { alias, entity }: FoundAlias,
  wanted: LoginAlias,
  canonicalId: string,
  customMetadata: Alias['customMetadata'],
): Outcome {
  const moves = canonicalId !== '' && canonicalId !== entity.id
  const isRenamed = wanted.name !== alias.name || wanted.mountAccessor !== alias.mountAccessor
  const isEdited = isRenamed || !isEqualJson(customMetadata ?? {}, alias.customMetadata ?? {})
  if (!moves && !isEdited) return { kind: 'done' }
  if (!moves && wanted.mountAccessor !== alias.mountAccessor && isOnMount(entity, wanted.mountAccessor)) {
    const why = "the entity already has an alias for the given 'mount_accessor' "
    return errorOutcome(400, `Alias cannot be updated as ${why}`)
  }
  if (isRenamed && (aliasLike(context, wanted)?.alias.id ?? alias.id) !== alias.id)
    return errorOutcome(400, 'alias with combination of mount accessor and name already exists')
  const target = moves ? entityIn(context, canonicalId) : entity
  if (target === undefined) return errorOutcome(400, "given 'canonical_id' is not associated with an entity")
  if (moves && isOnMount(target, wanted.mountAccessor))
    return errorOutcome(400, 'Alias cannot be updated as the given entity already has an alias for this mount ')
  // If a request only moves an alias to another entity, Vault turns the alias's empty metadata into null.
  const metadata = isEdited ? customMetadata : nullIfEmpty(alias.customMetadata)
  const after: Alias = { ...alias, ...wanted, customMetadata: metadata, lastUpdateTime: context.turn.now }
  return store(context, target, after, removalOf(entity, alias))
}

/**
 * Adds the alias to the entity, replacing one with the same id. The changes in `removed` come first in the same log
 * entry.
 */
function store(context: RequestContext, entity: Entity, alias: Alias, removed: readonly Change[]): Outcome {
  const copy = copyEntity(entity)
  const others = copy.aliases.filter(({ id }) => id !== alias.id)
  const stored: StoredAlias = { id: alias.id, entityId: entity.id }
  putAll(context, [
    ...removed,
    [entityKey(entity.id), { ...copy, aliases: [...others, alias], lastUpdateTime: context.turn.now }],
    [aliasKey(alias.mountAccessor, alias.name), stored],
  ])
  return { kind: 'data', data: { canonical_id: entity.id, id: alias.id } }
}
