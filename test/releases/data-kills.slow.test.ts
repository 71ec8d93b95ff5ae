/** A process is killed before each step that replaces the disks of a data directory. No kill loses anything. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { micros } from '@fourtwelve/protocol'
import { startCluster } from 'fourtwelve'
import { expect, test } from 'vitest'
import { openClusterDir } from '../../packages/runtimes/live/dist/setup/open-cluster-dir.js'
import { send } from '../kit/requests.ts'
import { readDisks } from '../live/read-disks.ts'
import { IS_LONG, leaveRowsToLong, leaveToLong } from '../kit/long-tests.ts'
import { hashFiles, NODES, readRecorded, unpackDataDir } from './recorded-data.ts'

/** CI kills the process at every fourth step. */
const STRIDE = IS_LONG ? 1 : 4

async function isKilledAt(work: string, folder: string, step: number): Promise<boolean> {
  const program = join(import.meta.dirname, 'kill-at-step.js')
  const [code, signal] = await once(
    spawn(process.execPath, [program, work, folder, String(step)], { stdio: 'inherit' }),
    'exit',
  )
  expect([0, 'SIGKILL']).toContain(signal ?? code)
  return signal !== null
}

async function reopen(folder: string): ReturnType<typeof readDisks> {
  expect(await openClusterDir(folder, NODES, micros(1))).toHaveLength(1)
  expect(hashFiles(folder).join()).not.toMatch(/-staged|-unfinished/)
  return readDisks(folder)
}

// Both formats go through the same steps.
test.each([...leaveRowsToLong(['32c340d']), 'd0990ee'])(
  'a killed migration from %s ends like one that was not killed',
  async (release) => {
    const expected = await reopen(unpackDataDir(release))
    const wasOld: boolean[] = []
    for (let step = 1; ; step += STRIDE) {
      const folder = unpackDataDir(release)
      const before = hashFiles(folder)
      if (!(await isKilledAt('migrate', folder, step))) break
      const isOld = readFileSync(join(folder, 'cluster.json')).equals(readRecorded(release, 'cluster.json'))
      // As long as its release would open the directory, every file is as that release left it.
      if (isOld) expect(hashFiles(folder)).toEqual(expect.arrayContaining([...before]))
      wasOld.push(isOld)
      expect(await reopen(folder), `step ${step}`).toEqual(expected)
    }
    expect([...new Set(wasOld)]).toEqual(IS_LONG ? [true, false] : expect.arrayContaining([true]))
  },
)

leaveToLong(() =>
  test('a killed promotion keeps all secrets and tokens', async () => {
    const readData = async (folder: string) =>
      (await reopen(folder))[1]?.values.filter(([key]) => !key.startsWith('core/'))
    const expected = await readData(unpackDataDir('format-4'))
    let step = 1
    for (; ; step += STRIDE) {
      const folder = unpackDataDir('format-4')
      if (!(await isKilledAt('promote', folder, step))) break
      expect(await readData(folder), `step ${step}`).toEqual(expected)
    }
    expect(step).toBeGreaterThan(6)
  }),
)

test('a promotion keeps what the active node has stored but not yet seen committed, as after a restart', async () => {
  await using cluster = await startCluster({ config: { election_timeout: '10s' } })
  const { url, token } = cluster
  for (const node of ['n1', 'n2']) await cluster.slowDisk(node, '1s')
  const written = send(url, 'secret/data/last', { token, body: { data: { a: 'b' } } }).catch(() => null)
  const isStored = async () => (await cluster.history()).some(({ key }) => key?.endsWith('/metadata/last'))
  await expect.poll(isStored).toBe(true)
  await setTimeout(100)
  await cluster.promote()
  await written
  expect((await send(url, 'secret/data/last', { token })).status).toBe(200)
})
