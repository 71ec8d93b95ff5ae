/** What docs/vault/auth.md says of aliases and the lockout holds for a real Vault, and for fourtwelve. */

import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { once } from 'node:events'
import { describe, expect, onTestFinished, test } from 'vitest'
import { createKey, signToken } from '../../../packages/vault/sdk/test/formats/jose/sign-token.ts'
import { runShell } from '../../kit/programs.ts'
import { startVault } from '../../kit/real-servers.ts'
import { send } from '../../kit/requests.ts'
import { lacks } from '../../kit/skip.ts'
import { startSnippetCluster } from './cluster.ts'

const KEY = createKey('ES256')
const sign = (claims) => signToken('ES256', KEY.privateKey, { sub: 'ci', aud: ['vault'], iat: 1, exp: 4e9, ...claims })
const ACCOUNT = { name: 'web', uid: 'uid-1' }

/** Stands in for the token review of Kubernetes. */
async function startReviewer() {
  const user = { username: 'system:serviceaccount:prod:web', uid: ACCOUNT.uid }
  const server = createServer((_, response) =>
    response.end(JSON.stringify({ status: { authenticated: true, user, audiences: ['vault'] } })),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return `http://127.0.0.1:${server.address().port}`
}

async function startFourtwelve() {
  const cluster = await startSnippetCluster({ standbys: 0, given: {}, switches: { invalid_token: 'accepted' } })
  onTestFinished(() => cluster.stop())
  return cluster.url
}

describe.skipIf(lacks('vault', 'version')).each([
  ['Vault', startVault],
  ['fourtwelve', startFourtwelve],
])('%s', (_, start) => {
  test('fills aliases, locks and unlocks users, and accepts a wrong HMAC', async () => {
    const url = await start()
    const ask = (path, body) => send(url, path, { token: 'root', body })
    const accessors = {}
    for (const type of ['approle', 'jwt', 'kubernetes', 'userpass']) {
      await ask(`sys/auth/${type}`, { type })
      accessors[type] = (await ask(`sys/auth/${type}`)).data.accessor
    }
    await checkAliases(url, ask, accessors)
    await checkLockout(url, ask, accessors)
    const token = (await ask('auth/token/create', { policies: ['default'] })).auth.client_token
    const changed = token.slice(0, 15) + (token[15] === 'A' ? 'B' : 'A') + token.slice(16)
    expect((await send(url, 'auth/token/lookup-self', { token: changed })).status).toBe(200)
  })
})

async function checkAliases(url, ask, accessors) {
  const keys = { approle: 'role_name', jwt: 'job', kubernetes: 'service_account_namespace' }
  const paths = Object.entries(keys).map(([type, key]) => `${accessors[type]}.metadata.${key}`)
  const rules = [...paths, `${accessors.jwt}.custom_metadata.team`].map(
    (field) => `path "secret/data/{{identity.entity.aliases.${field}}}" { capabilities = ["read"] }`,
  )
  await ask('sys/policies/acl/own', { policy: rules.join('\n') })
  for (const name of ['prod', 'core']) await ask(`secret/data/${name}`, { data: { a: 'b' } })
  const role = { token_policies: 'own', token_type: 'batch' }
  await ask('auth/approle/role/prod', { ...role, role_id: 'prod' })
  await ask('auth/approle/role/prod/custom-secret-id', { secret_id: 's', metadata: '{"host":"a"}' })
  await ask('auth/jwt/config', { jwt_validation_pubkeys: KEY.publicPem })
  const claims = { role_type: 'jwt', user_claim: 'sub', bound_audiences: 'vault', claim_mappings: { job: 'job' } }
  for (const name of ['ci', 'cd']) await ask(`auth/jwt/role/${name}`, { ...role, ...claims })
  await ask('auth/kubernetes/config', { kubernetes_host: await startReviewer(), disable_local_ca_jwt: true })
  const bounds = { bound_service_account_names: '*', bound_service_account_namespaces: '*' }
  await ask('auth/kubernetes/role/web', { ...role, ...bounds })

  async function logIn(type, body) {
    const { auth, text } = await send(url, `auth/${type}/login`, { body })
    expect(auth, text).toBeDefined()
    const read = async (name) => (await send(url, `secret/data/${name}`, { token: auth.client_token })).status
    const [alias] = (await ask(`identity/entity/id/${auth.entity_id}`)).data.aliases
    return { ...alias, read, status: await read('prod') }
  }
  const approle = await logIn('approle', { role_id: 'prod', secret_id: 's' })
  expect([approle.status, approle.metadata]).toEqual([200, { host: 'a', role_name: 'prod' }])
  const pod = sign({ 'kubernetes.io': { namespace: 'prod', serviceaccount: ACCOUNT } })
  const kubernetes = await logIn('kubernetes', { role: 'web', jwt: pod })
  expect([kubernetes.status, kubernetes.metadata]).toEqual([
    200,
    {
      service_account_name: 'web',
      service_account_namespace: 'prod',
      service_account_secret_name: '',
      service_account_uid: 'uid-1',
    },
  ])
  const asJob = (job, name = 'ci') => logIn('jwt', { role: name, jwt: sign({ job }) })
  const first = await asJob('prod')
  expect([first.status, first.metadata]).toEqual([200, { job: 'prod', role: 'ci' }])
  expect((await asJob('prod')).last_update_time).toBe(first.last_update_time)
  const second = await asJob('test')
  expect([second.status, second.id, await first.read('prod')]).toEqual([403, first.id, 403])
  expect(second.last_update_time).not.toBe(first.last_update_time)
  expect((await asJob('test', 'cd')).metadata).toEqual({ job: 'test', role: 'cd' })
  await ask(`identity/entity-alias/id/${first.id}`, { custom_metadata: { team: 'core' } })
  expect(await first.read('core')).toBe(200)
}

async function checkLockout(url, ask, accessors) {
  const tune = (user_lockout_config, type = 'userpass') => ask(`sys/auth/${type}/tune`, { user_lockout_config })
  const logIn = async (password) => (await send(url, 'auth/userpass/login/ann', { body: { password } })).status
  const listLocked = async (query = '') => (await ask(`sys/locked-users${query}`)).data
  const listOf = (alias_identifiers, counts) => {
    const mount_accessors = [{ mount_accessor: accessors.userpass, counts, alias_identifiers }]
    return { by_namespace: [{ namespace_id: 'root', namespace_path: '', counts, mount_accessors }], total: counts }
  }
  await ask('auth/userpass/users/ann', { password: 'pw' })
  expect(await listLocked()).toEqual({ by_namespace: [], total: 0 })
  expect(await listLocked(`?mount_accessor=${accessors.userpass}`)).toEqual(listOf(null, 0))

  expect((await tune({ lockout_threshold: 2, lockout_duration: '1h' })).status).toBe(204)
  const shown = {
    user_lockout_counter_reset_duration: 0,
    user_lockout_disable: false,
    user_lockout_duration: 3600,
    user_lockout_threshold: 2,
  }
  expect((await ask('sys/auth/userpass/tune')).data).toMatchObject(shown)
  expect((await ask('sys/auth/userpass')).data.config.user_lockout_config).toEqual(shown)
  expect([await logIn('no'), await logIn('no'), await logIn('pw')]).toEqual([400, 400, 403])
  expect(await listLocked()).toEqual(listOf(['ann'], 1))

  const manual = readFileSync(new URL('../../../docs/vault/auth.md', import.meta.url), 'utf8')
  const [, lines] = /```sh\n([^`]*locked-users[^`]*)```/.exec(manual)
  const script = lines.replace('MOUNT_ACCESSOR', accessors.userpass).replace('ALIAS_IDENTIFIER', 'ann')
  const { code, out } = await runShell(`set -e\n${script}`, { VAULT_ADDR: url, VAULT_TOKEN: 'root' })
  expect([code, out]).toEqual([0, expect.stringContaining('"ann"')])
  expect((await listLocked()).total).toBe(0)
  expect([await logIn('no'), await logIn('pw')]).toEqual([400, 200])

  expect([await logIn('no'), await logIn('no'), await logIn('pw')]).toEqual([400, 400, 403])
  await tune({ lockout_threshold: '3' })
  expect(await logIn('pw')).toBe(200)
  await tune({ lockout_disable: true })
  for (let n = 0; n < 6; n++) expect(await logIn('no')).toBe(400)
  expect(await logIn('pw')).toBe(200)

  for (const [settings, type, status, error] of [
    [{ lockout_disable: 'true' }, 'userpass', 400, 'unable to convert given user lockout config information'],
    [{ lockout_threshold: true }, 'userpass', 400, 'unable to convert given user lockout config information'],
    [{ lockout_threshold: '-1' }, 'userpass', 500, '\\t* unable to parse user lockout threshold: strconv.ParseUint'],
    [{ lockout_duration: 'x' }, 'userpass', 400, '["time: invalid duration'],
    [{ lockout_disable: true }, 'jwt', 400, '["tuning of user lockout configuration for auth type'],
  ])
    expect(await tune(settings, type)).toMatchObject({ status, text: expect.stringContaining(error) })
}
