import { startCluster } from 'fourtwelve'
import { expect, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { cleanUp, takeStock } from './against.ts'
import { watchNode, type Seen } from '../../probe/test/probing.ts'

const [OLD, RUNNING] = ['fourtwelve-0123456789', 'fourtwelve-abcdefabcd']
const POLICY = 'path "a" { capabilities = ["read"] }'

/** As runs have stored it. */
const writeRecord = (year: number, accessor: string = 'expired') =>
  `# Temporary: if \`fourtwelve run --against\` was killed, \`fourtwelve cleanup\` removes all that it created.
# ends by: ${year}-01-01T00:00:00.000Z
# accessor: ${accessor}
${POLICY}`

test('a prefix that is none is refused before any request', async () => {
  expect(await cleanUp(['--rate', '2', '--run', 'fourtwelve'], {})).toMatchObject({
    code: 4,
    text: expect.stringContaining('--run takes'),
  })
})

test('only with --run it removes what release 1.1.0 has left, and nothing that is only similar or still runs', async (context) => {
  await using cluster = await startCluster({ standbys: 0 })
  const env = { VAULT_TOKEN: cluster.token }
  const write = (path: string, body: object) => send(cluster.url, path, { token: cluster.token, body })
  const logIn = async (mount: string, user: string) => {
    await write(`sys/auth/${mount}`, { type: 'userpass' })
    await write(`auth/${mount}/users/${user}`, { password: 'pw' })
    return (await send(cluster.url, `auth/${mount}/login/${user}`, { body: { password: 'pw' } })).auth.client_token
  }
  const policy = POLICY
  const weak = await logIn('people', `${OLD}-bob`)
  for (const name of ['fourtwelve-staging', `${OLD}0`, `my-${OLD}`]) {
    await write(`sys/mounts/${name}`, { type: 'kv' })
    await write(`sys/policies/acl/${name}`, { policy })
  }
  await write(`sys/policies/acl/${RUNNING}`, { policy: writeRecord(2999) })
  await write(`sys/mounts/${OLD}-notes`, { type: 'kv' })
  await write(`sys/mounts/${RUNNING}`, { type: 'kv' })
  await logIn(`${OLD}.people`, 'eve')
  const before = await takeStock(cluster.url, cluster.token)
  await logIn(`${OLD}/userpass`, 'bob')
  await write(`sys/mounts/${OLD}/secret`, { type: 'kv' })
  for (const name of [OLD, `${OLD}.1-app`]) await write(`sys/policies/acl/${name}`, { policy })

  const words = ['--rate', '1000', '--yes']
  expect(await cleanUp([cluster.url, ...words], { VAULT_TOKEN: weak })).toMatchObject({
    code: 4,
    text: expect.stringContaining('path "identity/entity/id" { capabilities = ["list"] }'),
  })
  const left = await takeStock(cluster.url, cluster.token)
  const kept = await cleanUp([cluster.url, ...words], env)
  expect([kept.code, await takeStock(cluster.url, cluster.token)], kept.text).toEqual([2, left])
  expect(kept.text).toContain(`${OLD} has no record`)
  expect(kept.text).not.toMatch(new RegExp(`notes|people|mount ${RUNNING}|expire`))
  for (const prefix of [OLD, RUNNING]) expect(kept.text).toContain(`cleanup ${cluster.url} --run ${prefix}`)

  words.push('--run', OLD)
  const refuse = ({ method, path }: Seen) => (method === 'DELETE' && path.startsWith('sys/mounts') ? 403 : null)
  const partly = await cleanUp([(await watchNode(context, cluster.url, { refuse })).address, ...words], env)
  expect(partly.code).toBe(1)
  expect(partly.text.split('namespace:')[1]).toBe(
    ` # the mount ${OLD}/secret/ vault secrets disable ${OLD}/secret # the policy ${OLD} vault policy delete ${OLD} `,
  )
  const { code, text } = await cleanUp([cluster.url, ...words], env)
  expect([code, await takeStock(cluster.url, cluster.token)], text).toEqual([0, before])
})

test('a record is needed, goes last, and revokes only a token that names its run', async (context) => {
  await using cluster = await startCluster({ standbys: 0 })
  const write = (path: string, body: object) => send(cluster.url, path, { token: cluster.token, body })
  const [stuck, forged, hidden, mine] = ['fourtwelve-1111111111', 'fourtwelve-2222222222', 'fourtwelve-3333333333', OLD]
  const createToken = async (name: string) => {
    const { auth } = await write('auth/token/create', { display_name: name, policies: ['default'] })
    return auth.accessor
  }
  const [ofUser, ofHidden] = [await createToken('deploy'), await createToken(hidden)]
  await write(`sys/policies/acl/${mine}`, { policy: `# ends by: 2000-01-01T00:00:00.000Z\n${POLICY}` })
  const before = await takeStock(cluster.url, cluster.token)
  await write(`sys/policies/acl/${stuck}`, { policy: writeRecord(2000, await createToken(stuck)) })
  await write(`sys/mounts/${stuck}/secret`, { type: 'kv' })
  await write(`sys/policies/acl/${forged}`, { policy: writeRecord(2000, ofUser) })
  await write(`sys/policies/acl/${hidden}`, { policy: writeRecord(2000, ofHidden) })

  const clean = (address: string) => cleanUp([address, '--rate', '1000', '--yes'], { VAULT_TOKEN: cluster.token })
  const refuse = ({ path, body }: Seen) =>
    path.startsWith('sys/mounts/') || (path.endsWith('lookup-accessor') && body.includes(ofHidden)) ? 403 : null
  const partly = await clean((await watchNode(context, cluster.url, { refuse })).address)
  expect([partly.code, partly.text]).toEqual([1, expect.stringMatching(/display name is not.*accessor answered 403/)])
  const { data } = await send(cluster.url, 'sys/policies/acl?list=true', { token: cluster.token })
  expect(data.keys.filter((name) => name.startsWith('fourtwelve')).toSorted()).toEqual([mine, stuck])
  const { code, text } = await clean(cluster.url)
  expect([code, await takeStock(cluster.url, cluster.token)], text).toEqual([2, before])
  expect(text).not.toContain('left to expire')
})
