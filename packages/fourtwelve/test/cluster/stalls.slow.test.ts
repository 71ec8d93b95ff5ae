/** A live cluster on a machine that stalls or sleeps (docs/reference/live-cluster.md#a-busy-or-sleeping-machine). */

import { startCluster } from 'fourtwelve'
import { generateKeyPairSync, sign } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { send } from '../../../../test/kit/requests.ts'
import { serve } from '../../../../test/kit/serve.ts'
import { runs } from '../../../../test/kit/random-runs.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { startIn } from '../start-process.ts'

const QUICK = ['--root-token', 'root', '--set', 'election_timeout=500ms', '--set', 'switches.failover=quick']
const HOUR_MS = 3_600_000

const readHistory = async (control: string) => (await send(control, '/history')).text
const readServerTime = async (url: string) => (await send(url, 'sys/health')).body.server_time_utc * 1000

test.skipIf(lacksOnWindows('signals')).each(['kill', 'pause'])(
  'suspensions fail no request and cause no failover, but %s then does',
  async (fault) => {
    const { ready, child: server } = await serve({}, ...QUICK, '--balancer', 'plain')
    const write = async () =>
      (await send(ready.vault_addr, 'secret/data/app', { token: 'root', body: { data: { v: 1 } } })).status
    for (let round = 0; round < runs(2); round++) {
      const writing = write()
      server.kill('SIGSTOP')
      await sleep(1_200)
      server.kill('SIGCONT')
      expect([await writing, await write()]).toEqual([200, 200])
    }
    expect(await readHistory(ready.control)).not.toContain('"resign"')

    await send(ready.control, `/${fault}`, { body: { node: 'n0' } })
    const isActive = async (node: string) => (await send(ready.addresses[node], 'sys/health')).status === 200
    await expect.poll(() => Promise.all(['n1', 'n2'].map(isActive))).toContain(true)
  },
)

test.skipIf(lacksOnWindows('signals'))('a secondary does not lose its primary in a suspension', async () => {
  const { ready, child: server } = await serve({}, ...QUICK, '--clusters', '2', '--standbys', '0')
  const [east, west] = Object.values(ready.addresses)
  await send(east, 'sys/policy/writer', {
    token: 'root',
    body: { policy: 'path "secret/*" { capabilities = ["create", "update"] }' },
  })
  const { auth } = await send(east, 'auth/token/create-orphan', {
    token: 'root',
    body: { type: 'batch', policies: ['writer'] },
  })
  const write = async () =>
    (await send(west, 'secret/data/app', { token: auth.client_token, body: { data: { v: 1 } } })).status
  await expect.poll(write).toBe(200)
  // The pause keeps a forwarded write in flight. The suspension is longer than a primary may be silent.
  await send(ready.control, '/pause', { body: { node: 'east/n0' } })
  const writing = write()
  await sleep(100)
  server.kill('SIGSTOP')
  await sleep(4_200)
  server.kill('SIGCONT')
  await send(ready.control, '/resume', { body: { node: 'east/n0' } })
  expect(await writing).toBe(200)
})

test.skipIf(lacksOnWindows('signals'))('a suspension does not count toward the timeout of a health check', async () => {
  const { ready, child: server } = await serve({}, ...QUICK, '--standbys', '0', '--balancer', 'plain')
  await send(ready.control, '/pause', { body: { node: 'n0' } })
  server.kill('SIGSTOP')
  await sleep(1_500)
  const asking = send(ready.vault_addr, 'sys/health')
  server.kill('SIGCONT')
  await sleep(50)
  await send(ready.control, '/resume', { body: { node: 'n0' } })
  expect((await asking).status).toBe(200)
})

test('a paused node fails its health check until it resumes, or the cluster is reset', async () => {
  await using cluster = await startCluster({ standbys: 0, balancer: 'plain' })
  const askHealth = () => send(cluster.url, 'sys/health', { signal: AbortSignal.timeout(300) })
  await cluster.pause('n0')
  await expect.poll(async () => (await askHealth()).status).toBe(503)
  await cluster.resume('n0')
  expect((await send(cluster.url, 'sys/health')).status, 'right after the pause').toBe(200)
  await cluster.pause('n0')
  await expect.poll(async () => (await askHealth()).status).toBe(503)
  await cluster.reset()
  expect((await send(cluster.url, 'sys/health')).status, 'right after a reset').toBe(200)
})

test('after a sleep, a fresh JWT is accepted and an expired token is refused, without a failover', async () => {
  const folder = createFolder('fourtwelve-sleep-')
  const [preload, awake] = [join(folder, 'clock.cjs'), join(folder, 'awake')]
  writeFileSync(
    preload,
    `const { now } = Date
    Date.now = () => now() - (require('node:fs').existsSync(${JSON.stringify(awake)}) ? 0 : ${HOUR_MS})`,
  )
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` }
  const { ready } = await serve({ env }, ...QUICK)
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  await send(ready.vault_addr, 'sys/auth/jwt', { token: 'root', body: { type: 'jwt' } })
  await send(ready.vault_addr, 'auth/jwt/config', {
    token: 'root',
    body: { jwt_validation_pubkeys: [publicKey.export({ type: 'spki', format: 'pem' })] },
  })
  await send(ready.vault_addr, 'auth/jwt/role/app', {
    token: 'root',
    body: { role_type: 'jwt', user_claim: 'sub', bound_audiences: ['vault'] },
  })
  const nbf = Math.floor(Date.now() / 1000)
  const signed = [{ alg: 'ES256' }, { sub: 'app', aud: 'vault', nbf, exp: nbf + 600 }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' })
  const create = async (ttl: string) =>
    (await send(ready.vault_addr, 'auth/token/create', { token: 'root', body: { ttl } })).auth.client_token
  const [short, long] = [await create('30m'), await create('90m')]
  const tryAll = async () => ({
    short: (await send(ready.vault_addr, 'auth/token/lookup-self', { token: short })).status,
    long: (await send(ready.vault_addr, 'auth/token/lookup-self', { token: long })).status,
    jwt: (
      await send(ready.vault_addr, 'auth/jwt/login', {
        token: 'root',
        body: { role: 'app', jwt: `${signed}.${signature.toString('base64url')}` },
      })
    ).status,
  })

  expect(await tryAll()).toEqual({ short: 200, long: 200, jwt: 400 })
  writeFileSync(awake, '')
  expect(await tryAll()).toEqual({ short: 403, long: 200, jwt: 200 })
  rmSync(awake)
  expect(await tryAll(), 'the clock does not follow a jump back').toEqual({ short: 403, long: 200, jwt: 200 })

  const history = await readHistory(ready.control)
  expect(history).not.toContain('"resign"')
  writeFileSync(join(folder, 'history.ndjson'), history)
  expect(startIn(folder)('check', 'history.ndjson')).toMatchObject({ code: 0 })
})

test.each([2020, 2040])('the clock starts at a faked date in %i, and ignores later changes of it', async (year) => {
  onTestFinished(() => void vi.useRealTimers())
  vi.setSystemTime(Date.UTC(year, 5))
  await using cluster = await startCluster({ standbys: 1 })
  const readYear = async () => new Date(await readServerTime(cluster.url)).getUTCFullYear()
  expect(await readYear()).toBe(year)
  vi.setSystemTime(Date.UTC(2050, 5))
  await cluster.reset()
  expect(await readYear()).toBe(year)
  vi.useRealTimers()
  expect(await readYear()).toBe(year)
})
