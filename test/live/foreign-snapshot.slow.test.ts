/** A snapshot is restored into another cluster than the one that saved it. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startCluster } from 'fourtwelve'
import { describe, expect, onTestFinished, test } from 'vitest'
import { startIn } from '../../packages/fourtwelve/test/start-process.ts'
import { createFolder } from '../kit/folders.ts'
import { SEALABLE_NODE, startRealCluster, VAULT } from '../kit/real-servers.ts'
import { send } from '../kit/requests.ts'
import { serve } from '../kit/serve.ts'
import { restore, save, type Access } from '../kit/snapshots.ts'
import { eventually } from '../kit/waiting.ts'
import { IS_LONG } from '../kit/long-tests.ts'
import { readRecorded, readRecording } from '../releases/recorded-data.ts'
import { lacks } from '../kit/skip.ts'

interface Vault {
  /** The first address is that of the active node. */
  readonly addresses: readonly string[]
  readonly url: string
  readonly token: string
  readonly unsealKey: string
}

const QUICK = { switches: { failover: 'quick' } } as const

async function serveVault(...flags: readonly string[]) {
  const { ready, ...program } = await serve({}, '--set', 'switches.failover=quick', ...flags)
  const [token, unsealKey] = [ready.root_token ?? '', ready.unseal_key ?? '']
  return { ...program, ready, addresses: Object.values(ready.addresses), url: ready.vault_addr, token, unsealKey }
}

async function startRealVault(): Promise<Vault> {
  const cluster = await startRealCluster(VAULT, SEALABLE_NODE)
  onTestFinished(() => cluster.stop())
  const { addresses, active, unsealKey } = cluster
  return { addresses, url: active.address, token: active.token, unsealKey }
}

const unseal = (url: string, key: string) => send(url, 'sys/unseal', { body: { key } })
const statusOf = async (url: string, path: string, token = ''): Promise<number> =>
  (await send(url, path, { token })).status
const readSealStatus = async (url: string) => (await send(url, 'sys/seal-status')).body
const readClusterFile = (folder: string) => JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8'))

function expectValidHistory(controlAddress: string): void {
  const folder = createFolder('fourtwelve-history-')
  const start = startIn(folder)
  const history = join(folder, 'history.ndjson')
  writeFileSync(history, start('ctl', 'history', '--address', controlAddress).out)
  const { code, out } = start('check', history)
  expect(code, out).toBe(0)
}

/** Stores a secret, tokens and logins. Returns a function that expects all of them to work at an address. */
async function fill({ url, token }: Access): Promise<(address: string) => Promise<void>> {
  const write = (path: string, body: object) => send(url, path, { token, body })
  await write('sys/mounts/kv', { type: 'kv' })
  await write('kv/app', { color: 'blue' })
  for (const type of ['userpass', 'approle']) await write(`sys/auth/${type}`, { type })
  await write('auth/userpass/users/ci', { password: 'pw' })
  await write('auth/approle/role/ci', { role_id: 'role' })
  const { secret_id } = (await write('auth/approle/role/ci/secret-id', {})).data
  const service = await write('auth/token/create', { policies: ['default'] })
  const batch = await write('auth/token/create', { policies: ['default'], type: 'batch' })
  return async (address) => {
    expect((await send(address, 'kv/app', { token })).data).toEqual({ color: 'blue' })
    for (const { auth } of [service, batch])
      expect(await statusOf(address, 'auth/token/lookup-self', auth.client_token)).toBe(200)
    expect((await send(address, 'auth/userpass/login/ci', { body: { password: 'pw' } })).status).toBe(200)
    expect((await send(address, 'auth/approle/login', { body: { role_id: 'role', secret_id } })).status).toBe(200)
  }
}

/** Performs a recovery drill, which Vault and fourtwelve must both pass. Returns the check of the restored data. */
async function drill(source: Vault, target: Vault, onUnsealed?: () => void): ReturnType<typeof fill> {
  const expectData = await fill(source)
  const snapshot = await save(source)
  const refused = await restore(target, snapshot, '')
  expect([refused.status, refused.text]).toEqual([400, expect.stringContaining('could not verify hash file')])
  expect(await statusOf(target.url, 'sys/mounts', target.token)).toBe(200)

  expect((await restore(target, snapshot, '-force')).status).toBe(204)
  for (const address of target.addresses) {
    // Vault responds first, and seals itself a moment later.
    await eventually(async () => expect(await statusOf(address, 'sys/health')).toBe(503))
    expect(await send(address, 'kv/app', { token: source.token })).toMatchObject({
      status: 503,
      body: { errors: ['Vault is sealed'] },
    })
    expect(await unseal(address, target.unsealKey)).toMatchObject({
      status: 400,
      body: { errors: [expect.stringContaining('cipher: message authentication failed')] },
    })
    expect(await unseal(address, source.unsealKey)).toMatchObject({ status: 200, body: { sealed: false } })
  }
  for (const address of target.addresses) await eventually(() => expectData(address))
  expect(await statusOf(target.url, 'kv/app', target.token)).toBe(403)
  expect((await readSealStatus(target.url)).cluster_id).toBe((await readSealStatus(source.url)).cluster_id)
  onUnsealed?.()

  // The snapshot is no longer foreign, so it needs no force, and seals nothing.
  expect((await restore({ url: target.url, token: source.token }, snapshot, '')).status).toBe(204)
  await eventually(() => expectData(target.url))
  return expectData
}

describe.skipIf(lacks(VAULT, 'version'))('real Vault', () => {
  test('seals itself after a forced restore, and the old unseal key brings back tokens and logins', async () => {
    await drill(...(await Promise.all([startRealVault(), startRealVault()])))
  })
})

test('fourtwelve does the same, and keeps the keys through the restart of a node, a promotion and a SIGKILL', async () => {
  const [from, to] = [createFolder('fourtwelve-source-'), createFolder('fourtwelve-target-')]
  const source = await serveVault('--data-dir', from, '--standbys', '0')
  const target = await serveVault('--data-dir', to, '--lag', '50ms')
  const start = startIn(createFolder('fourtwelve-control-'))
  const control = (...words: readonly string[]) => start('ctl', ...words, '--address', target.ready.control)
  expect(control('backup').code).toBe(0)
  const checkHistory = (): void => expectValidHistory(target.ready.control)
  const expectData = await drill(source, target, checkHistory)
  // The drill ends by restoring the cluster's own snapshot, which deletes the tokens of the logins since then.
  checkHistory()
  expect(readClusterFile(to).keys).toEqual(readClusterFile(from).keys)

  expect(control('restore').err).toContain('there is no backup')
  for (const words of [['restart', 'n1'], ['promote']]) {
    expect(control(...words).code).toBe(0)
    for (const address of target.addresses) await eventually(() => expectData(address))
  }
  await target.end('SIGKILL')
  for (const address of (await serveVault('--data-dir', to)).addresses) await eventually(() => expectData(address))
})

test('if another node becomes active, the first redirects a restore to it, and the history has no violation', async () => {
  const source = await serveVault('--standbys', '0')
  const target = await serveVault()
  const expectData = await fill(source)
  const snapshot = await save(source)
  expect((await restore(target, snapshot, '-force')).status).toBe(204)
  for (const address of target.addresses.toReversed()) {
    await unseal(address, source.unsealKey)
    await eventually(() => expectData(address))
  }
  expectValidHistory(target.ready.control)
  const { status, redirected } = await restore({ url: target.url, token: source.token }, snapshot, '')
  expect({ status, redirected }).toEqual({ status: 204, redirected: true })
  await eventually(() => expectData(target.url))
  expectValidHistory(target.ready.control)
})

test('a rekeyed snapshot needs its own shares, a stopped node gets the keys, and any node can take over', async () => {
  const source = await serveVault('--standbys', '0', '--clusters', '2')
  const expectData = await fill(source)
  const { nonce } = (await send(source.url, 'sys/rekey/init', { body: { secret_shares: 3, secret_threshold: 2 } })).body
  const { keys } = (await send(source.url, 'sys/rekey/update', { body: { key: source.unsealKey, nonce } })).body
  await using target = await startCluster({ storage: 'memory' })
  await target.kill('n2')
  expect((await restore(target, await save(source), '-force')).status).toBe(204)
  for (const address of target.addresses)
    expect(await readSealStatus(address)).toMatchObject({ sealed: true, t: 2, n: 3 })
  await expect(target.waitUntilActive(0)).rejects.toThrow(
    '(n0 is sealed, n1 is sealed, n2 is sealed): unseal the nodes',
  )
  const last = target.addresses[2] ?? ''
  for (const key of keys.slice(1)) await unseal(last, key)
  await eventually(() => expectData(last))
  expect(await statusOf(target.url, 'sys/health')).toBe(503)
  expect((await send(last, 'sys/replication/status')).data).toMatchObject({ performance: { mode: 'disabled' } })
})

test('several clusters refuse a foreign snapshot of any format, change nothing, and still restore their own', async () => {
  await using source = await startCluster({ standbys: 0 })
  await using target = await startCluster({ standbys: 0, clusters: 2 })
  const expectData = await fill(target)
  for (const snapshot of [await save(source), readRecorded('e196a85', 'snapshot.tar.gz')]) {
    const refused = await restore(target, snapshot, '-force')
    expect([refused.status, refused.text]).toEqual([400, expect.stringContaining('into a single cluster')])
    await expectData(target.url)
  }
  expect((await restore(target, await save(target), '-force')).status).toBe(204)
  await expectData(target.url)
})

test('the snapshots of earlier releases open in a new cluster, which keeps its root token and warns', async () => {
  const target = await serveVault('--standbys', '1')
  for (const release of ['d0990ee', 'format-4', '16d3840', 'de84f95', 'f4222ad', 'e196a85', 'f34be13']) {
    const restored = await restore(target, readRecorded(release, 'snapshot.tar.gz'), '-force')
    expect(restored.status).toBe(204)
    expect(restored.headers.get('X-Fourtwelve-Warning')).toContain('its tokens and logins are lost')
    const { reads, tokens } = readRecording(release)
    const secrets = reads.filter(
      ({ request }) => request.path.startsWith('secret/') && (request.token ?? 'root') === 'root',
    )
    expect(secrets).not.toEqual([])
    for (const { request, ...reply } of secrets)
      expect(await send(target.url, request.path, { token: target.token })).toMatchObject({
        status: reply.status,
        data: reply.data,
      })
    expect(await statusOf(target.url, 'auth/token/lookup-self', tokens['parent'])).toBe(403)
  }
  await eventually(() => expect(target.printed.errors).toContain('its tokens and logins are lost'))
})

test('a SIGKILL at any step leaves either the whole old cluster or the whole new one', async () => {
  const [from, prepared] = [createFolder('fourtwelve-source-'), createFolder('fourtwelve-target-')]
  const snapshot = join(from, 'snapshot.tar.gz')
  const source = await startCluster({ dataDir: from, standbys: 0 })
  const expectData = await fill(source)
  writeFileSync(snapshot, await save(source))
  await source.stop()
  await (await startCluster({ dataDir: prepared, rootToken: 'root' })).stop()

  const outcomes = new Set<string>()
  // CI kills the process at every fourth step.
  for (let step = 1; ; step += IS_LONG ? 1 : 4) {
    const dataDir = createFolder('fourtwelve-killed-')
    cpSync(prepared, dataDir, { recursive: true })
    const words = [join(import.meta.dirname, '../releases/kill-at-step.js'), 'restore', dataDir, `${step}`, snapshot]
    const [code, signal] = await once(spawn(process.execPath, words, { stdio: 'inherit' }), 'exit')
    expect([0, 'SIGKILL']).toContain(signal ?? code)
    await using cluster = await startCluster({ dataDir, standbys: 2, ...QUICK })
    const { keys } = readClusterFile(dataDir)
    const isNew = keys.indexKey === readClusterFile(from).keys.indexKey
    expect(keys).toEqual(readClusterFile(isNew ? from : prepared).keys)
    for (const address of cluster.addresses)
      await eventually(async () => {
        expect(await statusOf(address, 'kv/app', 'root'), `step ${step}`).toBe(isNew ? 403 : 404)
        if (isNew) await expectData(address)
      })
    outcomes.add(`${signal ?? 'finished'} ${isNew ? 'new' : 'old'}`)
    if (signal === null) break
  }
  expect([...outcomes]).toEqual(['SIGKILL old', 'SIGKILL new', 'finished new'])
})

test('the ready file follows a foreign snapshot, and the unsealKey of startCluster unseals it', async () => {
  await using source = await startCluster({ standbys: 0, storage: 'memory' })
  const file = join(createFolder('fourtwelve-ready-'), 'ready.json')
  const target = await serveVault('--standbys', '0', '--ready-file', file)
  expect((await restore(target, await save(source), '-force')).status).toBe(204)
  expect(await unseal(target.url, source.unsealKey)).toMatchObject({ body: { sealed: false } })
  const { cluster_id } = await readSealStatus(source.url)
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ cluster_id, root_token: null, unseal_key: null })
})
