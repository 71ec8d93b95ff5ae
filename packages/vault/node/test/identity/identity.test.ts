import type { JsonObject, VaultReply } from '@fourtwelve/protocol'
import { beforeEach, describe, expect, it } from 'vitest'
import { oneNode, type OneNode } from '../one-node.ts'

let node: OneNode
let accessor: string
beforeEach(() => {
  node = oneNode()
  node.ask('POST', 'sys/auth/userpass', { type: 'userpass' })
  node.ask('POST', 'auth/userpass/users/ann', { password: 'pw' })
  accessor = dataOf(node.ask('GET', 'sys/auth/userpass'))['accessor'] as string
  node.ask('PUT', 'sys/policies/acl/read-all', { policy: 'path "secret/*" { capabilities = ["read"] }' })
})

const dataOf = ({ body }: VaultReply): JsonObject => body?.['data'] as JsonObject
const refusal = (error: string): object => ({ status: 400, body: { errors: [error] } })
const create = (path: string, body: JsonObject = {}): string => {
  const { id } = dataOf(node.ask('POST', path, body))
  if (typeof id !== 'string') throw new Error(`${path} created nothing`)
  return id
}

interface Login {
  readonly client_token: string
  readonly entity_id: string
}
const logIn = (): Login =>
  node.ask('POST', 'auth/userpass/login/ann', { password: 'pw' }, null).body?.['auth'] as unknown as Login

describe('entities', () => {
  it('are created by the first login, with an alias', () => {
    const { entity_id: id } = logIn()
    expect(dataOf(node.ask('GET', `identity/entity/id/${id}`))).toMatchObject({
      id,
      name: expect.stringMatching(/^entity_[0-9a-f]{8}$/),
      aliases: [
        {
          canonical_id: id,
          name: 'ann',
          mount_accessor: accessor,
          mount_path: 'auth/userpass/',
          mount_type: 'userpass',
        },
      ],
      disabled: false,
      group_ids: [],
      merged_entity_ids: null,
      namespace_id: 'root',
      policies: [],
    })
    expect(dataOf(node.ask('LIST', 'identity/entity/id'))).toMatchObject({ keys: [id], key_info: { [id]: {} } })
  })

  it('are written by id or name, and found by both and by their aliases', () => {
    const id = create('identity/entity', { name: 'Ann', metadata: { team: 'core' }, policies: 'b,a' })
    expect(node.ask('POST', 'identity/entity/name/ann', { policies: ['a'] }).status).toBe(204)
    const aliasId = create('identity/entity-alias', { name: 'ann', mount_accessor: accessor, canonical_id: id })
    expect(logIn().entity_id).toBe(id)
    for (const query of [
      { id },
      { name: 'ann' },
      { alias_id: aliasId },
      { alias_name: 'ann', alias_mount_accessor: accessor },
    ]) {
      expect(dataOf(node.ask('POST', 'identity/lookup/entity', query))).toMatchObject({ id, policies: ['a'] })
    }
    expect(node.ask('POST', 'identity/lookup/entity', { id: 'other' }).status).toBe(204)
    expect(node.ask('POST', 'identity/lookup/entity')).toMatchObject(refusal('query parameter not supplied'))
    expect(node.ask('POST', 'identity/group', { name: '' })).toMatchObject(refusal('empty group name'))
    expect(node.ask('POST', 'identity/entity', { policies: ['root'] })).toMatchObject(
      refusal('policies cannot contain root'),
    )
  })

  it('give their policies to their tokens at once, without a new login', () => {
    const { client_token: token, entity_id: id } = logIn()
    expect(node.ask('GET', 'secret/data/app', undefined, token).status).toBe(403)
    node.ask('POST', `identity/entity/id/${id}`, { policies: ['read-all'] })
    expect(node.ask('GET', 'secret/data/app', undefined, token).status).toBe(404)
    expect(dataOf(node.ask('GET', 'auth/token/lookup-self', undefined, token))).toMatchObject({
      policies: ['default'],
      identity_policies: ['read-all'],
    })
    expect(logIn()).toMatchObject({
      policies: ['default', 'read-all'],
      token_policies: ['default'],
      identity_policies: ['read-all'],
    })
  })

  it('that are disabled make their tokens useless', () => {
    const { client_token: token, entity_id: id } = logIn()
    node.ask('POST', `identity/entity/id/${id}`, { disabled: true })
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, token).status).toBe(403)
    expect(node.ask('POST', 'auth/userpass/login/ann', { password: 'pw' }, null).status).toBe(403)
    node.ask('POST', `identity/entity/id/${id}`, { disabled: false })
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, token).status).toBe(200)
  })

  it('that are deleted make their tokens useless, too', () => {
    const { client_token: token, entity_id: id } = logIn()
    node.ask('DELETE', `identity/entity/id/${id}`)
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, token)).toMatchObject({
      status: 403,
      body: { errors: ['permission denied'] },
    })
  })

  it('are merged with their aliases and groups', () => {
    const { entity_id: from } = logIn()
    const to = create('identity/entity', { name: 'to' })
    const group = create('identity/group', { member_entity_ids: [from] })
    expect(node.ask('POST', 'identity/entity/merge', { from_entity_ids: [from], to_entity_id: to }).status).toBe(204)
    expect(logIn().entity_id).toBe(to)
    expect(dataOf(node.ask('GET', `identity/entity/id/${to}`))).toMatchObject({
      merged_entity_ids: [from],
      group_ids: [group],
      aliases: [{ name: 'ann', merged_from_canonical_ids: [from] }],
    })
    expect(node.ask('GET', `identity/entity/id/${from}`).status).toBe(404)
  })

  it('are not merged when both have an alias on the same mount', () => {
    const { entity_id: to } = logIn()
    const from = create('identity/entity', { name: 'from' })
    create('identity/entity-alias', { name: 'bob', mount_accessor: accessor, canonical_id: from })
    const reply = node.ask('POST', 'identity/entity/merge', { from_entity_ids: [from], to_entity_id: to })
    expect(reply).toMatchObject({
      status: 400,
      body: {
        errors: [expect.stringMatching(/^2 errors occurred:.*clashes: \n\t\* mountAccessor: auth_userpass_/s)],
        data: [
          { alias: 'ann', entity_id: to, mount: 'userpass', mount_path: 'auth/userpass/' },
          { alias: 'bob', entity: 'from', entity_id: from },
        ],
      },
    })
  })

  it('keep their tokens when they are merged, also twice', () => {
    const { client_token: token, entity_id: first } = logIn()
    const second = create('identity/entity', { policies: ['read-all'] })
    const third = create('identity/entity')
    const read = (): number => node.ask('GET', 'secret/data/app', undefined, token).status
    node.ask('POST', 'identity/entity/merge', { from_entity_ids: [first], to_entity_id: second })
    expect(read()).toBe(404)
    node.ask('POST', 'identity/entity/merge', { from_entity_ids: [second], to_entity_id: third })
    expect(read()).toBe(403)
    create('identity/group', { member_entity_ids: [third], policies: ['read-all'] })
    expect(read()).toBe(404)
    node.ask('DELETE', `identity/entity/id/${third}`)
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, token).status).toBe(403)
  })

  it('are merged and deleted in one entry of the log, so that a failover leaves no half', () => {
    const { entity_id: from } = logIn()
    const to = create('identity/entity')
    create('identity/group', { member_entity_ids: [from] })
    const before = node.state.raft.log.lastIndex
    node.ask('POST', 'identity/entity/merge', { from_entity_ids: [from], to_entity_id: to })
    node.ask('DELETE', `identity/entity/id/${to}`)
    expect(node.state.raft.log.lastIndex - before).toBe(2)
  })

  it('are deleted with their aliases', () => {
    const { entity_id: id } = logIn()
    expect(node.ask('DELETE', `identity/entity/id/${id}`).status).toBe(204)
    expect(node.ask('LIST', 'identity/entity-alias/id').status).toBe(404)
    expect(logIn().entity_id).not.toBe(id)
  })
})

describe('aliases', () => {
  it('move to another entity', () => {
    const { entity_id: first } = logIn()
    const second = create('identity/entity')
    const [id = ''] = dataOf(node.ask('LIST', 'identity/entity-alias/id'))['keys'] as readonly string[]
    node.ask('POST', `identity/entity-alias/id/${id}`, { canonical_id: second })
    expect(node.ask('POST', `identity/entity-alias/id/${id}`, { name: 'Ann' }).status).toBe(200)
    expect(logIn().entity_id).toBe(second)
    expect(dataOf(node.ask('GET', `identity/entity/id/${first}`))['aliases']).toEqual([])
    expect(node.ask('DELETE', `identity/entity-alias/id/${id}`).status).toBe(204)
    expect([first, second]).not.toContain(logIn().entity_id)
  })

  it('need a mount that exists, and a name that is free', () => {
    expect(node.ask('POST', 'identity/entity-alias', { name: 'x', mount_accessor: 'none' })).toMatchObject(
      refusal('invalid mount accessor "none"'),
    )
    const { entity_id: id } = logIn()
    expect(
      node.ask('POST', 'identity/entity-alias', { name: 'bob', mount_accessor: accessor, canonical_id: id }),
    ).toMatchObject(refusal('Alias already exists for requested entity and mount accessor'))
  })
})

describe('groups', () => {
  it('give policies to the entities in them and in their groups', () => {
    const { client_token: token, entity_id: id } = logIn()
    const inner = create('identity/group', { name: 'inner', member_entity_ids: [id] })
    const outer = create('identity/group', { name: 'outer', policies: ['read-all'], member_group_ids: [inner] })
    expect(node.ask('GET', 'secret/data/app', undefined, token).status).toBe(404)
    expect(dataOf(node.ask('GET', `identity/entity/id/${id}`))).toMatchObject({
      direct_group_ids: [inner],
      inherited_group_ids: [outer],
    })
    expect(dataOf(node.ask('GET', 'identity/group/name/inner'))).toMatchObject({
      parent_group_ids: [outer],
      member_entity_ids: [id],
      type: 'internal',
      modify_index: 2,
    })
    expect(node.ask('POST', 'identity/group/name/inner', { member_group_ids: [outer] })).toMatchObject(
      refusal(`cyclic relationship detected for member group ID "${outer}"`),
    )
    node.ask('DELETE', `identity/group/id/${outer}`)
    expect(node.ask('GET', 'secret/data/app', undefined, token).status).toBe(403)
  })

  it('are not changed by the deletion of a group in them', () => {
    const inner = create('identity/group', { name: 'inner' })
    create('identity/group', { name: 'outer', member_group_ids: [inner] })
    const before = dataOf(node.ask('GET', 'identity/group/name/outer'))
    node.ask('DELETE', 'identity/group/name/inner')
    const after = dataOf(node.ask('GET', 'identity/group/name/outer'))
    expect(after).toEqual({ ...before, member_group_ids: null })
  })

  it('give no policies to tokens of other namespaces, except of those above theirs', () => {
    const { client_token: token, entity_id: id } = logIn()
    node.ask('POST', 'sys/namespaces/team')
    node.ask('PUT', 'team/sys/policies/acl/mounts', { policy: 'path "sys/mounts" { capabilities = ["read"] }' })
    create('team/identity/group', { member_entity_ids: [id], policies: ['mounts'] })
    expect(node.ask('GET', 'team/sys/mounts', undefined, token).status).toBe(200)

    node.ask('POST', 'team/sys/auth/userpass', { type: 'userpass' })
    node.ask('POST', 'team/auth/userpass/users/ann', { password: 'pw' })
    const { auth } = node.ask('POST', 'team/auth/userpass/login/ann', { password: 'pw' }, null).body as JsonObject
    const ofTeam = auth as unknown as Login
    create('identity/group', { member_entity_ids: [ofTeam.entity_id], policies: ['read-all'] })
    expect(node.ask('GET', 'secret/data/app', undefined, ofTeam.client_token).status).toBe(403)
  })

  it('that are external have an alias instead of members', () => {
    const id = create('identity/group', { name: 'ext', type: 'external' })
    expect(node.ask('POST', 'identity/group/name/ext', { member_entity_ids: ['x'] })).toMatchObject(
      refusal("member entities can't be set manually for external groups"),
    )
    const aliasId = create('identity/group-alias', { name: 'admins', mount_accessor: accessor, canonical_id: id })
    expect(dataOf(node.ask('POST', 'identity/lookup/group', { alias_id: aliasId }))).toMatchObject({
      id,
      alias: { name: 'admins', canonical_id: id },
    })
    expect(node.ask('DELETE', `identity/group-alias/id/${aliasId}`).status).toBe(204)
    expect(dataOf(node.ask('GET', `identity/group/id/${id}`))['alias']).toEqual({})
  })

  it('are named in the templates of policies', () => {
    const { client_token: token, entity_id: id } = logIn()
    const policy = 'path "secret/data/{{identity.groups.names.team.id}}" { capabilities = ["read"] }'
    node.ask('PUT', 'sys/policies/acl/default', { policy })
    const group = create('identity/group', { name: 'team', member_entity_ids: [id] })
    expect(node.ask('GET', `secret/data/${group}`, undefined, token).status).toBe(404)
    expect(node.ask('GET', 'secret/data/other', undefined, token).status).toBe(403)
  })
})

describe('a write of a group', () => {
  it('ignores an id in the body if the path has the name', () => {
    const team = create('identity/group', { name: 'team' })
    for (const [name, id] of Object.entries({ empty: '', unknown: 'none', other: team })) {
      const created = create(`identity/group/name/${name}`, { id })
      expect(dataOf(node.ask('GET', `identity/group/id/${created}`))).toMatchObject({ name })
    }
    expect(dataOf(node.ask('GET', `identity/group/id/${team}`))).toMatchObject({ name: 'team' })
  })

  it('checks the policies and the type before the new name', () => {
    const path = `identity/group/id/${create('identity/group', { name: 'team' })}`
    create('identity/group', { name: 'staff' })
    const rename = (more: JsonObject): VaultReply => node.ask('POST', path, { name: 'staff', ...more })
    expect(rename({ policies: ['root'] })).toMatchObject(refusal('policies cannot contain root'))
    expect(rename({ type: 'external' })).toMatchObject(refusal('group type cannot be changed'))
    expect(rename({})).toMatchObject(refusal('group name is already in use'))
  })
})

describe('empty metadata', () => {
  const createAlias = (more: JsonObject = {}): string =>
    create('identity/entity-alias', { name: 'ann', mount_accessor: accessor, ...more })
  const readEntity = (id: string): JsonObject => dataOf(node.ask('GET', `identity/entity/id/${id}`))

  it.each<[string, JsonObject, boolean, JsonObject | null]>([
    ['is null after a move', {}, true, null],
    ['is null after a move that sends it', { custom_metadata: {} }, true, null],
    ['is null after a rename', { name: 'bob' }, false, null],
    ['stays empty after a rename that sends it', { name: 'bob', custom_metadata: {} }, false, {}],
  ])('of an alias %s', (_, body, moves, expected) => {
    const path = `identity/entity-alias/id/${createAlias()}`
    node.ask('POST', path, { ...body, ...(moves && { canonical_id: create('identity/entity') }) })
    expect(dataOf(node.ask('GET', path))['custom_metadata']).toEqual(expected)
  })

  it('of an entity is null after the entity gets an alias', () => {
    const id = create('identity/entity', { metadata: {} })
    expect(readEntity(id)['metadata']).toEqual({})
    createAlias({ canonical_id: id })
    expect(readEntity(id)['metadata']).toBeNull()
  })

  it('is null after a merge', () => {
    const [to, from] = [create('identity/entity', { metadata: {} }), create('identity/entity')]
    createAlias({ canonical_id: from })
    node.ask('POST', 'identity/entity/merge', { to_entity_id: to, from_entity_ids: [from] })
    expect(readEntity(to)).toMatchObject({ metadata: null, aliases: [{ custom_metadata: null }] })
  })
})
