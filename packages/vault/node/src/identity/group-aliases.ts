/**
 * `identity/group-alias`: the name of an external group on an auth mount, whose logins decide who is in it
 * (docs/vault/system.md#identity-groups).
 */

import { errorOutcome, fieldsOf, readString } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import { listWithInfo, type Outcome } from '../messages/outcome.ts'
import { mountWithAccessor } from '../mounts/mount.ts'
import { shownNamespaceId } from '../namespaces/namespace.ts'
import { aliasData, createAlias, hasName, aliasInfo } from '../records/entity.ts'
import type { Group } from '../records/group.ts'
import { createGroup, groupsIn, groupWithId, storeGroup } from './groups.ts'

const FIELDS = { id: readString, name: readString, mount_accessor: readString, canonical_id: readString } as const

export const GROUP_ALIASES_PATHS: readonly PathSpec[] = [
  {
    path: 'group-alias',
    fields: FIELDS,
    operations: { write: { on: 'active', forwardsUntried: [1, 19], handle: write } },
  },
  { path: 'group-alias/id', operations: { list: { on: 'any', handle: list } } },
  {
    path: 'group-alias/id/:id',
    fields: FIELDS,
    operations: {
      read: { on: 'any', handle: read },
      write: { on: 'active', forwardsUntried: [1, 19], handle: write },
      delete: { on: 'active', forwardsUntried: [1, 19], handle: remove },
    },
  },
]

export const groupWithAlias = (context: RequestContext, aliasId: string): Group | undefined =>
  groupsIn(context).find(({ alias }) => alias?.id === aliasId)

/** The external group with this name on an auth mount. */
export const groupAliased = (context: RequestContext, mountAccessor: string, name: string): Group | undefined =>
  groupsIn(context).find(({ alias }) => alias?.mountAccessor === mountAccessor && hasName(alias, name))

function list(context: RequestContext): Outcome {
  const { node } = context.turn
  const rows = groupsIn(context).flatMap(({ id, alias }) =>
    alias === null
      ? []
      : {
          key: alias.id,
          info: aliasInfo(node, alias, id),
        },
  )
  return listWithInfo(rows)
}

function read(context: RequestContext): Outcome {
  const { node } = context.turn
  const group = groupWithAlias(context, context.params['id'] ?? '')
  if (group === undefined || group.alias === null) return { kind: 'missing' }
  const data = aliasData(node, group.alias, group.id)
  return { kind: 'data', data: { ...data, namespace_id: shownNamespaceId(node, group.namespace) } }
}

function write(context: RequestContext): Outcome {
  const { crypto, now } = context.turn
  const { id = '', name = '', mount_accessor = '', canonical_id = '' } = fieldsOf(context.data, FIELDS)
  if (context.data['id'] === '') return errorOutcome(400, 'empty group alias ID')
  const owner = id === '' ? undefined : groupWithAlias(context, id)
  if (id !== '' && owner === undefined) return errorOutcome(400, 'invalid group alias ID')
  if (name === '') return errorOutcome(400, 'missing alias name')
  if (mount_accessor === '') return errorOutcome(400, 'missing mount_accessor')
  const named = canonical_id === '' ? undefined : groupWithId(context, canonical_id)
  if (canonical_id !== '' && named === undefined) return errorOutcome(400, "invalid group ID given in 'canonical_id'")
  if (named?.type === 'internal') return errorOutcome(400, "alias can't be set on an internal group")
  const mount = mountWithAccessor(context.turn.node, mount_accessor)
  if (mount === undefined) return errorOutcome(400, `invalid mount accessor "${mount_accessor}"`)
  if (mount.namespace !== context.mount.namespace)
    return errorOutcome(403, 'matching mount is in a different namespace than request')
  const taken = groupAliased(context, mount_accessor, name)
  if (taken !== undefined && taken !== owner)
    return errorOutcome(400, 'combination of mount and group alias name is already in use')
  const before = owner?.alias ?? createAlias(crypto, now, { mountAccessor: mount_accessor, name })
  const alias = { ...before, mountAccessor: mount_accessor, name, lastUpdateTime: now }
  const group = named ?? owner ?? createGroup(context, 'external')
  if (owner !== undefined && owner.id !== group.id) storeGroup(context, { ...owner, alias: null })
  storeGroup(context, { ...group, alias })
  return { kind: 'data', data: { canonical_id: group.id, id: alias.id } }
}

function remove(context: RequestContext): Outcome {
  const group = groupWithAlias(context, context.params['id'] ?? '')
  if (group !== undefined) storeGroup(context, { ...group, alias: null })
  return { kind: 'done' }
}
