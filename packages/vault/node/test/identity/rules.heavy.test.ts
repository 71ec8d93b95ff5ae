/** What the identity store refuses, and what its changes do to entities, aliases and groups. */

import type { JsonObject } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { oneNode } from '../one-node.ts'
import { fetchText, listed, send, succeed, summarize, testRefusals } from '../tables.ts'

const ALIAS = 'identity/entity-alias'
const GROUP_ALIAS = 'identity/group-alias'
const MERGE = 'identity/entity/merge'

/** Ann has an alias on both auth mounts, and Bob on the first. The external group `ops` has an alias on the first. */
function createStore() {
  const node = oneNode()
  const create = (path: string, body: JsonObject): string => fetchText(node, 'id', path, body)
  const [first = '', second = ''] = ['first', 'second'].map((name) => {
    succeed(node, `sys/auth/${name}`, { type: 'userpass' })
    return fetchText(node, 'accessor', `GET sys/auth/${name}`)
  })
  const [ann = '', bob = '', cy = ''] = ['ann', 'bob', 'cy'].map((name) => create('identity/entity', { name }))
  const annFirst = create(ALIAS, { name: 'ann', mount_accessor: first, canonical_id: ann, custom_metadata: { a: '1' } })
  const annSecond = create(ALIAS, { name: 'ann', mount_accessor: second, canonical_id: ann })
  const bobFirst = create(ALIAS, { name: 'bob', mount_accessor: first, canonical_id: bob })
  const team = create('identity/group', { name: 'team', member_entity_ids: [ann], policies: ['t'] })
  const staff = create('identity/group', { name: 'staff', member_group_ids: [team] })
  const ops = create('identity/group', { name: 'ops', type: 'external' })
  const opsAlias = create(GROUP_ALIAS, { name: 'ops', mount_accessor: first, canonical_id: ops })
  const read = (path: string): JsonObject => succeed(node, `GET identity/${path}`)
  const lookUp = (kind: string, query: JsonObject) => succeed(node, `identity/lookup/${kind}`, query)['id']
  const ids = { first, second, ann, bob, cy, annFirst, annSecond, bobFirst, team, staff, ops, opsAlias }
  return { node, create, read, lookUp, ...ids }
}

describe('refusals', () => {
  const { node, first, second, ann, bob, annFirst, annSecond, bobFirst, team, staff, ops, opsAlias } = createStore()
  const groupAlias = { name: 'new', mount_accessor: first }
  const needsName = "'id' or 'mount_accessor' and 'name' must be provided"
  const cannotUpdate = 'Alias cannot be updated as the'
  const conflict = 'query parameter conflict; please supply distinct set of query parameters'
  const needsBoth = "both 'alias_name' and 'alias_mount_accessor' needs to be set"
  // prettier-ignore
  testRefusals(node, [
    [`GET ${ALIAS}/id/none`, {}, 404],
    [`${ALIAS}/id/none`, { name: 'x' }, 400, 'invalid alias ID provided'],
    [ALIAS, { name: 'x' }, 400, needsName],
    [ALIAS, { mount_accessor: first }, 400, needsName],
    [ALIAS, { name: 'x', mount_accessor: 'none' }, 400, 'invalid mount accessor "none"'],
    [ALIAS, { name: 'x', mount_accessor: first, canonical_id: 'none' }, 400, 'invalid canonical ID'],
    [ALIAS, { name: 'x', mount_accessor: first, entity_id: ann }, 400, 'Alias already exists for requested entity and mount accessor'],
    [`${ALIAS}/id/${annSecond}`, { mount_accessor: first }, 400, `${cannotUpdate} entity already has an alias for the given 'mount_accessor' `],
    [`${ALIAS}/id/${bobFirst}`, { name: 'ann' }, 400, 'alias with combination of mount accessor and name already exists'],
    [`${ALIAS}/id/${bobFirst}`, { mount_accessor: second, name: 'ann' }, 400, 'alias with combination of mount accessor and name already exists'],
    [`${ALIAS}/id/${bobFirst}`, { canonical_id: 'none' }, 400, "given 'canonical_id' is not associated with an entity"],
    [`${ALIAS}/id/${annFirst}`, { canonical_id: bob }, 400, `${cannotUpdate} given entity already has an alias for this mount `],

    ['GET identity/entity/id/none', {}, 404],
    ['identity/entity/id/none', {}, 400, 'entity not found from id'],
    [`identity/entity/id/${ann}`, { name: 'bob' }, 400, 'entity name is already in use'],
    [`identity/entity/id/${ann}`, { policies: ['root'] }, 400, 'policies cannot contain root'],
    ['identity/entity/batch-delete', {}, 400, 'missing entity ids to delete'],
    [MERGE, { from_entity_ids: [bob] }, 400, 'missing entity id to merge to'],
    [MERGE, { to_entity_id: ann }, 400, 'missing entity ids to merge from'],
    [MERGE, { to_entity_id: 'none', from_entity_ids: [bob] }, 400, 'entity id to merge to is invalid'],
    [MERGE, { to_entity_id: ann, from_entity_ids: [ann] }, 400, 'to_entity_id should not be present in from_entity_ids'],
    [MERGE, { to_entity_id: ann, from_entity_ids: ['none'] }, 400, 'entity id to merge from is invalid'],

    ['GET identity/group/name/none', {}, 404],
    ['identity/group', { id: '' }, 400, 'empty group ID'],
    ['identity/group', { id: 'none' }, 400, 'invalid group ID'],
    ['identity/group', { name: '' }, 400, 'empty group name'],
    ['identity/group', { id: team, name: 'staff' }, 400, 'group name is already in use'],
    ['identity/group', { policies: ['root'] }, 400, 'policies cannot contain root'],
    ['identity/group', { type: 'other' }, 400, 'invalid group type "other"'],
    ['identity/group/name/team', { type: 'external' }, 400, 'group type cannot be changed'],
    ['identity/group/name/ops', { member_entity_ids: [ann] }, 400, "member entities can't be set manually for external groups"],
    ['identity/group/name/ops', { member_group_ids: [team] }, 400, "member groups can't be set for external groups"],
    ['identity/group/name/team', { member_entity_ids: ['none'] }, 500, listed('invalid entity ID "none"')],
    ['identity/group/name/team', { member_group_ids: ['none'] }, 500, listed('invalid member group ID "none"')],
    ['identity/group/name/team', { member_group_ids: [team] }, 500, listed(`member group ID "${team}" is same as the ID of the group`)],
    ['identity/group/name/team', { member_group_ids: [staff] }, 400, `cyclic relationship detected for member group ID "${staff}"`],

    [`GET ${GROUP_ALIAS}/id/none`, {}, 404],
    [GROUP_ALIAS, { ...groupAlias, id: '' }, 400, 'empty group alias ID'],
    [GROUP_ALIAS, { ...groupAlias, id: 'none' }, 400, 'invalid group alias ID'],
    [GROUP_ALIAS, { mount_accessor: first }, 400, 'missing alias name'],
    [GROUP_ALIAS, { name: 'new' }, 400, 'missing mount_accessor'],
    [GROUP_ALIAS, { ...groupAlias, canonical_id: 'none' }, 400, "invalid group ID given in 'canonical_id'"],
    [GROUP_ALIAS, { ...groupAlias, canonical_id: team }, 400, "alias can't be set on an internal group"],
    [`${GROUP_ALIAS}/id/${opsAlias}`, { name: 'ops', mount_accessor: 'none', canonical_id: ops }, 400, 'invalid mount accessor "none"'],
    [GROUP_ALIAS, { ...groupAlias, name: 'OPS' }, 400, 'combination of mount and group alias name is already in use'],

    ['identity/lookup/entity', {}, 400, 'query parameter not supplied'],
    ['identity/lookup/entity', { id: ann, name: 'ann' }, 400, conflict],
    ['identity/lookup/group', { id: ops, alias_name: 'ops', alias_mount_accessor: first }, 400, conflict],
    ['identity/lookup/entity', { alias_name: 'ann' }, 400, needsBoth],
    ['identity/lookup/group', { alias_mount_accessor: first }, 400, needsBoth],
  ])
})

describe('in a namespace', () => {
  const { node, first, ann, team } = createStore()
  succeed(node, 'sys/namespaces/a')
  const elsewhere = 'matching mount is in a different namespace than request'
  testRefusals(node, [
    [`a/${ALIAS}`, { name: 'x', mount_accessor: first }, 403, elsewhere],
    [`a/${GROUP_ALIAS}`, { name: 'x', mount_accessor: first }, 403, elsewhere],
    [`GET a/identity/entity/id/${ann}`, {}, 404],
    [`GET a/identity/group/id/${team}`, {}, 404],
  ])
})

describe('an alias of an entity', () => {
  test('is read and listed with its mount', () => {
    const { node, read, first, ann, annFirst, annSecond, bobFirst } = createStore()
    const shown = { name: 'ann', mount_accessor: first, mount_path: 'auth/first/', mount_type: 'userpass' }
    const info = { ...shown, canonical_id: ann, custom_metadata: { a: '1' } }
    expect(read(`entity-alias/id/${annFirst}`)).toMatchObject({ ...info, id: annFirst, namespace_id: 'root' })
    const { keys, key_info } = succeed(node, `LIST ${ALIAS}/id`)
    expect(new Set(keys as string[])).toEqual(new Set([annFirst, annSecond, bobFirst]))
    expect(key_info).toMatchObject({ [annFirst]: info })
  })

  test('is found only by its new name after a rename, and keeps its metadata', () => {
    const { node, read, lookUp, first, ann, annFirst } = createStore()
    expect(succeed(node, `${ALIAS}/id/${annFirst}`, { name: 'anna' })).toEqual({ canonical_id: ann, id: annFirst })
    const find = (name: string) => lookUp('entity', { alias_name: name, alias_mount_accessor: first })
    expect([find('anna'), find('ann')]).toEqual([ann, undefined])
    expect(read(`entity-alias/id/${annFirst}`)).toMatchObject({ name: 'anna', custom_metadata: { a: '1' } })
    expect(read(`entity/id/${ann}`)['aliases']).toHaveLength(2)
  })

  test('moves to another entity, or to another mount', () => {
    const { node, read, lookUp, second, bob, cy, bobFirst } = createStore()
    succeed(node, `${ALIAS}/id/${bobFirst}`, { canonical_id: cy })
    expect([lookUp('entity', { alias_id: bobFirst }), read(`entity/id/${bob}`)['aliases']]).toEqual([cy, []])
    succeed(node, `${ALIAS}/id/${bobFirst}`, { mount_accessor: second })
    expect(lookUp('entity', { alias_name: 'bob', alias_mount_accessor: second })).toBe(cy)
  })

  test('is updated by its name and mount, with a 204 if nothing changes', () => {
    const { node, read, first, ann, annFirst } = createStore()
    const alias = { name: 'ann', mount_accessor: first, canonical_id: ann }
    expect(send(node, ALIAS, { ...alias, custom_metadata: { a: '1' } }).status).toBe(204)
    expect(succeed(node, ALIAS, { ...alias, custom_metadata: { b: '2' } })['id']).toBe(annFirst)
    expect(read(`entity-alias/id/${annFirst}`)['custom_metadata']).toEqual({ b: '2' })
  })

  test('is unchanged by the same metadata in another order', () => {
    const { node, annFirst } = createStore()
    const update = (custom_metadata: JsonObject) => send(node, `${ALIAS}/id/${annFirst}`, { custom_metadata }).status
    expect([update({ a: '1', b: '2' }), update({ b: '2', a: '1' })]).toEqual([200, 204])
  })

  test('loses its custom metadata in an update that names neither the metadata nor its id', () => {
    const { node, read, first, annFirst } = createStore()
    expect([1, 2].map(() => send(node, ALIAS, { name: 'ann', mount_accessor: first }).status)).toEqual([200, 204])
    expect(read(`entity-alias/id/${annFirst}`)['custom_metadata']).toEqual({})
  })

  test('gets a new entity if it names none, and leaves the entity when it is deleted', () => {
    const { node, create, read, lookUp, first } = createStore()
    const id = create(ALIAS, { name: 'dee', mount_accessor: first })
    const entity = fetchText(node, 'canonical_id', `GET ${ALIAS}/id/${id}`)
    expect([1, 2].map(() => send(node, `DELETE ${ALIAS}/id/${id}`).status)).toEqual([204, 204])
    expect(read(`entity/id/${entity}`)['aliases']).toEqual([])
    expect(lookUp('entity', { alias_name: 'dee', alias_mount_accessor: first })).toBeUndefined()
  })
})

describe('an entity', () => {
  test('is listed with its aliases, if it has any', () => {
    const { node, bob, cy, bobFirst } = createStore()
    const info = succeed(node, 'LIST identity/entity/id')['key_info'] as JsonObject
    expect(info[bob]).toMatchObject({ name: 'bob', aliases: [{ id: bobFirst, mount_path: 'auth/first/' }] })
    expect(info[cy]).toEqual({ name: 'cy' })
  })

  test('keeps what an update leaves out', () => {
    const { node, read, cy } = createStore()
    succeed(node, 'identity/entity/name/cy', { policies: ['b', 'a', 'b'], metadata: { m: '1' }, disabled: true })
    expect(send(node, `identity/entity/id/${cy}`, {}).status).toBe(204)
    expect(read('entity/name/CY')).toMatchObject({ id: cy, policies: ['a', 'b'], metadata: { m: '1' }, disabled: true })
  })

  test('leaves its groups and frees its aliases when it is deleted in a batch', () => {
    const { node, read, lookUp, first, ann, bob } = createStore()
    succeed(node, 'identity/entity/batch-delete', { entity_ids: [ann, bob, 'none'] })
    expect(succeed(node, 'LIST identity/entity/name')['keys']).toEqual(['cy'])
    expect(lookUp('entity', { alias_name: 'ann', alias_mount_accessor: first })).toBeUndefined()
    expect(read('group/name/team')['member_entity_ids'] ?? []).toEqual([])
  })

  test('is not merged while two aliases are on one mount, and the error names both', () => {
    const { node, first, ann, bob, annFirst, bobFirst } = createStore()
    const reply = send(node, MERGE, { to_entity_id: ann, from_entity_ids: [bob] })
    const entities = `mountAccessor: ${first}, toEntity ID: ${ann}, fromEntity ID: ${bob}`
    const clash = `${entities}, conflicting toEntity alias ID: ${annFirst}, conflicting fromEntity alias ID: ${bobFirst}`
    expect(summarize(reply)).toEqual([400, expect.stringContaining(clash)])
    const mount = { mount: 'userpass', mount_path: 'auth/first/' }
    expect(reply.body?.['data']).toEqual([
      { alias: 'ann', entity: 'ann', entity_id: ann, ...mount },
      { alias: 'bob', entity: 'bob', entity_id: bob, ...mount },
    ])
  })

  // Vault 1.19.0 keeps `annFirst` in both cases, although the request names the alias to keep.
  test.each(['annFirst', 'bobFirst'] as const)('is merged with its groups, and keeps the alias %s', (kept) => {
    const store = createStore()
    const { node, read, ann, bob, annSecond, team, staff } = store
    succeed(node, MERGE, { to_entity_id: bob, from_entity_ids: [ann], conflicting_alias_ids_to_keep: [store[kept]] })
    const merged = read(`entity/id/${bob}`)
    expect(merged).toMatchObject({ merged_entity_ids: [ann], direct_group_ids: [team], inherited_group_ids: [staff] })
    expect(new Set((merged['aliases'] as JsonObject[]).map(({ id }) => id))).toEqual(new Set([store[kept], annSecond]))
    expect(read(`entity-alias/id/${annSecond}`)).toMatchObject({ canonical_id: bob, merged_from_canonical_ids: [ann] })
    expect(send(node, `GET identity/entity/id/${ann}`).status).toBe(404)
  })
})

describe('a group', () => {
  test('is listed with its alias, and the numbers of its members and parents', () => {
    const { node, first, team, ops, opsAlias } = createStore()
    const info = succeed(node, 'LIST identity/group/id')['key_info'] as JsonObject
    expect(info[team]).toEqual({ name: 'team', num_member_entities: 1, num_parent_groups: 1 })
    expect(info[ops]).toMatchObject({ alias: { id: opsAlias, name: 'ops', mount_accessor: first } })
    expect(succeed(node, 'LIST identity/group/name')['keys']).toHaveLength(3)
  })

  test('keeps what an update leaves out, and counts its changes', () => {
    const { node, read, ann, team, staff } = createStore()
    const { modify_index: before } = read('group/name/team')
    expect(send(node, `identity/group/id/${team}`, { metadata: { m: '1' } }).status).toBe(204)
    const kept = { name: 'team', type: 'internal', policies: ['t'], member_entity_ids: [ann], member_group_ids: null }
    expect(read(`group/id/${team}`)).toMatchObject({ ...kept, parent_group_ids: [staff], metadata: { m: '1' } })
    // A group also changes when it leaves its parent.
    succeed(node, 'identity/group/name/staff', { member_group_ids: [] })
    const { parent_group_ids: parents, modify_index: after } = read('group/name/team')
    expect([parents ?? [], after]).toEqual([[], Number(before) + 2])
  })

  test('leaves its parents when it is deleted', () => {
    const { node, read, ann } = createStore()
    expect([1, 2].map(() => send(node, 'DELETE identity/group/name/team').status)).toEqual([204, 204])
    expect([read('group/name/staff')['member_group_ids'], read(`entity/id/${ann}`)['group_ids']]).toEqual([null, []])
  })

  test('is looked up by its id, its name and its alias', () => {
    const { lookUp, first, second, ops, opsAlias } = createStore()
    const byAlias = { alias_name: 'ops', alias_mount_accessor: first }
    const queries = [{ id: ops }, { name: 'ops' }, { alias_id: opsAlias }, byAlias]
    expect(queries.map((query) => lookUp('group', query))).toEqual([ops, ops, ops, ops])
    for (const query of [{ ...byAlias, alias_mount_accessor: second }, { alias_name: '' }, { alias_id: 'none' }])
      expect(lookUp('group', query)).toBeUndefined()
  })
})

describe('an alias of a group', () => {
  test('is read, listed, renamed and deleted', () => {
    const { node, read, first, ops, opsAlias } = createStore()
    const path = `${GROUP_ALIAS}/id/${opsAlias}`
    for (const name of ['ops', 'sre']) succeed(node, path, { name, mount_accessor: first })
    const info = { name: 'sre', canonical_id: ops, mount_path: 'auth/first/' }
    expect(succeed(node, `GET ${path}`)).toMatchObject({ ...info, id: opsAlias, namespace_id: 'root' })
    expect(succeed(node, `LIST ${GROUP_ALIAS}/id`)).toMatchObject({ keys: [opsAlias], key_info: { [opsAlias]: info } })
    expect([1, 2].map(() => send(node, `DELETE ${path}`).status)).toEqual([204, 204])
    expect(read('group/name/ops')['alias']).toEqual({})
  })

  test('moves to another group', () => {
    const { node, create, read, first, opsAlias } = createStore()
    const sre = create('identity/group', { name: 'sre', type: 'external' })
    succeed(node, `${GROUP_ALIAS}/id/${opsAlias}`, { name: 'ops', mount_accessor: first, canonical_id: sre })
    expect(read('group/name/ops')['alias']).toEqual({})
    expect(read('group/name/sre')['alias']).toMatchObject({ id: opsAlias, canonical_id: sre })
  })

  test('gets a new external group if it names none', () => {
    const { node, read, second } = createStore()
    const group = fetchText(node, 'canonical_id', GROUP_ALIAS, { name: 'ops', mount_accessor: second })
    expect(read(`group/id/${group}`)).toMatchObject({ type: 'external', alias: { name: 'ops' } })
  })
})
