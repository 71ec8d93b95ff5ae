/**
 * Generates programs that make a change, and then send a request that depends on it. Each change of a subject is
 * combined with each use of that subject. The programs are written for `verdicts/driver/program.ts`.
 */

const ALL = '["create", "read", "update", "patch", "delete", "list", "sudo"]'
const allow = (capabilities: string) => ({ policy: `path "secret/*" { capabilities = ${capabilities} }` })
const DATABASE_ROLE = { db_name: 'pg', creation_statements: 'CREATE ROLE "{{name}}"' }

/** The requests that prepare the cluster, in addition to the data of the verdicts' driver. */
export const PREPARATION: readonly object[] = Object.entries({
  'sys/mounts/old': { type: 'kv' },
  'old/key': { color: 'blue' },
  'sys/mounts/transit': { type: 'transit' },
  'transit/keys/old': {},
  'sys/mounts/database': { type: 'database' },
  'database/config/pg': {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://db/app',
    allowed_roles: '*',
  },
  'database/roles/old': { ...DATABASE_ROLE, default_ttl: '1h' },
  'sys/policies/acl/old': allow('["read"]'),
  'sys/auth/approle': { type: 'approle' },
  'auth/approle/role/old': { role_id: 'old', token_policies: ['app'] },
  'auth/approle/role/old/custom-secret-id': { secret_id: 'old' },
  'auth/userpass/users/old': { password: 'old', token_policies: ['app'] },
  'auth/token/roles/old': { allowed_policies: ['app'] },
  'auth/token/create': { id: 'old-token', policies: ['old', 'new'] },
}).map(([put, body]) => ({ put, body }))

interface Subject {
  /** Each change assigns `x`, which the uses refer to. */
  readonly changes: Readonly<Record<string, string>>
  readonly uses: Readonly<Record<string, string>>
  /** The paths that the referee reads. A path that ends in a slash is listed. */
  readonly stored: readonly string[]
}

const post = (path: string, body: object | string = {}): string =>
  `await request('POST', \`${path}\`, ${typeof body === 'string' ? body : JSON.stringify(body)})`
const remove = (path: string): string => `await request('DELETE', '${path}')`
const call = (method: string, path: string, body?: string): string => `answer('${method}', \`${path}\`, ${body})`
const withToken = (token: string, use: string): string => `asHolderOf(${token}, () => ${use})`
const wrap = (request: string): string =>
  `client.headers = { 'x-vault-wrap-ttl': '1h' }; x = (${request}).wrap_info.token; client.headers = {}`
const RED = { data: { color: 'red' } }
const GREEN = "{ data: { color: 'green' } }"
const bothNames = (...paths: readonly string[]): readonly string[] =>
  paths.flatMap((path) => ['old', 'new'].map((name) => path.replace('*', name)))

const SUBJECTS: Readonly<Record<string, Subject>> = {
  secret: {
    changes: {
      create: `x = { name: 'new', version: 1 }; ${post('secret/data/new', RED)}`,
      update: `x = { name: 'app', version: 2 }; ${post('secret/data/app', RED)}`,
      delete: `x = { name: 'app', version: 1 }; ${remove('secret/data/app')}`,
      purge: `x = { name: 'app', version: 0 }; ${remove('secret/metadata/app')}`,
    },
    uses: {
      read: call('GET', 'secret/data/${x.name}'),
      list: call('GET', 'secret/metadata/?list=true'),
      write: call('POST', 'secret/data/${x.name}', GREEN),
      'check-and-set': call('POST', 'secret/data/${x.name}', `{ ...${GREEN}, options: { cas: x.version } }`),
      patch: call('PATCH', 'secret/data/${x.name}', GREEN),
      delete: call('DELETE', 'secret/data/${x.name}'),
      undelete: call('POST', 'secret/undelete/${x.name}', '{ versions: [x.version || 1] }'),
      destroy: call('POST', 'secret/destroy/${x.name}', '{ versions: [x.version || 1] }'),
      purge: call('DELETE', 'secret/metadata/${x.name}'),
    },
    stored: ['secret/data/app', 'secret/data/new', 'secret/metadata/app', 'secret/metadata/new'],
  },
  mount: {
    changes: {
      enable: `x = 'new'; ${post('sys/mounts/new', { type: 'kv' })}`,
      tune: `x = 'old'; ${post('sys/mounts/old/tune', { default_lease_ttl: '2h' })}`,
      disable: `x = 'old'; ${remove('sys/mounts/old')}`,
    },
    uses: {
      read: call('GET', '${x}/key'),
      write: call('POST', '${x}/key', "{ color: 'green' }"),
      'read its settings': call('GET', 'sys/mounts/${x}/tune'),
      tune: call('POST', 'sys/mounts/${x}/tune', "{ max_lease_ttl: '9h' }"),
      enable: call('POST', 'sys/mounts/${x}', "{ type: 'kv' }"),
      disable: call('DELETE', 'sys/mounts/${x}'),
    },
    stored: bothNames('sys/mounts/*/tune', '*/key'),
  },
  policy: {
    changes: {
      create: `x = 'new'; ${post('sys/policies/acl/new', allow(ALL))}`,
      widen: `x = 'old'; ${post('sys/policies/acl/old', allow(ALL))}`,
      delete: `x = 'old'; ${remove('sys/policies/acl/old')}`,
    },
    uses: {
      read: call('GET', 'sys/policies/acl/${x}'),
      delete: call('DELETE', 'sys/policies/acl/${x}'),
      'read under it': withToken("'old-token'", call('GET', 'secret/data/app')),
      'write under it': withToken("'old-token'", call('POST', 'secret/data/app', GREEN)),
      capabilities: call('POST', 'sys/capabilities', "{ token: 'old-token', path: 'secret/data/app' }"),
    },
    stored: [...bothNames('sys/policies/acl/*'), 'secret/data/app'],
  },
  AppRole: {
    changes: {
      create: `x = 'new'; ${post('auth/approle/role/new', { role_id: 'new' })}`,
      'change the policies of': `x = 'old'; ${post('auth/approle/role/old', { token_policies: ['old'] })}`,
      'change the TTL of': `x = 'old'; ${post('auth/approle/role/old', { token_ttl: '2h' })}`,
      delete: `x = 'old'; ${remove('auth/approle/role/old')}`,
    },
    uses: {
      'read its ID': call('GET', 'auth/approle/role/${x}/role-id'),
      'create a secret ID': call('POST', 'auth/approle/role/${x}/secret-id', '{}'),
      'log in': call('POST', 'auth/approle/login', "{ role_id: x, secret_id: 'old' }"),
      delete: call('DELETE', 'auth/approle/role/${x}'),
    },
    stored: bothNames('auth/approle/role/*', 'auth/approle/role/*/secret-id/'),
  },
  'database role': {
    changes: {
      create: `x = 'new'; ${post('database/roles/new', DATABASE_ROLE)}`,
      'change the TTL of': `x = 'old'; ${post('database/roles/old', { ...DATABASE_ROLE, default_ttl: '5h' })}`,
      delete: `x = 'old'; ${remove('database/roles/old')}`,
    },
    uses: { 'get credentials': call('GET', 'database/creds/${x}'), delete: call('DELETE', 'database/roles/${x}') },
    stored: bothNames('database/roles/*', 'sys/leases/lookup/database/creds/*/'),
  },
  'token role': {
    changes: {
      create: `x = 'new'; ${post('auth/token/roles/new', { allowed_policies: ['app'] })}`,
      change: `x = 'old'; ${post('auth/token/roles/old', { allowed_policies: ['old'] })}`,
    },
    uses: { 'create a token': call('POST', 'auth/token/create/${x}', '{}') },
    stored: [],
  },
  'secret ID': {
    changes: {
      create: `x = (${post('auth/approle/role/old/secret-id')}).data.secret_id`,
      destroy: `x = 'old'; ${post('auth/approle/role/old/secret-id/destroy', { secret_id: 'old' })}`,
    },
    uses: {
      'log in': call('POST', 'auth/approle/login', "{ role_id: 'old', secret_id: x }"),
      'look up': call('POST', 'auth/approle/role/old/secret-id/lookup', '{ secret_id: x }'),
      destroy: call('POST', 'auth/approle/role/old/secret-id/destroy', '{ secret_id: x }'),
    },
    stored: ['auth/approle/role/old/secret-id/'],
  },
  password: {
    changes: {
      create: `x = 'new'; ${post('auth/userpass/users/new', { password: 'new' })}`,
      change: `x = 'old'; ${post('auth/userpass/users/old/password', { password: 'new' })}`,
      delete: `x = 'old'; ${remove('auth/userpass/users/old')}`,
    },
    uses: {
      'log in with the new one': call('POST', 'auth/userpass/login/${x}', "{ password: 'new' }"),
      'log in with the old one': call('POST', 'auth/userpass/login/${x}', "{ password: 'old' }"),
      'set policies': call('POST', 'auth/userpass/users/${x}/policies', "{ token_policies: ['old'] }"),
    },
    stored: bothNames('auth/userpass/users/*'),
  },
  wrapping: {
    changes: {
      'wrap data in a': wrap(post('sys/wrapping/wrap', { color: 'red' })),
      'read a secret into a': wrap("await request('GET', 'secret/data/app')"),
    },
    uses: {
      unwrap: call('POST', 'sys/wrapping/unwrap', '{ token: x }'),
      'unwrap as its holder': withToken('x', call('POST', 'sys/wrapping/unwrap', '{}')),
      'look up': call('POST', 'sys/wrapping/lookup', '{ token: x }'),
      rewrap: call('POST', 'sys/wrapping/rewrap', '{ token: x }'),
    },
    stored: [],
  },
  token: {
    changes: {
      create: `x = (${post('auth/token/create', { policies: ['app'], ttl: '1h' })}).auth`,
      'create a batch': `x = (${post('auth/token/create', { policies: ['app'], type: 'batch' })}).auth`,
      revoke: `x = { client_token: 'old-token' }; ${post('auth/token/revoke', { token: 'old-token' })}`,
    },
    uses: {
      'read with it': withToken('x.client_token', call('GET', 'secret/data/app')),
      'look up': call('POST', 'auth/token/lookup', '{ token: x.client_token }'),
      renew: call('POST', 'auth/token/renew', '{ token: x.client_token }'),
      revoke: call('POST', 'auth/token/revoke', '{ token: x.client_token }'),
      'revoke by accessor': call('POST', 'auth/token/revoke-accessor', '{ accessor: x.accessor }'),
    },
    stored: [],
  },
  'transit key': {
    changes: {
      create: `x = 'new'; ${post('transit/keys/new')}`,
      rotate: `x = 'old'; ${post('transit/keys/old/rotate')}`,
      'allow the deletion of': `x = 'old'; ${post('transit/keys/old/config', { deletion_allowed: true })}`,
    },
    uses: {
      encrypt: call('POST', 'transit/encrypt/${x}', "{ plaintext: 'YQ==' }"),
      rotate: call('POST', 'transit/keys/${x}/rotate', '{}'),
      delete: call('DELETE', 'transit/keys/${x}'),
    },
    stored: bothNames('transit/keys/*'),
  },
}

/** What a program does before its change, and between the change and its use. */
const SURROUNDINGS: Readonly<Record<string, readonly [before: string, between: string]>> = {
  'with an old token': ['', ''],
  'after a login': ['await logIn()', ''],
  'around a token for another program': ['', post('auth/token/create', { policies: ['default'] })],
}

/** Matches the fields whose values are random or depend on the time. */
export const VARYING = /(?:^|_)(?:time|renewal|id|accessor|ttl)$|^(?:keys|username|password|ciphertext)$/

export interface Pair {
  readonly name: string
  readonly stored: readonly string[]
  /**
   * Returns the program, which retries a 412 and a 429. It fails unless the use gets the status `expected`, and stores
   * the data that it has read. If `disk.beginLag` exists, the program calls it before the change.
   */
  write(options: { readonly sendsIndex: boolean; readonly expected: number | null }): string
}

const HELPERS = `
client.retries = 6; client.waitMs = 100
async function answer(...words) {
  for (let retry = 0; ; retry++) {
    const reply = await send(...words)
    if (retry === client.retries || ![412, 429].includes(reply.status)) return reply
    await sleep(client.waitMs * 2 ** retry)
  }
}
async function asHolderOf(token, work) {
  const own = client.token
  client.token = token
  return work().finally(() => (client.token = own))
}
let x`

export const PAIRS: readonly Pair[] = Object.entries(SUBJECTS).flatMap(([subject, { changes, uses, stored }]) =>
  Object.entries(changes).flatMap(([changeName, change]) =>
    Object.entries(uses).flatMap(([useName, use]) =>
      Object.entries(SURROUNDINGS).map(([where, [before, between]]): Pair => ({
        name: `${changeName} ${subject}, then ${useName}, ${where}`,
        stored: [...stored, 'secret/data/result'],
        write: ({ sendsIndex, expected }) => `${HELPERS}
client.sendsIndex = ${sendsIndex}
${before}
await disk.beginLag?.()
${change}
${between}
const { body, ...reply } = await ${use}
// A standby's warning turns a 204 into a 200.
const status = reply.ok ? 200 : reply.status
disk.status = status
if (status !== (${expected} ?? status)) exit(1)
const isVarying = (name, value) => ${VARYING}.test(name) && !Array.isArray(value) && name !== 'default_lease_ttl'
if (status === 200 && ${!/^answer\('(?:PATCH|DELETE)|secret\/data.*color/.test(use)} && body?.data)
  await put('result', { text: JSON.stringify(body.data, (name, value) => (isVarying(name, value) ? undefined : value)) })`,
      })),
    ),
  ),
)
