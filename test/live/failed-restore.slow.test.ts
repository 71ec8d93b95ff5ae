/** A failed restore or promotion either changes nothing, or says that the next start completes it. */

import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { startCluster, type TestCluster } from 'fourtwelve'
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { createFolder } from '../kit/folders.ts'
import { launchForTest } from '../kit/programs.ts'
import { send } from '../kit/requests.ts'
import { SERVE, waitUntilReady } from '../kit/serve.ts'
import { restore, save, type Access } from '../kit/snapshots.ts'
import { eventually } from '../kit/waiting.ts'
import { leaveToLong } from '../kit/long-tests.ts'
import { lacks, lacksOnWindows } from '../kit/skip.ts'

const LARGE = { data: { text: 'x'.repeat(900_000) } }
const FULL = /failed, and the data is unchanged: the disk of .* is full/

const read = async ({ url, token }: Access, name: string): Promise<number> =>
  (await send(url, `secret/data/${name}`, { token })).status
const write = async ({ url, token }: Access, name: string, secret: object = { data: {} }): Promise<void> =>
  expect((await send(url, `secret/data/${name}`, { token, body: secret })).status).toBe(200)

let foreign: Uint8Array
beforeAll(async () => {
  await using source = await startCluster({ standbys: 0, storage: 'memory', rootToken: 'foreign' })
  await write(source, 'large', LARGE)
  foreign = await save(source)
})

async function failRestore(cluster: Access): Promise<string> {
  const response = await restore(cluster, foreign, '-force')
  expect(response.status).toBe(500)
  return response.text
}

test.each(['kept', 'temporary'])('on a full disk, %s data and its faults stay as they are', async (kind) => {
  const options = { rootToken: 'root', ...(kind === 'kept' && { dataDir: createFolder('fourtwelve-full-') }) }
  await using cluster = await startCluster(options)
  await cluster.backup()
  await cluster.hold('n1')
  await write(cluster, 'own')
  // Only root can mount a small disk, which the last test of this file does.
  const statfs = vi.spyOn(fs, 'statfsSync').mockReturnValue({ blocks: 1000, bsize: 4096, bfree: 50, bavail: 50 })
  syncBuiltinESMExports()
  try {
    expect(await failRestore(cluster)).toMatch(FULL)
    await expect(cluster.promote()).rejects.toThrow(FULL)
    await expect(cluster.restore()).rejects.toThrow(FULL)
  } finally {
    statfs.mockRestore()
    syncBuiltinESMExports()
  }
  expect(await read({ url: cluster.address('n1'), token: 'root' }, 'own')).toBe(404)
  await cluster.promote()
  expect(await read(cluster, 'own')).toBe(200)
})

test.skipIf(lacksOnWindows('ulimit'))('a failed write names its cause, and changes nothing while staging', async () => {
  const dataDir = createFolder('fourtwelve-limit-')
  const flags = ['--data-dir', dataDir, '--root-token', 'root', '--standbys', '0']
  const program = launchForTest(['sh', '-c', 'ulimit -f 801; exec "$@"', 'sh', ...SERVE, ...flags])
  const { vault_addr: url, control } = await waitUntilReady(program)
  const cluster = { url, token: 'root' }
  const cause = String.raw`cannot write to .*n0 \((Input/output error|File too large).*ulimit -f`
  await send(control, '/forwarding', { body: { node: 'n0', delay: '1ms' } })
  expect(await failRestore(cluster)).toMatch(new RegExp(`the data is unchanged: ${cause}`))
  expect((await send(control, '/status')).body).toMatchObject({ faults: [{ fault: 'forwarding' }] })
  await write(cluster, 'own')

  await expect(write(cluster, 'large', LARGE)).rejects.toThrow('fetch failed')
  await eventually(() => expect(program.printed.errors).toMatch(new RegExp(`n0 failed: ${cause}`)))
  expect(await program.end('SIGTERM')).toBe(0)
  await using again = await startCluster({ dataDir, rootToken: 'root', standbys: 0 })
  expect(await read(again, 'own')).toBe(200)
})

test.each([
  ['restore', failRestore, 'foreign', 'large'],
  ['promotion', (cluster: TestCluster) => cluster.promote().catch(String), 'root', 'own'],
])('after the point of no return, the next start completes a %s', async (noun, fail, rootToken, secret) => {
  const dataDir = createFolder('fourtwelve-unfinished-')
  await using cluster = await startCluster({ dataDir, rootToken: 'root' })
  await write(cluster, 'own')
  // A folder with this name makes the last step fail, which writes `cluster.json`.
  const obstacle = join(dataDir, 'cluster.json.tmp')
  fs.mkdirSync(obstacle)
  const advice = `The next start completes the ${noun}`
  expect(await fail(cluster)).toContain(advice)
  fs.rmdirSync(obstacle)
  for (const command of [() => cluster.promote(), () => cluster.reset(), () => cluster.restart('n0')])
    await expect(command()).rejects.toThrow(advice)
  await expect(write(cluster, 'later')).rejects.toThrow('fetch failed')
  await cluster.stop()
  await using again = await startCluster({ dataDir, rootToken })
  expect(await read(again, secret)).toBe(200)
})

leaveToLong(() =>
  test.skipIf(lacks('unshare', '--mount', 'true')).each(['own', 'foreign'])(
    'on a real disk of any size, a restore of %s data is all or nothing',
    async (kind) => {
      const disk = createFolder('fourtwelve-tmpfs-')
      execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=64m', 'tmpfs', disk])
      onTestFinished(() => void execFileSync('umount', ['-l', disk]))
      const options = { dataDir: join(disk, 'data'), rootToken: 'root' }
      await using cluster = await startCluster(options)
      await using other = await startCluster({ standbys: 0, storage: 'memory', rootToken: 'root' })
      const source = kind === 'own' ? cluster : other
      const empty = await save(source)
      await write(source, 'large', LARGE)
      // Tokens take more room in a restored state than in the log.
      const createToken = () => send(source.url, 'auth/token/create', { token: 'root', body: { ttl: '1h' } })
      for (let batch = 0; batch < 20; batch++) await Promise.all(Array.from({ length: 50 }, createToken))
      const snapshot = await save(source)
      expect((await restore(source, empty, '')).status).toBe(204)
      let refusals = 0
      for (; ; refusals++) {
        const { blocks, bfree, bsize } = fs.statfsSync(disk)
        execFileSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + (refusals + 2) * 2 ** 20}`, disk])
        const response = await restore(cluster, snapshot, '-force')
        if (response.status === 204) break
        expect(response.text).toMatch(FULL)
        expect(await read(cluster, 'large')).toBe(404)
      }
      expect(refusals).toBeGreaterThan(0)
      await cluster.stop()
      await using again = await startCluster(options)
      expect(await read(again, 'large')).toBe(200)
    },
  ),
)
