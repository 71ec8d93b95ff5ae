/**
 * An entity stands for a user or a machine, and its aliases name it on auth mounts (docs/vault/system.md#identity).
 * Invariant: each alias is in its entity, and in an index by mount and name. The entity is written first, so a node
 * that knows an alias knows its entity.
 */

import { randomUuid, type CryptoPort, type JsonObject, type Micros, type ServerConfig } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import { mountWithAccessor, pathWithin, type MountSource } from '../mounts/mount.ts'
import { aliasKey, ENTITY_PREFIX, entityKey, mergedEntityKey } from '../storage/keys.ts'
import type { Store } from '../storage/store.ts'

/** Identifies a user who logs in. The same name on the same auth mount always leads to the same entity. */
export interface LoginAlias {
  readonly mountAccessor: string
  readonly name: string
}

export type Metadata = Readonly<Record<string, string>>

/** Stored at `entityKey(id)`. */
export interface Entity {
  readonly id: string
  /** The path of the entity's namespace. */
  readonly namespace: string
  readonly name: string
  readonly metadata: Metadata | null
  /** The entity's tokens get these policies in addition to their own. */
  readonly policies: readonly string[]
  /** The tokens of a disabled entity cannot be used, but are not revoked. */
  readonly disabled: boolean
  readonly mergedEntityIds: readonly string[]
  /** An entity has at most one alias on each auth mount. */
  readonly aliases: readonly Alias[]
  readonly creationTime: Micros
  readonly lastUpdateTime: Micros
}

/** The name of an entity or an external group on an auth mount. */
export interface Alias {
  readonly id: string
  readonly mountAccessor: string
  readonly name: string
  readonly metadata: Metadata | null
  readonly customMetadata: Metadata | null
  /** The ids of the entities that the alias belonged to before they were merged, if any. */
  readonly mergedFrom?: readonly string[]
  readonly creationTime: Micros
  readonly lastUpdateTime: Micros
}

/** Stored at `aliasKey(mountAccessor, name)`. */
export interface StoredAlias {
  readonly id: string
  readonly entityId: string
}

interface Stored {
  readonly store: Store
}

export const findEntityId = (node: Stored, alias: LoginAlias): string | null =>
  node.store.get<StoredAlias>(aliasKey(alias.mountAccessor, alias.name))?.entityId ?? null

/**
 * Returns the alias if a login must replace its metadata. As in Vault, a login whose name differs in case replaces
 * nothing.
 */
export function findOutdatedAlias(
  { config }: { readonly config: ServerConfig },
  entity: Entity | undefined,
  { mountAccessor, name }: LoginAlias,
  metadata: Metadata | null,
): Alias | undefined {
  const alias = entity?.aliases.find((one) => one.mountAccessor === mountAccessor && one.name === name)
  if (alias === undefined || (metadata !== null && config.switches.alias_metadata === 'always-new')) return alias
  const [stored, sent] = [alias.metadata ?? {}, Object.entries(metadata ?? {})]
  const isSame = Object.keys(stored).length === sent.length && sent.every(([key, value]) => stored[key] === value)
  return isSame ? undefined : alias
}

/** The entity of a login, or null if the login must first write it or the metadata of its alias. */
export function findCurrentEntityId(
  node: Stored & { readonly config: ServerConfig },
  alias: LoginAlias,
  metadata: Metadata | null,
): string | null {
  const id = findEntityId(node, alias)
  return id === null || findOutdatedAlias(node, entityOf(node, id), alias, metadata) !== undefined ? null : id
}

/** Stored at `mergedEntityKey(id)`. */
export interface MergedEntity {
  /** The id of the entity into which this one was merged. */
  readonly entityId: string
}

/** Returns the entity with this id, or the entity into which it was merged. */
export function entityOf({ store }: Stored, entityId: string): Entity | undefined {
  if (entityId === '') return undefined
  const entity = store.get<Entity>(entityKey(entityId))
  if (entity !== undefined) return entity
  const merged = store.get<MergedEntity>(mergedEntityKey(entityId))
  return merged === undefined ? undefined : store.get<Entity>(entityKey(merged.entityId))
}

/** Returns the entities of one namespace, sorted by id. */
export const entitiesIn = ({ store }: Stored, namespace: string): readonly Entity[] =>
  store
    .list(ENTITY_PREFIX)
    .flatMap((id) => store.get<Entity>(entityKey(id)) ?? [])
    .filter((entity) => entity.namespace === namespace)

export const nullIfEmpty = (map: Metadata | null): Metadata | null =>
  map === null || Object.keys(map).length === 0 ? null : map

/** Turns empty metadata into null, as Vault does when it clones an entity through protobuf before a change. */
export const copyEntity = (entity: Entity): Entity => ({
  ...entity,
  metadata: nullIfEmpty(entity.metadata),
  aliases: entity.aliases.map((alias) => ({ ...alias, customMetadata: nullIfEmpty(alias.customMetadata) })),
})

/** Names are compared without case. */
export const hasName = (thing: { readonly name: string }, name: string): boolean =>
  thing.name.toLowerCase() === name.toLowerCase()

export function createEntity(crypto: CryptoPort, now: Micros, namespace: string): Entity {
  return {
    id: randomUuid(crypto),
    namespace,
    name: randomName(crypto, 'entity'),
    metadata: null,
    policies: [],
    disabled: false,
    mergedEntityIds: [],
    aliases: [],
    creationTime: now,
    lastUpdateTime: now,
  }
}

/** Vault's default names have the first part of a random id. */
export const randomName = (crypto: CryptoPort, kind: 'entity' | 'group'): string =>
  `${kind}_${randomUuid(crypto).slice(0, 'xxxxxxxx'.length)}`

export const createAlias = (crypto: CryptoPort, now: Micros, { mountAccessor, name }: LoginAlias): Alias => ({
  id: randomUuid(crypto),
  mountAccessor,
  name,
  metadata: null,
  customMetadata: null,
  creationTime: now,
  lastUpdateTime: now,
})

/** Returns the path and the type of an alias's auth mount, or an empty object if the mount is gone. */
export function mountOfAlias(node: MountSource, { mountAccessor }: Pick<Alias, 'mountAccessor'>): JsonObject {
  const mount = mountWithAccessor(node, mountAccessor)
  return mount === undefined ? {} : { mount_path: pathWithin(mount.namespace, mount.path), mount_type: mount.type }
}

/** Describes an alias within a list of entities or groups. */
export const aliasSummary = (node: MountSource, alias: Alias): JsonObject => ({
  id: alias.id,
  mount_accessor: alias.mountAccessor,
  name: alias.name,
  ...mountOfAlias(node, alias),
})

/** Describes an alias for a list response. `canonicalId` is the id of its entity or group. */
export const aliasInfo = (node: MountSource, alias: Alias, canonicalId: string): JsonObject => ({
  canonical_id: canonicalId,
  custom_metadata: alias.customMetadata,
  local: false,
  metadata: alias.metadata,
  mount_accessor: alias.mountAccessor,
  name: alias.name,
  ...mountOfAlias(node, alias),
})

/** Describes an alias for a read response. `canonicalId` is the id of its entity or group. */
export const aliasData = (node: MountSource, alias: Alias, canonicalId: string): JsonObject => ({
  canonical_id: canonicalId,
  creation_time: rfc3339Nano(alias.creationTime),
  custom_metadata: alias.customMetadata,
  id: alias.id,
  last_update_time: rfc3339Nano(alias.lastUpdateTime),
  local: false,
  merged_from_canonical_ids: alias.mergedFrom ?? null,
  metadata: alias.metadata,
  mount_accessor: alias.mountAccessor,
  name: alias.name,
  ...mountOfAlias(node, alias),
})
