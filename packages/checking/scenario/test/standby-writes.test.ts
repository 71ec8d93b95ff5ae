/**
 * Checks where a write is handled that reaches a standby which is held behind (docs/vault/requests.md#where-handled,
 * docs/vault/requests.md#tried-first, docs/vault/requests.md#rpc).
 */

import { describe, expect, test } from 'vitest'
import { failures, simulateText } from './simulate-text.ts'

const DATABASE = { plugin_name: 'postgresql-database-plugin', allowed_roles: '*', connection_url: 'x' }
const READER = 'path "secret/*" { capabilities = ["read"] }'
const given = {
  secrets: { 'secret/data/app': { color: 'blue' } },
  users: { ann: { password: 'pw' } },
  requests: [
    { put: 'sys/auth/approle', body: { type: 'approle' } },
    { put: 'sys/mounts/database', body: { type: 'database' } },
    { put: 'database/config/db', body: DATABASE },
    { put: 'database/roles/app', body: { db_name: 'db', creation_statements: 'x' } },
    { put: 'auth/token/roles/ci', body: { allowed_policies: ['old'], token_explicit_max_ttl: '1h' } },
    { put: 'auth/token/roles/named', body: { allowed_policies: ['old'], allowed_entity_aliases: ['*'] } },
  ],
}

const onActive = (step: object) => ({ node: 'n0', expect: { status: [200, 204] }, ...step })
const CATCH_UP = { wait_until: 'applied', node: 'n1' }
const HOLD = { hold: 'n0->n1' }

/** The standby does not wait for a forwarded write, which it could never apply. */
function check({ dialect = 'vault', ...server }: Record<string, unknown>, steps: readonly object[]) {
  const replication = dialect === 'vault' ? { replication: { best_effort_wal_wait_duration: '0s' } } : {}
  const file = { dialect, topology: { standbys: 1 }, given, server: { ...replication, ...server }, steps }
  const result = simulateText(JSON.stringify(file))
  expect(failures(result)).toEqual([])
  expect(result.invariants.flatMap(({ counterexample }) => counterexample?.explanation ?? [])).toEqual([])
}

const NEW_SECRET = { put: 'secret/data/new', body: { data: { v: 1 } } }
const NEW_TOKEN = { post: 'auth/token/create', body: { policies: ['default'] }, save: { accessor: 'auth.accessor' } }
const NEW_LEASE = { get: 'database/creds/app', save: { lease: 'lease_id' } }
const ACCESSOR = { accessor: '${accessor}' }
const LEASE = { lease_id: '${lease}' }
const LOOK_UP_LEASE = { put: 'sys/leases/lookup', body: LEASE }
const SUCCESS = [200, 202, 204]

describe('a standby tries a write first', () => {
  const REFUSED = [
    ['a correct cas', NEW_SECRET, { put: 'secret/data/new', body: { options: { cas: 1 }, data: {} } }, 400],
    ['a patch', NEW_SECRET, { patch: 'secret/data/new', body: { data: {} } }, 404],
    ['the renewal of a token', NEW_TOKEN, { post: 'auth/token/renew-accessor', body: ACCESSOR }, 400],
    ['the renewal of a lease', NEW_LEASE, { put: 'sys/leases/renew', body: LEASE }, 400],
    ['a secret ID', { put: 'auth/approle/role/new' }, { post: 'auth/approle/role/new/secret-id' }, 404],
  ] as const

  test.each(REFUSED)('and refuses %s for what it lacks', (_, create, write, status) => {
    check({}, [HOLD, onActive(create), { node: 'n1', ...write, expect: { status, served_by: 'n1' } }])
  })

  const LOST = [
    ['a secret', NEW_SECRET, { delete: 'secret/data/new' }, { get: 'secret/data/new' }],
    [
      'a token',
      NEW_TOKEN,
      { post: 'auth/token/revoke-accessor', body: ACCESSOR },
      { post: 'auth/token/lookup-accessor', body: ACCESSOR },
    ],
    ['a lease', NEW_LEASE, { put: 'sys/leases/revoke', body: LEASE }, LOOK_UP_LEASE],
    [
      'a lease, without waiting',
      NEW_LEASE,
      { put: 'sys/leases/revoke', body: { ...LEASE, sync: false } },
      LOOK_UP_LEASE,
    ],
    ['leases by their prefix', NEW_LEASE, { put: 'sys/leases/revoke-prefix/database/creds' }, LOOK_UP_LEASE],
    [
      'a mount',
      { put: 'sys/mounts/new', body: { type: 'kv' } },
      { delete: 'sys/mounts/new' },
      { get: 'sys/mounts/new' },
    ],
  ] as const
  const removeThrough = (by: string, remove: object, read: object, status: unknown) => [
    { node: 'n1', ...remove, expect: { status: SUCCESS, served_by: by } },
    { wait: '10ms' },
    { node: 'n0', ...read, expect: { status } },
  ]
  const GONE = [400, 403, 404]

  test.each(LOST)('and reports the removal of %s that it lacks, which stays', (_, create, remove, read) => {
    check({}, [HOLD, onActive(create), ...removeThrough('n1', remove, read, 200)])
  })

  test.each(LOST)('and forwards the removal of %s that it has', (_, create, remove, read) => {
    check({}, [onActive(create), CATCH_UP, HOLD, ...removeThrough('n0', remove, read, GONE)])
  })

  test.each(['revoke', 'revoke-orphan', 'revoke-accessor', 'renew', 'renew-accessor'])(
    'and returns 500 from %s if it has the token but not its lease',
    (name) => {
      const body = name.endsWith('accessor') ? ACCESSOR : { token: '${new}' }
      const expect = { status: 500, served_by: 'n1', error: 'no lease entry found' }
      check({ switches: { consistent_tokens: 'off' } }, [
        { ...HOLD, after: 3 },
        onActive({ ...NEW_TOKEN, save: { ...NEW_TOKEN.save, new: 'auth.client_token' } }),
        { wait: '100ms' },
        { node: 'n1', post: `auth/token/${name}`, body, expect },
      ])
    },
  )

  test('and forwards a policy, unless the policy is invalid', () => {
    const write = (policy: string, status: number, served_by: string) => ({
      node: 'n1',
      put: 'sys/policies/acl/new',
      body: { policy },
      expect: { status, served_by },
    })
    check({}, [HOLD, write('path {', 400, 'n1'), write(READER, 200, 'n0')])
  })

  test('and forwards the deletion of a policy, a user or a quota that it lacks, because the handler looks nothing up', () => {
    const paths = {
      'sys/policies/acl/new': { policy: READER },
      'auth/userpass/users/new': { password: 'pw' },
      'sys/quotas/rate-limit/new': { rate: 1000 },
    }
    const steps = Object.entries(paths).flatMap(([path, body]) => [
      onActive({ put: path, body }),
      ...removeThrough('n0', { delete: path }, { get: path }, 404),
    ])
    check({}, [HOLD, ...steps])
  })

  describe.each([{ standby_writes: 'forwarded' }, { edition: 'community' }, { storage: 'consul' }])(
    'but with %j',
    (switches) => {
      const LAG = 'storage' in switches ? [] : [HOLD]

      test.each(REFUSED)('%s succeeds', (_, create, write) => {
        const succeeds = { node: 'n1', ...write, expect: { status: SUCCESS, served_by: 'n0' } }
        check({ switches }, [...LAG, onActive(create), succeeds])
      })

      test.each(LOST)('the removal of %s takes effect', (_, create, remove, read) => {
        check({ switches }, [...LAG, onActive(create), ...removeThrough('n0', remove, read, GONE)])
      })
    },
  )
})

describe('a standby forwards an operation that the server marks, although its handler would store nothing', () => {
  const SERVERS = { 'Vault 1.18': {}, 'Vault 1.19.1': { version: '1.19.1+ent' }, OpenBao: { dialect: 'openbao' } }
  const ALL = Object.keys(SERVERS)
  const VAULT = ['Vault 1.18', 'Vault 1.19.1']
  const MISSING = { member_entity_ids: ['missing'] }

  test.each([
    [{ post: 'identity/group', body: MISSING }, ALL],
    [{ post: 'identity/entity/merge' }, ALL],
    [{ post: 'database/rotate-root/missing' }, ALL],
    [{ post: 'database/rotate-role/missing' }, ALL],
    [{ post: 'auth/approle/tidy/secret-id' }, ALL],
    [{ post: 'sys/rotate/config', body: { max_operations: 1 } }, ALL],
    [{ get: 'sys/ha-status' }, ALL],
    [{ get: 'sys/storage/raft/autopilot/state' }, ALL],
    [{ get: 'sys/generate-root/attempt' }, ALL],
    [{ get: 'sys/rekey/init' }, ALL],
    [{ post: 'identity/group/name/new', body: MISSING }, ['Vault 1.19.1']],
    [{ delete: 'identity/group/id/missing' }, ['Vault 1.19.1']],
    [{ post: 'identity/group-alias' }, ['Vault 1.19.1']],
    [{ post: 'database/config/new' }, ['Vault 1.19.1']],
    [{ put: 'sys/leases/renew', body: { lease_id: 'missing' } }, ['OpenBao']],
    [{ put: 'sys/leases/revoke', body: { lease_id: 'missing' } }, ['OpenBao']],
    [{ put: 'sys/leases/revoke-prefix/missing' }, ['OpenBao']],
    [{ put: 'sys/leases/tidy' }, ALL],
    [{ put: 'auth/token/tidy' }, VAULT],
    [{ post: 'sys/remount', body: { from: 'missing', to: 'moved' } }, VAULT],
    [{ get: 'sys/internal/counters/tokens' }, VAULT],
    [{ get: 'sys/storage/raft/autopilot/configuration' }, ['OpenBao']],
    [{ post: 'identity/entity/id/missing' }, []],
  ])('%j in %j', (request, forwarding) => {
    for (const [name, server] of Object.entries(SERVERS)) {
      const served_by = forwarding.includes(name) ? 'n0' : 'n1'
      check(server, [HOLD, { node: 'n1', ...request, expect: { status: [...SUCCESS, 400, 500], served_by } }])
    }
  })
})

describe('the active node stores what a standby has built', () => {
  const byRpc = (body: object) => ({ status: 200, served_by: 'n1', forwarded: 'rpc', body })
  const refused = (status: number, error: string) => ({ status, forwarded: 'rpc', error })

  test("with the policies and the TTL of the standby's role", () => {
    check({}, [
      HOLD,
      onActive({ put: 'auth/token/roles/ci', body: { allowed_policies: ['new'], token_explicit_max_ttl: '1m' } }),
      {
        node: 'n1',
        post: 'auth/token/create/ci',
        save: { built: 'auth.client_token' },
        expect: byRpc({ 'auth.policies': ['default', 'old'], 'auth.lease_duration': 3600 }),
      },
      {
        node: 'n0',
        get: 'auth/token/lookup-self',
        token: 'built',
        expect: { status: 200, body: { 'data.policies': ['default', 'old'], 'data.creation_ttl': 3600 } },
      },
    ])
  })

  test('even if the role has been deleted', () => {
    const create = { node: 'n1', post: 'auth/token/create/ci', expect: byRpc({}) }
    check({}, [HOLD, onActive({ delete: 'auth/token/roles/ci' }), create])
  })

  test.each([
    ['auth/token', { post: 'auth/token/create', body: { policies: ['default'] } }, 'auth.lease_duration'],
    [
      'auth/userpass',
      { post: 'auth/userpass/login/ann', token: 'none', body: { password: 'pw' } },
      'auth.lease_duration',
    ],
    ['database', { get: 'database/creds/app' }, 'lease_duration'],
  ])("with the TTL of the standby's mount %s", (mount, request, field) => {
    const tune = (ttl: string) => onActive({ put: `sys/mounts/${mount}/tune`, body: { default_lease_ttl: ttl } })
    check({}, [
      tune('1h'),
      CATCH_UP,
      HOLD,
      tune('1m'),
      { node: 'n1', ...request, expect: byRpc({ [field]: 3600 }) },
      { node: 'n0', ...request, expect: { status: 200, body: { [field]: 60 } } },
    ])
  })

  test('unless the parent has been revoked', () => {
    check({}, [
      onActive({ post: 'auth/token/create', save: { parent: 'auth.client_token' } }),
      CATCH_UP,
      HOLD,
      onActive({ post: 'auth/token/revoke-self', token: 'parent' }),
      { node: 'n1', post: 'auth/token/create', token: 'parent', expect: refused(400, 'no parent found') },
    ])
  })

  test('unless its ID has been taken', () => {
    const create = { post: 'auth/token/create', body: { id: 'chosen', policies: ['default'] } }
    check({}, [HOLD, onActive(create), { node: 'n1', ...create, expect: refused(400, 'duplicate ID') }])
  })

  test('and creates its entity, unless that entity is disabled', () => {
    const create = { node: 'n1', post: 'auth/token/create/named', body: { entity_alias: 'robin' } }
    check({}, [
      HOLD,
      { ...create, save: { entity: 'auth.entity_id' }, expect: byRpc({}) },
      onActive({ post: 'identity/entity/id/${entity}', body: { disabled: true } }),
      { ...create, expect: refused(403, 'entity from given entity alias is disabled') },
    ])
  })
})
