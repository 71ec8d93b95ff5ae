import {
  DEFAULT_SERVER_CONFIG,
  milliseconds,
  seconds,
  type JsonObject,
  type Method,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { NodeGroup, givenUser, login, post, tokenIn, withConfig } from '../node-group.ts'
import { oneNode } from '../one-node.ts'
import { TwoClusters, type Ask } from '../replication/two-clusters.ts'

const LIMITED = { ...DEFAULT_SERVER_CONFIG, max_writes_per_second: 2 }

describe('write overload protection', () => {
  test('rejects writes beyond the rate, and accepts them again later', () => {
    const node = oneNode(LIMITED)
    const write = (): number => node.ask('PUT', 'secret/data/a', { data: {} }).status
    expect([write(), write(), write()]).toEqual([200, 200, 503])
    expect(node.ask('PUT', 'secret/data/a', { data: {} }).body).toEqual({
      errors: ['1 error occurred:\n\t* overloaded, try again later\n\n'],
    })
    expect(node.ask('GET', 'secret/data/a').status).toBe(200)
    node.pass(seconds(1))
    expect([write(), write(), write()]).toEqual([200, 200, 503])
  })

  test('rejects tokens and logins, also those that a standby has checked', () => {
    const group = new NodeGroup({ given: givenUser(), config: withConfig({}, {}, { max_writes_per_second: 1 }) })
    expect(group.send(0, login()).reply.status).toBe(200)
    const { reply } = group.send(1, login())
    expect(reply).toMatchObject({
      status: 503,
      body: {
        errors: [
          'failed to create token: failed to persist accessor index entry: overloaded, try again later: internal error',
        ],
      },
    })
  })

  test('is off by default', () => {
    const node = oneNode()
    for (let n = 0; n < 100; n += 1) expect(node.ask('PUT', 'secret/data/a', { data: {} }).status).toBe(200)
  })
})

const giveAppRole = (name: string, role: JsonObject): readonly VaultRequest[] => [
  post(`auth/approle/role/${name}`, { role_id: name, ...role }),
  post(`auth/approle/role/${name}/custom-secret-id`, { secret_id: 'secret' }),
]

const GIVEN = [
  ...givenUser(),
  post('auth/userpass/users/bob', { password: 'pw', token_type: 'batch' }),
  post('auth/userpass/users/dora', { password: 'pw' }),
  post('auth/token/roles/app', { allowed_entity_aliases: '*' }),
  post('sys/auth/approle', { type: 'approle' }),
  ...giveAppRole('once', { secret_id_num_uses: 1 }),
  ...giveAppRole('batch', { secret_id_num_uses: 2, token_type: 'batch' }),
  post('sys/mounts/transit', { type: 'transit' }),
  post('transit/keys/old', {}),
  post('sys/mounts/database', { type: 'database' }),
  post('database/config/db', { plugin_name: 'postgresql-database-plugin', connection_url: 'db', allowed_roles: '*' }),
  post('database/roles/app', { db_name: 'db' }),
  post('secret/data/a', { data: {} }),
]

/** Writes what a request needs beforehand, and returns that request. */
type Prepare = (group: NodeGroup) => VaultRequest

const ask =
  (method: Method, path: string, json?: JsonObject): Prepare =>
  (group) =>
    group.request(method, path, { json })
const create = (json: JsonObject = {}, path = 'create'): Prepare =>
  ask('POST', `auth/token/${path}`, { policies: ['default'], ttl: '1h', ...json })
const logInAs = (role: string): Prepare => ask('POST', 'auth/approle/login', { role_id: role, secret_id: 'secret' })
const wrap =
  (prepare: Prepare): Prepare =>
  (group) => ({ ...prepare(group), wrapTtl: '1h' })
const useToken =
  (json: JsonObject, prepare: Prepare): Prepare =>
  (group) => ({ ...prepare(group), token: tokenIn(group.send(0, create(json)(group))) })
const repeat =
  (prepare: Prepare): Prepare =>
  (group) => {
    group.send(0, prepare(group))
    return prepare(group)
  }

const READ = ask('GET', 'secret/data/a')
const BATCH_LOGIN = ask('POST', 'auth/userpass/login/bob', { password: 'pw' })
const BATCH_WITH_ALIAS = create({ type: 'batch', entity_alias: 'carl' }, 'create/app')
const CREDENTIALS = ask('GET', 'database/creds/app')
const createWrapped = (group: NodeGroup): string => group.send(0, wrap(READ)(group)).reply.body.wrap_info.token
const changeLease =
  (verb: string): Prepare =>
  (group) =>
    ask('POST', `sys/leases/${verb}`, { lease_id: group.send(0, CREDENTIALS(group)).reply.body.lease_id })(group)

const WRITES: Readonly<Record<string, Prepare>> = {
  'a secret': ask('POST', 'secret/data/a', { data: {} }),
  'a deletion': ask('DELETE', 'secret/metadata/a'),
  'a cubbyhole': ask('POST', 'cubbyhole/a', { a: 1 }),
  'a policy': ask('POST', 'sys/policies/acl/a', { policy: '# empty' }),
  'a mount': ask('POST', 'sys/mounts/kv', { type: 'kv' }),
  'a namespace': ask('POST', 'sys/namespaces/team'),
  'an entity': ask('POST', 'identity/entity', { name: 'a' }),
  'a service token': create(),
  'an orphan token': create({}, 'create-orphan'),
  'a token of a role': create({}, 'create/app'),
  'a batch token with a new entity': BATCH_WITH_ALIAS,
  'the renewal of a token': useToken({}, ask('POST', 'auth/token/renew-self')),
  'the revocation of a token': useToken({}, ask('POST', 'auth/token/revoke-self')),
  'a read with a use limit': useToken({ num_uses: 1 }, ask('GET', 'auth/token/lookup-self')),
  'a write with a use limit': useToken({ num_uses: 1 }, ask('POST', 'cubbyhole/a', { a: 1 })),
  'a login': () => login(),
  'a first batch login': BATCH_LOGIN,
  'a secret ID': ask('POST', 'auth/approle/role/once/secret-id'),
  'a login with a use limit': logInAs('once'),
  'a batch login with a use limit': repeat(logInAs('batch')),
  'a lease': CREDENTIALS,
  'the renewal of a lease': changeLease('renew'),
  'the revocation of a lease': changeLease('revoke'),
  'an encryption with a new key': ask('POST', 'transit/encrypt/new', { plaintext: 'YQ==' }),
  'a wrapped read': wrap(READ),
  'a wrapped token': wrap(create()),
  'a wrapped login': wrap(() => login()),
  'a wrapped lease': wrap(CREDENTIALS),
  unwrapping: (group) => group.request('POST', 'sys/wrapping/unwrap', { token: createWrapped(group) }),
  rewrapping: (group) => group.request('POST', 'sys/wrapping/rewrap', { json: { token: createWrapped(group) } }),
}

const READS: Readonly<Record<string, Prepare>> = {
  'a read': READ,
  'a batch token': create({ type: 'batch' }),
  'a batch token with a known entity': repeat(BATCH_WITH_ALIAS),
  'a second batch login': repeat(BATCH_LOGIN),
  'an encryption': ask('POST', 'transit/encrypt/old', { plaintext: 'YQ==' }),
}

describe.each([
  ['on the active node', 0],
  ['through a standby', 1],
])('%s', (_, node) => {
  /** Starts a cluster whose budget has room for one write. */
  function start(prepare: Prepare) {
    const group = new NodeGroup({ given: GIVEN, config: withConfig({}, {}, { max_writes_per_second: 1 }) })
    const request = prepare(group)
    group.live(seconds(1))
    return {
      group,
      writeOther: (): number => group.ask(0, 'POST', 'cubbyhole/other', { json: { a: 1 } }).reply.status,
      send() {
        const before = group.active.raft.log.lastIndex
        const id = group.begin(node, request)
        group.catchUp()
        return { status: group.responseTo(id)?.reply.status, hasWritten: group.active.raft.log.lastIndex > before }
      },
    }
  }

  test.each(Object.entries(WRITES))('%s gets a 503 without any effect, or counts as one write', (_kind, prepare) => {
    const { group, send, writeOther } = start(prepare)
    group.happen(0, { kind: 'condition', condition: 'overloaded' })
    expect(send()).toEqual({ status: 503, hasWritten: false })
    group.happen(0, { kind: 'condition', condition: 'normal' })
    expect(writeOther()).toBe(204)
    expect(send()).toEqual({ status: 503, hasWritten: false })
    group.live(seconds(1))
    expect(send()).toEqual({ status: expect.toBeOneOf([200, 204]), hasWritten: true })
    expect(writeOther()).toBe(503)
  })

  test.each(Object.entries(READS))('%s is neither counted nor rejected', (_kind, prepare) => {
    const { group, send, writeOther } = start(prepare)
    expect(send()).toEqual({ status: 200, hasWritten: false })
    expect(writeOther()).toBe(204)
    group.happen(0, { kind: 'condition', condition: 'overloaded' })
    expect(send()).toEqual({ status: 200, hasWritten: false })
  })
})

describe.each(['west/n0', 'west/n1'])('a first login on %s of a secondary', (node) => {
  const start = (): TwoClusters => new TwoClusters(GIVEN, withConfig({}, {}, { max_writes_per_second: 1 }))
  const ACTIVE_NODES = ['east/n0', 'west/n0']
  const LOGINS: readonly (readonly [string, string, Ask])[] = [
    ['a use limit', 'approle/login', { body: { role_id: 'once', secret_id: 'secret' } }],
    ['a use limit and a batch token', 'approle/login', { body: { role_id: 'batch', secret_id: 'secret' } }],
    ['a service token', 'userpass/login/dora', { body: { password: 'pw' } }],
    ['a batch token', 'userpass/login/bob', { body: { password: 'pw' } }],
    ['a wrapped batch token', 'userpass/login/bob', { body: { password: 'pw' }, wrapTtl: '1h' }],
  ]

  function logIn(clusters: TwoClusters, path: string, options: Ask): number | undefined {
    const id = clusters.send(node, 'POST', `auth/${path}`, options)
    clusters.wait(milliseconds(500))
    return clusters.reply(id)?.reply.status
  }

  test.each(LOGINS)('with %s counts as one write in each cluster', (_, path, options) => {
    const clusters = start()
    const writeOther = (id: string): number => clusters.ask(id, 'POST', 'cubbyhole/a', { body: { a: 1 } }).reply.status
    expect(logIn(clusters, path, options)).toBe(200)
    expect(ACTIVE_NODES.map(writeOther)).toEqual([503, 503])
  })

  describe.each(ACTIVE_NODES)('while %s is overloaded', (overloaded) => {
    test.each(LOGINS)('with %s gets a 503 without any effect', (_, path, options) => {
      const clusters = start()
      const listIndexes = (): number[] => ACTIVE_NODES.map((id) => clusters.node(id).raft.log.lastIndex)
      const before = listIndexes()
      clusters.happen(overloaded, { kind: 'condition', condition: 'overloaded' })
      expect(logIn(clusters, path, options)).toBe(503)
      expect(listIndexes()).toEqual(before)
    })
  })
})
