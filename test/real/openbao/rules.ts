/** OpenBao's rules for standbys, as 2.7 follows them. Each is run on the real server, and on both runtimes. */

import { expect } from 'vitest'
import { APP_POLICY, type Reply, type Request, type Rule, type Stage, type Variant } from './twin.ts'

type More = Omit<Request, 'method' | 'path'>
type Expected = Rule['expected']

const rule = (name: string, expected: Expected, perform: Rule['perform'], variant: Variant = 'default'): Rule => ({
  name,
  variant,
  perform,
  expected,
})

const STALE: Expected = { status: 200, by: 'standby', value: 'old', hasIndex: true }
const FORWARDED: Expected = { status: 200, by: 'active', value: 'new', hasIndex: true }
const BEHIND: Expected = { status: 429, by: 'standby', errors: [], retryAfter: '1', hasIndex: false }
const BY_ACTIVE: Expected = { status: 200, by: 'active', hasIndex: true }
const BY_STANDBY: Expected = { status: 200, by: 'standby', hasIndex: true }
const refused = (status: number, error: string, by: Reply['by'] = 'standby'): Expected => ({
  status,
  by,
  errors: [error],
  hasIndex: false,
})
const listed = (error: string): string => `1 error occurred:\n\t* ${error}\n\n`

const AWAIT = 'await-state'
const FORWARD = 'forward-active-node'
const UNKNOWN_VALUE = refused(400, 'unknown value for "X-Vault-Inconsistent" header')
const UNDECODABLE = refused(400, 'failed to decode "X-Vault-Index"')

const encode = (text: string): string => Buffer.from(text).toString('base64')
const edit = (index: string, fields: object): string =>
  encode(JSON.stringify({ ...JSON.parse(Buffer.from(index, 'base64').toString()), ...fields }))
const FUTURE = { value: '999999' }
const FOREIGN = { cluster: '00000000-0000-0000-0000-000000000000' }

/** Reads the secret on a standby that lacks its last write. `more` gets the index of that write. */
const read =
  (more: (index: string) => More): Rule['perform'] =>
  async (stage) =>
    stage.standby(`GET ${stage.secret}`, more(await stage.fallBehind()))
const readAhead = (...inconsistent: readonly string[]): Rule['perform'] =>
  read((index) => ({ index: [index], inconsistent }))
/** Sends a request with an index that the standby lacks. */
const ahead =
  (line: string, more: More = {}): Rule['perform'] =>
  async (stage) =>
    stage.standby(line, { index: [await stage.fallBehind()], ...more })
/** Sends a request to a standby that has everything. */
const caughtUp =
  (line: string, more: More = {}): Rule['perform'] =>
  async (stage) => {
    await stage.twin.hold()
    return stage.standby(line, more)
  }

const HEADERS: readonly Rule[] = [
  rule(
    'no index',
    STALE,
    read(() => ({})),
  ),
  rule(
    'an empty index',
    STALE,
    read(() => ({ index: [''] })),
  ),
  rule(
    'an index that is reached',
    STALE,
    read((index) => ({ index: [edit(index, { value: '1' })] })),
  ),
  rule(
    'an index of another cluster',
    STALE,
    read((index) => ({ index: [edit(index, FOREIGN)] })),
  ),
  rule(
    'an index that is no number',
    STALE,
    read((index) => ({ index: [edit(index, { value: 'abc' })] })),
  ),
  rule(
    'an index that is no number, with await-state',
    BEHIND,
    read((index) => ({ index: [edit(index, { value: 'abc' })], inconsistent: [AWAIT] })),
  ),
  rule(
    'an index without a cluster',
    STALE,
    read(() => ({ index: [encode('{"value":"999999"}')] })),
  ),
  rule(
    'an index with spaces and more fields',
    BEHIND,
    read((index) => ({
      index: [
        encode(` ${JSON.stringify({ more: 1, ...JSON.parse(Buffer.from(index, 'base64').toString()) }, null, 1)}`),
      ],
    })),
  ),
  rule(
    'forward-active-node without an index',
    STALE,
    read(() => ({ inconsistent: [FORWARD] })),
  ),
  rule(
    'X-Vault-Forward',
    STALE,
    read(() => ({ forward: 'active-node' })),
  ),
  rule('an index that is ahead', BEHIND, readAhead()),
  rule(
    'an index that no server has issued',
    BEHIND,
    read((index) => ({ index: [edit(index, FUTURE)] })),
  ),
  rule('fail', BEHIND, readAhead('fail')),
  rule('forward-active-node', FORWARDED, readAhead(FORWARD)),
  rule('await-state', BEHIND, readAhead(AWAIT)),
  rule('await-state, then fail', BEHIND, readAhead(AWAIT, 'fail')),
  rule('await-state, then forward-active-node', FORWARDED, readAhead(AWAIT, FORWARD)),
  rule('values joined by a comma', UNKNOWN_VALUE, readAhead(`${AWAIT}, ${FORWARD}`)),
  rule('FAIL', UNKNOWN_VALUE, readAhead('FAIL')),
  rule('an empty X-Vault-Inconsistent', UNKNOWN_VALUE, readAhead('')),
  rule(
    'an unknown value without an index',
    UNKNOWN_VALUE,
    read(() => ({ inconsistent: ['retry'] })),
  ),
  rule(
    'fail with a second line',
    refused(400, 'X-Vault-Inconsistent=fail cannot be used with more than one value'),
    readAhead('fail', FORWARD),
  ),
  rule(
    'forward-active-node with a second line',
    refused(400, `X-Vault-Inconsistent=${FORWARD} cannot be used with more than one value`),
    readAhead(FORWARD, 'fail'),
  ),
  rule(
    'await-state twice',
    refused(400, `unknown second value for "X-Vault-Inconsistent": must either be "fail" or "${FORWARD}"`),
    readAhead(AWAIT, AWAIT),
  ),
  rule(
    'three lines',
    refused(400, 'expected at most two values for "X-Vault-Inconsistent"'),
    readAhead(AWAIT, 'fail', 'fail'),
  ),
  rule(
    'two indexes',
    refused(400, 'expected at most one value for "X-Vault-Index"'),
    read((index) => ({ index: [index, index] })),
  ),
  rule(
    'two indexes joined by a comma',
    UNDECODABLE,
    read((index) => ({ index: [`${index}, ${index}`] })),
  ),
  rule(
    'garbage as index',
    UNDECODABLE,
    read(() => ({ index: ['garbage!'] })),
  ),
  rule(
    'garbage in both headers',
    UNDECODABLE,
    read(() => ({ index: ['garbage!'], inconsistent: ['garbage'] })),
  ),
  rule(
    "Vault's index",
    UNDECODABLE,
    read(() => ({ index: [encode('v1:cluster:5:0:00ff')] })),
  ),
  rule(
    'a JSON number as index',
    UNDECODABLE,
    read((index) => ({ index: [edit(index, { value: 5 })] })),
  ),
  rule('a write with an index that is ahead', BEHIND, ahead('POST kv/data/other', { body: { data: {} } })),
  rule('no token and an index that is ahead', BEHIND, ahead('GET kv/data/shared', { token: null })),
  rule('sys/health with an index that is ahead', BEHIND, ahead('GET sys/health?standbyok=true')),
  rule('sys/leader with an index that is ahead', BEHIND, ahead('GET sys/leader')),
  rule(
    'sys/health with forward-active-node',
    { status: 200, by: 'active', hasIndex: false },
    ahead('GET sys/health', { inconsistent: [FORWARD] }),
  ),
  rule(
    'forward-active-node with X-Vault-No-Request-Forwarding',
    { status: 307, by: 'standby' },
    ahead('GET kv/data/shared', { inconsistent: [FORWARD], noForwarding: true }),
  ),
  rule('a future index on the active node', FORWARDED, async (stage) =>
    stage.active(`GET ${stage.secret}`, { index: [edit(await stage.fallBehind(), FUTURE)] }),
  ),
  rule('an unknown value on the active node', { ...UNKNOWN_VALUE, by: 'active' }, (stage) =>
    stage.active('GET kv/data/shared', { inconsistent: ['retry'] }),
  ),
]

const newToken =
  (fields: object, line: string, more: (token: string) => More = (token) => ({ token })): Rule['perform'] =>
  async (stage) => {
    await stage.twin.hold()
    return stage.standby(line, more(await stage.createToken(fields)))
  }
const inBody = (token: string): More => ({ body: { token } })
const SHARED = 'GET kv/data/shared'

async function createRole(stage: Stage, fields: object): Promise<() => Promise<object>> {
  const path = `auth/role/role/${stage.name}`
  await stage.arrange(`POST ${path}`, { token_policies: ['app'], role_id: stage.name, ...fields })
  return async () => ({
    role_id: stage.name,
    secret_id: (await stage.arrange(`POST ${path}/secret-id`)).body.data.secret_id,
  })
}
const createUser = (stage: Stage, fields: object = {}): Promise<Reply> =>
  stage.arrange(`POST auth/pass/users/${stage.name}`, { password: 'first', token_policies: ['app'], ...fields })
const logIn = (stage: Stage, password: string): Promise<Reply> =>
  stage.standby(`POST auth/pass/login/${stage.name}`, { token: null, body: { password } })
const WRONG_PASSWORD = 'invalid username or password'

const SECRETS: readonly Rule[] = [
  rule('a read after a deletion', STALE, async (stage) => {
    await stage.fallBehind()
    await stage.arrange(`DELETE kv/metadata/${stage.name}`)
    return stage.standby(`GET ${stage.secret}`)
  }),
  rule('a list after a write', { ...BY_STANDBY, keys: ['a'] }, async (stage) => {
    await stage.write('old', `${stage.secret}/a`)
    await stage.twin.hold()
    await stage.write('new', `${stage.secret}/b`)
    return stage.standby(`GET kv/metadata/${stage.name}?list=true`)
  }),
  rule('a read of a new key', { status: 404, by: 'standby', errors: [], hasIndex: false }, async (stage) => {
    await stage.twin.hold()
    await stage.write('new')
    return stage.standby(`GET ${stage.secret}`)
  }),
  rule('a read of a deleted version', { status: 404, by: 'standby', hasIndex: true }, async (stage) => {
    await stage.write('old')
    await stage.arrange(`DELETE ${stage.secret}`)
    return caughtUp(`GET ${stage.secret}`)(stage)
  }),
  rule('a write', BY_ACTIVE, caughtUp('POST kv/data/other', { body: { data: {} } })),
  rule(
    'a write without a body in its response',
    { status: 204, by: 'active', hasIndex: true },
    caughtUp('PUT sys/policies/acl/other', { body: { policy: APP_POLICY } }),
  ),
  rule('a read after a write through the standby', STALE, async (stage) => {
    await stage.fallBehind()
    await stage.standby(`POST ${stage.secret}`, { body: { data: { value: 'own' } } })
    return stage.standby(`GET ${stage.secret}`)
  }),
  rule(
    'a write with X-Vault-No-Request-Forwarding',
    { status: 307, by: 'standby' },
    caughtUp('POST kv/data/other', { body: { data: {} }, noForwarding: true }),
  ),
  rule(
    'a read with X-Vault-No-Request-Forwarding',
    STALE,
    read(() => ({ noForwarding: true })),
  ),
  rule(
    'a write with the correct cas',
    refused(400, 'check-and-set parameter did not match the current version'),
    async (stage) => {
      await stage.fallBehind()
      return stage.standby(`POST ${stage.secret}`, { body: { data: {}, options: { cas: 2 } } })
    },
  ),
  rule(
    'a write with the cas that the standby knows',
    refused(400, 'check-and-set parameter did not match the current version', 'active'),
    async (stage) => {
      await stage.fallBehind()
      return stage.standby(`POST ${stage.secret}`, { body: { data: {}, options: { cas: 1 } } })
    },
  ),
  rule('a patch of a new key', { status: 404, by: 'standby', hasIndex: true }, async (stage) => {
    await stage.twin.hold()
    await stage.write('new')
    return stage.standby(`PATCH ${stage.secret}`, { body: { data: {} } })
  }),
  rule('a deletion of a new key', { status: 204, by: 'standby' }, async (stage) => {
    await stage.twin.hold()
    await stage.write('new')
    return stage.standby(`DELETE ${stage.secret}`)
  }),
  rule('a deletion of the metadata of a new key', { status: 204, by: 'standby' }, async (stage) => {
    await stage.twin.hold()
    await stage.write('new')
    return stage.standby(`DELETE kv/metadata/${stage.name}`)
  }),
  rule('a deletion of a new key of KV version 1', { status: 204, by: 'active' }, async (stage) => {
    await stage.arrange(`POST sys/mounts/${stage.name}`, { type: 'kv' })
    await stage.twin.hold()
    await stage.arrange(`POST ${stage.name}/key`, { value: 'new' })
    return stage.standby(`DELETE ${stage.name}/key`)
  }),
  rule(
    'a write to a new mount',
    refused(404, 'no handler for route "new/key". route entry not found.'),
    async (stage) => {
      await stage.twin.hold()
      await stage.arrange('POST sys/mounts/new', { type: 'kv' })
      return stage.standby('POST new/key', { body: { value: 'new' } })
    },
  ),
  rule('a removal of a new mount', { status: 204, by: 'standby' }, async (stage) => {
    await stage.twin.hold()
    await stage.arrange(`POST sys/mounts/${stage.name}`, { type: 'kv' })
    return stage.standby(`DELETE sys/mounts/${stage.name}`)
  }),
  rule('a tune back to the previous TTL', { status: 204, by: 'active' }, async (stage) => {
    await stage.arrange(`POST sys/mounts/${stage.name}`, { type: 'kv', config: { default_lease_ttl: '1h' } })
    await stage.twin.hold()
    await stage.arrange(`POST sys/mounts/${stage.name}/tune`, { default_lease_ttl: '2h' })
    return stage.standby(`POST sys/mounts/${stage.name}/tune`, { body: { default_lease_ttl: '1h' } })
  }),
  rule('a tune with a valid and an invalid setting', { status: 400, by: 'active' }, async (stage) => {
    const path = 'sys/mounts/transit/tune'
    const reply = await stage.active(`POST ${path}`, { body: { description: 'new', listing_visibility: 'bad' } })
    expect((await stage.active(`GET ${path}`)).body.data.description).toBe('')
    return reply
  }),
  rule('a snapshot', { ...BY_STANDBY, hasIndex: false }, caughtUp('GET sys/storage/raft/snapshot')),
  rule('the count of entities', BY_STANDBY, caughtUp('GET sys/internal/counters/entities')),
  rule('a removal of a new policy', { status: 204, by: 'active' }, async (stage) => {
    await stage.twin.hold()
    await stage.arrange(`PUT sys/policies/acl/${stage.name}`, { policy: APP_POLICY })
    return stage.standby(`DELETE sys/policies/acl/${stage.name}`)
  }),
  rule('a removal of a new quota', { status: 204, by: 'active' }, async (stage) => {
    await stage.twin.hold()
    await stage.arrange(`POST sys/quotas/rate-limit/${stage.name}`, { rate: 1_000_000, path: 'transit/' })
    return stage.standby(`DELETE sys/quotas/rate-limit/${stage.name}`)
  }),
  rule('a removal of a new user', { status: 204, by: 'active' }, async (stage) => {
    await stage.twin.hold()
    await createUser(stage)
    return stage.standby(`DELETE auth/pass/users/${stage.name}`)
  }),
  rule('a secret ID for a new role', { status: 404, by: 'standby' }, async (stage) => {
    await stage.twin.hold()
    await createRole(stage, {})
    return stage.standby(`POST auth/role/role/${stage.name}/secret-id`, { body: {} })
  }),
  rule('an update of a new entity', refused(400, 'entity not found from id'), async (stage) => {
    await stage.twin.hold()
    const { id } = (await stage.arrange('POST identity/entity', { name: stage.name })).body.data
    return stage.standby(`POST identity/entity/id/${id}`, { body: { policies: ['app'] } })
  }),
  rule('a new group with a new member', BY_ACTIVE, async (stage) => {
    await stage.twin.hold()
    const { id } = (await stage.arrange('POST identity/entity', { name: stage.name })).body.data
    return stage.standby('POST identity/group', { body: { name: stage.name, member_entity_ids: [id] } })
  }),
  rule('a merge of new entities', { status: 204, by: 'active' }, async (stage) => {
    await stage.twin.hold()
    const create = async (name: string) => (await stage.arrange('POST identity/entity', { name })).body.data.id
    const body = { from_entity_ids: [await create(`${stage.name}-a`)], to_entity_id: await create(`${stage.name}-b`) }
    return stage.standby('POST identity/entity/merge', { body })
  }),
  rule('a remount of a new mount', refused(400, 'no matching mount at "unmoved/"'), async (stage) => {
    await stage.twin.hold()
    await stage.arrange('POST sys/mounts/unmoved', { type: 'kv' })
    return stage.standby('POST sys/remount', { body: { from: 'unmoved', to: stage.name } })
  }),
  rule(
    'a renewal of an unknown lease',
    refused(400, 'lease not found', 'active'),
    caughtUp('PUT sys/leases/renew', { body: { lease_id: 'unknown' } }),
  ),
  rule('a tidy of secret IDs', { status: 202, by: 'active' }, caughtUp('POST auth/role/tidy/secret-id', { body: {} })),
  rule('the configuration of autopilot', BY_ACTIVE, caughtUp('GET sys/storage/raft/autopilot/configuration')),
  rule('X-Vault-Wrap-TTL', BY_ACTIVE, caughtUp(SHARED, { wrapTtl: '60' })),
  rule('X-Vault-Wrap-TTL for a new key', BY_ACTIVE, async (stage) => {
    await stage.twin.hold()
    await stage.write('new')
    return stage.standby(`GET ${stage.secret}`, { wrapTtl: '60' })
  }),
  ...(['own', 'body'] as const).map((place) =>
    rule(
      `an unwrap of a new wrapping token: ${place}`,
      refused(400, 'wrapping token is not valid or does not exist'),
      async (stage) => {
        await stage.twin.hold()
        const { token } = (await stage.active(SHARED, { wrapTtl: '60' })).body.wrap_info
        return stage.standby('POST sys/wrapping/unwrap', place === 'own' ? { token, body: {} } : inBody(token))
      },
    ),
  ),
  rule('an unwrap of a known wrapping token', { ...BY_ACTIVE, value: 'shared' }, async (stage) => {
    const { token } = (await stage.active(SHARED, { wrapTtl: '60' })).body.wrap_info
    return caughtUp('POST sys/wrapping/unwrap', inBody(token))(stage)
  }),
]

const TOKENS: readonly Rule[] = [
  rule('the ID of a revoked token', refused(400, 'cannot create a token with a duplicate ID'), async (stage) => {
    const body = { id: stage.name, policies: ['app'] }
    await stage.createToken(body)
    await stage.twin.hold()
    await stage.arrange('POST auth/token/revoke', { token: body.id })
    return stage.standby('POST auth/token/create', { body })
  }),
  rule(
    'a creation of a service token',
    { ...BY_ACTIVE, prefix: 's' },
    caughtUp('POST auth/token/create', { body: { policies: ['app'] } }),
  ),
  rule(
    'a creation of a batch token',
    { ...BY_STANDBY, prefix: 'b' },
    caughtUp('POST auth/token/create', { body: { policies: ['app'], type: 'batch' } }),
  ),
  rule('a renewal', BY_ACTIVE, async (stage) =>
    caughtUp('POST auth/token/renew-self', { token: await stage.createToken(), body: {} })(stage),
  ),
  rule('a revocation', { status: 204, by: 'active', hasIndex: true }, async (stage) =>
    caughtUp('POST auth/token/revoke', inBody(await stage.createToken()))(stage),
  ),
  rule('a new service token', BY_ACTIVE, newToken({}, SHARED)),
  rule('a new orphan batch token', BY_STANDBY, newToken({ type: 'batch', no_parent: true }, SHARED)),
  rule('a batch token with a new parent', BY_ACTIVE, async (stage) => {
    await stage.twin.hold()
    return stage.standby(SHARED, { token: await stage.createToken({ type: 'batch' }, await stage.createToken()) })
  }),
  rule('a batch token with a new entity', BY_ACTIVE, async (stage) => {
    await createUser(stage, { token_type: 'batch' })
    await stage.twin.hold()
    return stage.standby(SHARED, { token: (await logIn(stage, 'first')).body.auth.client_token })
  }),
  rule('a token with limited uses', BY_ACTIVE, async (stage) =>
    caughtUp(SHARED, { token: await stage.createToken({ num_uses: 5 }) })(stage),
  ),
  rule(
    'an unknown token',
    refused(403, 'permission denied', 'active'),
    caughtUp(SHARED, { token: 's.aaaaaaaaaaaaaaaaaaaaaaaa' }),
  ),
  rule('no token', refused(403, 'permission denied', 'active'), caughtUp(SHARED, { token: null })),
  rule(
    'a new token at sys/internal/ui/mounts/kv',
    refused(403, 'permission denied'),
    newToken({}, 'GET sys/internal/ui/mounts/kv'),
  ),
  rule('a lookup of a new token', refused(403, 'bad token'), newToken({}, 'POST auth/token/lookup', inBody)),
  rule('a renewal of a new token', refused(400, 'token not found'), newToken({}, 'POST auth/token/renew', inBody)),
  rule('a revocation of a new token', { status: 204, by: 'standby' }, newToken({}, 'POST auth/token/revoke', inBody)),
  rule('a revocation of a new accessor', { status: 200, by: 'standby' }, async (stage) => {
    await stage.twin.hold()
    const { accessor } = (await stage.arrange('POST auth/token/create', { policies: ['app'] })).body.auth
    return stage.standby('POST auth/token/revoke-accessor', { body: { accessor } })
  }),
  rule('a revoked token', BY_STANDBY, async (stage) => {
    const token = await stage.createToken()
    await stage.twin.hold()
    await stage.arrange('POST auth/token/revoke', { token })
    return stage.standby(SHARED, { token })
  }),
  rule('a batch token of a revoked parent', BY_STANDBY, async (stage) => {
    const parent = await stage.createToken()
    const token = await stage.createToken({ type: 'batch' }, parent)
    await stage.twin.hold()
    await stage.arrange('POST auth/token/revoke', { token: parent })
    return stage.standby(SHARED, { token })
  }),
  rule('a deleted policy', BY_STANDBY, async (stage) => {
    await stage.arrange(`PUT sys/policies/acl/${stage.name}`, { policy: APP_POLICY })
    const token = await stage.createToken({ policies: [stage.name] })
    await stage.twin.hold()
    await stage.arrange(`DELETE sys/policies/acl/${stage.name}`)
    return stage.standby(SHARED, { token })
  }),
  rule('a known token whose policy is new', refused(403, listed('permission denied')), async (stage) => {
    const token = await stage.createToken({ policies: [stage.name] })
    await stage.twin.hold()
    await stage.arrange(`PUT sys/policies/acl/${stage.name}`, { policy: APP_POLICY })
    return stage.standby(SHARED, { token })
  }),
]

const LOGINS: readonly Rule[] = [
  ...(['service', 'batch'] as const).flatMap((token_type) => [
    rule(
      `a second userpass login for a ${token_type} token`,
      { ...BY_ACTIVE, prefix: token_type[0] },
      async (stage) => {
        await createUser(stage, { token_type })
        await stage.arrange(`POST auth/pass/login/${stage.name}`, { password: 'first' })
        await stage.twin.hold()
        return logIn(stage, 'first')
      },
    ),
    rule(`a second AppRole login for a ${token_type} token`, { ...BY_ACTIVE, prefix: token_type[0] }, async (stage) => {
      const body = await (await createRole(stage, { token_type }))()
      await stage.arrange('POST auth/role/login', body)
      return caughtUp('POST auth/role/login', { token: null, body })(stage)
    }),
  ]),
  rule('a second login for a batch token without user lockout', { ...BY_ACTIVE, prefix: 'b' }, async (stage) => {
    const mount = `auth/${stage.name}`
    await stage.arrange(`POST sys/${mount}`, { type: 'userpass' })
    await stage.arrange(`POST sys/${mount}/tune`, { user_lockout_config: { lockout_disable: true } })
    await stage.arrange(`POST ${mount}/users/alice`, { password: 'first', token_type: 'batch' })
    await stage.arrange(`POST ${mount}/login/alice`, { password: 'first' })
    return caughtUp(`POST ${mount}/login/alice`, { token: null, body: { password: 'first' } })(stage)
  }),
  rule('a login of a new user', refused(400, WRONG_PASSWORD), async (stage) => {
    await stage.twin.hold()
    await createUser(stage)
    return logIn(stage, 'first')
  }),
  ...(
    [
      ['new', 'second', 'standby'],
      ['old', 'first', 'active'],
    ] as const
  ).map(([which, password, by]) =>
    rule(`a login with the ${which} password`, refused(400, WRONG_PASSWORD, by), async (stage) => {
      await createUser(stage)
      await stage.twin.hold()
      await createUser(stage, { password: 'second' })
      return logIn(stage, password)
    }),
  ),
  rule('a login with a new secret ID', refused(400, 'invalid role or secret ID'), async (stage) => {
    const createCredentials = await createRole(stage, {})
    await stage.twin.hold()
    return stage.standby('POST auth/role/login', { token: null, body: await createCredentials() })
  }),
]

const DENIED = refused(403, 'permission denied')
const LOCKOUT_THRESHOLD = 5

/**
 * Logs in on a standby that lacks the secret ID `failures` times, each time followed by a login that succeeds. Returns
 * the standby's last response to the new secret ID, and a login with a secret ID that every node has.
 */
async function failLogins(stage: Stage, failures: number, fields: object = {}): Promise<{ last: Reply; known: More }> {
  const createCredentials = await createRole(stage, fields)
  const known = { token: null, body: await createCredentials() }
  await stage.arrange(APPROLE_LOGIN, known.body)
  await stage.twin.hold()
  const unknown = { token: null, body: await createCredentials() }
  for (let failure = 1; failure < failures; failure++) {
    await stage.standby(APPROLE_LOGIN, unknown)
    await stage.standby(APPROLE_LOGIN, known)
  }
  return { last: await stage.standby(APPROLE_LOGIN, unknown), known }
}
const APPROLE_LOGIN = 'POST auth/role/login'

const LOCKOUT: readonly Rule[] = [
  rule('a login after four refused secret IDs', BY_ACTIVE, async (stage) =>
    stage.standby(APPROLE_LOGIN, (await failLogins(stage, LOCKOUT_THRESHOLD - 1)).known),
  ),
  rule(
    'the fifth login with a new secret ID',
    BY_ACTIVE,
    async (stage) => (await failLogins(stage, LOCKOUT_THRESHOLD)).last,
  ),
  ...(['service', 'batch'] as const).map((token_type) =>
    rule(`a login for a ${token_type} token after five new secret IDs`, DENIED, async (stage) =>
      stage.standby(APPROLE_LOGIN, (await failLogins(stage, LOCKOUT_THRESHOLD, { token_type })).known),
    ),
  ),
  rule('a login on the active node while a standby has locked the role', BY_ACTIVE, async (stage) =>
    stage.active(APPROLE_LOGIN, (await failLogins(stage, LOCKOUT_THRESHOLD)).known),
  ),
  rule('the locked users while a standby has locked a role', { ...BY_STANDBY, total: 0 }, async (stage) => {
    await failLogins(stage, LOCKOUT_THRESHOLD)
    await stage.twin.release()
    return caughtUp('GET sys/locked-users')(stage)
  }),
  rule('a login after the unlock of a role that a standby has locked', DENIED, async (stage) => {
    const { known } = await failLogins(stage, LOCKOUT_THRESHOLD)
    await stage.twin.release()
    const { accessor } = (await stage.active('GET sys/auth/role')).body.data
    await stage.standby(`POST sys/locked-users/${accessor}/unlock/${stage.name}`, { body: {} })
    return caughtUp(APPROLE_LOGIN, known)(stage)
  }),
  ...([false, true] as const).map((lockout_disable) =>
    rule(
      `a login after five with a new password, with lockout_disable = ${lockout_disable}`,
      lockout_disable ? BY_ACTIVE : DENIED,
      async (stage) => {
        const mount = `auth/${stage.name}`
        const login = { token: null, body: { password: 'second' } }
        await stage.arrange(`POST sys/${mount}`, { type: 'userpass' })
        await stage.arrange(`POST ${mount}/users/alice`, { password: 'first' })
        await stage.twin.hold()
        await stage.arrange(`POST ${mount}/users/alice`, login.body)
        for (let failure = 0; failure < LOCKOUT_THRESHOLD; failure++)
          await stage.standby(`POST ${mount}/login/alice`, login)
        await stage.twin.release()
        await stage.arrange(`POST sys/${mount}/tune`, { user_lockout_config: { lockout_disable } })
        return caughtUp(`POST ${mount}/login/alice`, login)(stage)
      },
    ),
  ),
]

type Call = readonly [line: string, body?: object]

/** Sends `last` to a standby that has applied `known` and lacks `missed`. In a line, KEY stands for the key's name. */
const withKey =
  (known: readonly Call[], missed: readonly Call[], last: Call): Rule['perform'] =>
  async (stage) => {
    const arrange = async (calls: readonly Call[]): Promise<void> => {
      for (const [line, body] of calls) await stage.arrange(line.replace('KEY', stage.name), body)
    }
    await arrange(known)
    await stage.twin.hold()
    await arrange(missed)
    const reply = await stage.standby(last[0].replace('KEY', stage.name), { body: last[1] ?? {} })
    const errors = reply.body?.errors?.map((error: string) => error.replace(stage.name, 'KEY'))
    return errors === undefined ? reply : { ...reply, body: { errors } }
  }
const CREATE: Call = ['POST transit/keys/KEY']
const ROTATE: Call = ['POST transit/keys/KEY/rotate']
const DELETE: Call = ['DELETE transit/keys/KEY']
const ENCRYPT: Call = ['POST transit/encrypt/KEY', { plaintext: 'eA==' }]
const configure = (fields: object): Call => ['POST transit/keys/KEY/config', fields]
const ALLOW_DELETION = configure({ deletion_allowed: true })

const TRANSIT: readonly Rule[] = [
  rule('a creation of a transit key', BY_ACTIVE, withKey([], [], CREATE)),
  rule('a creation of a key that was just deleted', BY_STANDBY, withKey([CREATE, ALLOW_DELETION], [DELETE], CREATE)),
  rule('a rotation of a known key', BY_ACTIVE, withKey([CREATE], [], ROTATE)),
  rule('a rotation of a new key', refused(400, 'key not found'), withKey([], [CREATE], ROTATE)),
  rule('an encryption with a new key', BY_ACTIVE, withKey([], [CREATE], ENCRYPT)),
  rule('a deletion of a known key', { status: 204, by: 'active' }, withKey([CREATE, ALLOW_DELETION], [], DELETE)),
  rule(
    'a deletion of a new transit key',
    refused(400, 'error deleting policy KEY: could not delete key; not found'),
    withKey([], [CREATE, ALLOW_DELETION], DELETE),
  ),
  rule(
    'a deletion that was just allowed',
    refused(400, 'error deleting policy KEY: deletion is not allowed for this key'),
    withKey([CREATE], [ALLOW_DELETION], DELETE),
  ),
  rule(
    'a configuration of a new key',
    refused(400, 'no existing key named KEY could be found'),
    withKey([], [CREATE], ALLOW_DELETION),
  ),
  rule(
    'a new version as the minimum',
    refused(400, 'cannot set min decryption version of 2, latest key version is 1'),
    withKey([CREATE], [ROTATE], configure({ min_decryption_version: 2 })),
  ),
  rule(
    'a trim up to a new minimum',
    refused(400, 'minimum available version cannot be set when minimum encryption version is not set'),
    withKey(
      [CREATE, ROTATE],
      [configure({ min_decryption_version: 2, min_encryption_version: 2 })],
      ['POST transit/keys/KEY/trim', { min_available_version: 2 }],
    ),
  ),
  rule(
    'a backup that was just allowed',
    refused(500, listed('exporting is disallowed on the policy')),
    withKey([CREATE], [configure({ exportable: true, allow_plaintext_backup: true })], ['GET transit/backup/KEY']),
  ),
  rule(
    'an export that was just allowed',
    refused(400, 'private key material is not exportable'),
    withKey([CREATE], [configure({ exportable: true })], ['GET transit/export/encryption-key/KEY']),
  ),
]

const HEALTH_FIELDS = [
  'cluster_id',
  'cluster_name',
  'initialized',
  'replication_dr_mode',
  'replication_performance_mode',
  'sealed',
  'server_time_utc',
  'standby',
  'version',
]
const LEADER_FIELDS = [
  'ha_enabled',
  'is_self',
  'leader_address',
  'leader_cluster_address',
  'raft_applied_index',
  'raft_committed_index',
]
const health = (query: string, status: number, variant?: Variant): Rule =>
  rule(
    `sys/health${query}`,
    { status, by: 'standby', hasIndex: false, retryAfter: null, fields: HEALTH_FIELDS },
    caughtUp(`GET sys/health${query}`),
    variant,
  )

const STATUS: readonly Rule[] = [
  health('', 429),
  health('?standbyok=true', 200),
  health('?standbycode=299', 299),
  health('?perfstandbyok=true', 429),
  health('?performancestandbycode=200', 429),
  health('?perfstandbyok=maybe&drsecondarycode=x', 429),
  rule(
    'sys/leader',
    { status: 200, by: 'standby', hasIndex: false, fields: LEADER_FIELDS },
    caughtUp('GET sys/leader'),
  ),
  rule(
    'sys/leader on the active node',
    { status: 200, hasIndex: false, fields: ['active_time', ...LEADER_FIELDS] },
    (stage) => stage.active('GET sys/leader'),
  ),
  rule('sys/seal-status', { status: 200, by: 'standby', hasIndex: false }, caughtUp('GET sys/seal-status')),
  rule('sys/ha-status', BY_ACTIVE, caughtUp('GET sys/ha-status')),
  rule(
    'an invalid policy',
    refused(400, "'policy' parameter not supplied or empty"),
    caughtUp('PUT sys/policies/acl/empty', { body: {} }),
  ),
  rule('a read below sys/', BY_STANDBY, caughtUp('GET sys/policies/acl/app')),
  rule('sys/license/status', refused(404, listed('unsupported path')), caughtUp('GET sys/license/status')),
]

const inVariant = (variant: Variant, rules: readonly Rule[]): readonly Rule[] =>
  rules.map((each) => ({ ...each, variant }))

const OPTIONS: readonly Rule[] = [
  ...inVariant('forwarding', [
    rule('await-state', FORWARDED, readAhead(AWAIT)),
    rule('await-state, then fail', BEHIND, readAhead(AWAIT, 'fail')),
    rule('an index that is ahead', BEHIND, readAhead()),
    rule(
      'neither header',
      FORWARDED,
      read(() => ({})),
    ),
    rule(
      'an index of another cluster',
      FORWARDED,
      read((index) => ({ index: [edit(index, FOREIGN)] })),
    ),
    rule(
      'an index that is no number',
      STALE,
      read((index) => ({ index: [edit(index, { value: 'abc' })] })),
    ),
    rule(
      'only an index',
      STALE,
      read((index) => ({ index: [edit(index, { value: '1' })] })),
    ),
    rule(
      'only X-Vault-Inconsistent',
      STALE,
      read(() => ({ inconsistent: ['fail'] })),
    ),
    rule('sys/health', { status: 200, by: 'active' }, caughtUp('GET sys/health')),
    rule('sys/leader', { status: 200, by: 'active' }, caughtUp('GET sys/leader')),
    rule(
      'sys/health with fail',
      { status: 429, by: 'standby', fields: HEALTH_FIELDS },
      caughtUp('GET sys/health', { inconsistent: ['fail'] }),
    ),
  ]),
  ...inVariant('patient', [
    rule(
      'await-state',
      { ...BY_STANDBY, value: 'new' },
      read((index) => ({ index: [index], inconsistent: [AWAIT], releases: true })),
    ),
    rule(
      'await-state, then forward-active-node',
      { ...BY_STANDBY, value: 'new' },
      read((index) => ({ index: [index], inconsistent: [AWAIT, FORWARD], releases: true })),
    ),
    rule(
      'a creation of a service token',
      { ...BY_ACTIVE, prefix: 'hvs' },
      caughtUp('POST auth/token/create', { body: { policies: ['app'] } }),
    ),
    rule(
      'a creation of a batch token',
      { ...BY_STANDBY, prefix: 'hvb' },
      caughtUp('POST auth/token/create', { body: { policies: ['app'], type: 'batch' } }),
    ),
    rule('a known token', BY_STANDBY, async (stage) => caughtUp(SHARED, { token: await stage.createToken() })(stage)),
    rule('a new token', DENIED, newToken({}, SHARED)),
    ...[FORWARD, AWAIT].map((value) =>
      rule(
        `a new token with ${value}`,
        DENIED,
        newToken({}, SHARED, (token) => ({ token, inconsistent: [value] })),
      ),
    ),
    rule(
      'a new token in a write',
      DENIED,
      newToken({}, 'POST kv/data/other', (token) => ({ token, body: { data: {} } })),
    ),
    rule('a new token with its index and forward-active-node', BY_ACTIVE, async (stage) => {
      await stage.twin.hold()
      const { body, index } = await stage.arrange('POST auth/token/create', { policies: ['app'] })
      return stage.standby(SHARED, { token: body.auth.client_token, index: [index], inconsistent: [FORWARD] })
    }),
    rule('a lookup of a new token', refused(403, 'bad token'), newToken({}, 'POST auth/token/lookup', inBody)),
    rule('a revocation of a new token', refused(403, 'bad token'), newToken({}, 'POST auth/token/revoke', inBody)),
  ]),
  ...inVariant('no-reads', [
    rule(
      'a read',
      FORWARDED,
      read(() => ({})),
    ),
    rule(
      'a future index',
      FORWARDED,
      read((index) => ({ index: [edit(index, FUTURE)] })),
    ),
    rule('an index that is ahead', FORWARDED, readAhead()),
    rule('an unknown value', UNKNOWN_VALUE, readAhead('retry')),
    rule('a new token', BY_ACTIVE, newToken({}, SHARED)),
    rule('a new token at sys/internal/ui/mounts/kv', BY_ACTIVE, newToken({}, 'GET sys/internal/ui/mounts/kv')),
    rule(
      'sys/health with an index that is ahead',
      { status: 429, by: 'standby', fields: HEALTH_FIELDS },
      ahead('GET sys/health'),
    ),
    health('', 429),
  ]),
]

/** Creates a role, and returns what a request needs to log in to it inline. */
async function createInlineLogin(stage: Stage, fields: object = {}): Promise<More> {
  return { token: null, login: { path: 'auth/role/login', body: await (await createRole(stage, fields))() } }
}

/**
 * Sends a request with an inline login to a standby that knows the role's entity, but lacks the secret's last write.
 */
const inline =
  (fields: object, line?: string, more: More = {}): Rule['perform'] =>
  async (stage) => {
    const login = await createInlineLogin(stage, fields)
    await stage.active(SHARED, login)
    await stage.fallBehind()
    return stage.standby(line ?? `GET ${stage.secret}`, { ...login, ...more })
  }

const INLINE: readonly Rule[] = [
  rule('an inline login for a service token', STALE, inline({})),
  rule('an inline login for a batch token', STALE, inline({ token_type: 'batch' })),
  rule('an inline login that uses up a secret ID', FORWARDED, inline({ secret_id_num_uses: 2 })),
  rule('an inline login with a write', BY_ACTIVE, inline({}, 'POST kv/data/inline', { body: { data: {} } })),
  rule(
    'an inline login with a write to the cubbyhole',
    { status: 204, by: 'active' },
    inline({}, 'POST cubbyhole/a', { body: { a: 'b' } }),
  ),
  rule('an inline login with a wrapped response', BY_ACTIVE, inline({}, SHARED, { wrapTtl: '60' })),
  rule('an inline login with lookup-self', refused(403, 'bad token'), inline({}, 'GET auth/token/lookup-self')),
  rule('an inline login with revoke-self', { status: 204, by: 'standby' }, inline({}, 'POST auth/token/revoke-self')),
  rule('an inline login for a limited token', refused(500, listed('internal error')), inline({ token_num_uses: 2 })),
  rule('a first inline login', FORWARDED, async (stage) => {
    const login = await createInlineLogin(stage)
    await stage.fallBehind()
    return stage.standby(`GET ${stage.secret}`, login)
  }),
  rule('an inline login with an index that is ahead', BEHIND, async (stage) =>
    ahead(SHARED, await createInlineLogin(stage))(stage),
  ),
  rule('an inline login of a new role', refused(400, 'invalid role or secret ID'), async (stage) => {
    await stage.twin.hold()
    return stage.standby(SHARED, await createInlineLogin(stage))
  }),
  rule(
    'an inline login after five wrong passwords',
    refused(403, 'failed to perform inline authentication: permission denied'),
    async (stage) => {
      await createUser(stage)
      await stage.twin.hold()
      const send = (password: string) =>
        stage.standby(SHARED, { token: null, login: { path: `auth/pass/login/${stage.name}`, body: { password } } })
      for (let failures = 0; failures < 5; failures++) await send('wrong')
      return send('first')
    },
  ),
]

/** They come last, because the cluster does not recover. */
const ALONE: readonly Rule[] = [
  rule('a read without other nodes', { ...BY_STANDBY, value: 'shared' }, async (stage) => {
    await stage.twin.killOthers()
    return stage.standby(SHARED)
  }),
  rule('a write without other nodes', { status: 307, by: 'standby' }, (stage) =>
    stage.standby('POST kv/data/other', { body: { data: {} } }),
  ),
  rule('sys/health without other nodes', { status: 200, by: 'standby' }, (stage) =>
    stage.standby('GET sys/health?standbyok=true'),
  ),
]

/** The rules in which a standby can return an error only because it lags. */
export const LAG_RULES: readonly Rule[] = [...SECRETS, ...TOKENS, ...LOGINS, ...LOCKOUT, ...TRANSIT]

export const RULES: readonly Rule[] = [...OPTIONS, ...HEADERS, ...LAG_RULES, ...INLINE, ...STATUS, ...ALONE]
