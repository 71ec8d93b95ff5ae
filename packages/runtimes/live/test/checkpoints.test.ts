/** On a real disk. */

import { createRealCrypto, generateKeys } from '@fourtwelve/live'
import {
  DEFAULT_SERVER_CONFIG,
  micros,
  nodeId,
  term,
  walIndex,
  type ClusterId,
  type NodeId,
  type WalEntry,
} from '@fourtwelve/protocol'
import { bootstrapNode, recoverNode, step, type NodeState } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { until } from '../../../../test/kit/waiting.ts'
import { createCheckpoints } from '../dist/storage/checkpoints.js'
import { openLmdbStorage } from '../dist/storage/lmdb-storage.js'
import type { NodeStorage } from '../dist/storage/node-storage.js'
import { packRow } from '../dist/storage/rows.js'
import { stateOnDisk } from './disk-state.ts'
import { entry, SOME_TIME, place } from './entries.ts'
import { createJournaledDisk } from './journaled-disk.ts'

const folder = createSharedFolder('fourtwelve-checkpoints-')
const crypto = createRealCrypto(generateKeys())
const [N0, N1] = [nodeId(0), nodeId(1)]
const optionsOf = (id: NodeId): Parameters<typeof bootstrapNode>[0] => ({
  id,
  nodes: [N0, N1],
  active: N0,
  term: term(1),
  config: DEFAULT_SERVER_CONFIG,
  cluster: 'c1' as ClusterId,
  clusterName: 'c',
  catalog: CATALOG,
})
const keys = (from: number, to: number): WalEntry[] =>
  Array.from({ length: to - from + 1 }, (_, at) => entry(from + at, `logical/m/k${from + at}`, { v: from + at }))
const NOW = micros(SOME_TIME)

let disks = 0
/** A node with this many keys, whose disk has an empty checkpoint and the whole log. */
async function node(id: NodeId, count: number): Promise<{ readonly state: NodeState; readonly storage: NodeStorage }> {
  const state = bootstrapNode(optionsOf(id), keys(1, count), NOW, crypto)
  const storage = openLmdbStorage(join(folder, String(++disks)), 'nosync', () => undefined)
  await storage.install(place(0, 0), [])
  storage.append(packRow(keys(1, count)))
  return { state, storage }
}

test.each([1, 511, 512, 513, 1024, 1025, 3000])('a checkpoint of %i keys holds every one of them', async (count) => {
  const { state, storage } = await node(N0, count)
  createCheckpoints(state, storage, 0, () => undefined).appended()
  await until(() => storage.load()?.index === count)
  expect(new Map(storage.load()?.pairs ?? [])).toEqual(new Map(state.store.entries()))
  await storage.close()
})

test('entries that are written during a checkpoint are on the disk before it is used', async () => {
  const { state, storage } = await node(N0, 2000)
  let settled = 0
  const checkpoints = createCheckpoints(state, storage, 0, () => {
    settled += 1
    expect(storage.load()?.index).toBe(0)
  })
  checkpoints.appended()
  await until(() => storage.load()?.index === 2000)
  expect(settled).toBe(1)
  await storage.close()
})

test('a restarted standby returns nothing newer than its index, although slices were newer', async () => {
  const { state, storage } = await node(N1, 2000)
  createCheckpoints(state, storage, 0, () => undefined).appended()
  // Between two slices one entry more is received, committed and applied: it changes the first key and the last.
  const late: WalEntry = {
    ...entry(2001, 'logical/m/k2000', { v: 'new' }),
    changes: ['logical/m/k1', 'logical/m/k2000'].map((key) => ({
      scope: 'replicated',
      namespace: '',
      key,
      value: { v: 'new' },
    })),
  }
  storage.append(packRow([late]))
  const index = walIndex(2001)
  step(
    state,
    {
      kind: 'message',
      from: N0,
      message: {
        kind: 'append',
        term: term(1),
        prevIndex: walIndex(2000),
        entries: [late],
        commit: index,
        commitTime: NOW,
      },
    },
    NOW,
    crypto,
  )
  step(state, { kind: 'persisted', through: index }, NOW, crypto)
  step(state, { kind: 'release', through: index }, NOW, crypto)
  expect(state.raft.log.applied).toBe(2001)
  await until(() => storage.load()?.index === 2000)
  const loaded = storage.load()
  if (loaded === null) throw new Error('there is a checkpoint')
  const back = recoverNode(optionsOf(N1), { ...loaded, values: loaded.pairs, entries: [late] }, NOW, crypto)
  expect([back.raft.log.applied, back.store.get('logical/m/k1'), back.store.get('logical/m/k2000')]).toEqual([
    2001,
    { v: 'new' },
    { v: 'new' },
  ])
  await storage.close()
})

test('by default, a checkpoint starts after as many entries as there are keys', () => {
  const state = bootstrapNode(optionsOf(N0), keys(1, 60_000), NOW, crypto)
  const { storage } = createJournaledDisk()
  const begin = vi.spyOn(storage, 'beginCheckpoint')
  const checkpoints = createCheckpoints(state, storage, null, () => undefined)
  state.raft.log.applied = walIndex(119_999)
  checkpoints.appended()
  expect(begin).not.toHaveBeenCalled()
  state.raft.log.applied = walIndex(120_000)
  checkpoints.appended()
  expect(begin).toHaveBeenCalledOnce()
  checkpoints.stop()
})

test('the log from before a restart counts, so a node that restarts often writes checkpoints, too', async () => {
  const { state, storage } = await node(N0, 100)
  const begin = vi.spyOn(storage, 'beginCheckpoint')
  createCheckpoints(state, storage, 100, () => undefined).appended()
  expect(begin).toHaveBeenCalledOnce()
  expect(storage.lastCheckpoint()).toMatchObject({ index: 100, pairs: 100 })
  await until(() => storage.load()?.index === 100)
  await storage.close()
})

test('a state that only grows is not copied, because its log is no longer than a checkpoint', () => {
  const state = bootstrapNode(optionsOf(N0), keys(1, 10), NOW, crypto)
  const { storage } = createJournaledDisk()
  const begin = vi.spyOn(storage, 'beginCheckpoint')
  const checkpoints = createCheckpoints(state, storage, null, () => undefined)
  for (const { changes } of keys(11, 120_000)) for (const change of changes) state.store.applyChange(change)
  state.raft.log.applied = walIndex(120_000)
  checkpoints.appended()
  expect(begin).not.toHaveBeenCalled()
})

test('a checkpoint is used only when all of it is committed, and never after entries were rolled back', async () => {
  const { state, storage } = await node(N0, 600)
  const checkpoints = createCheckpoints(state, storage, 0, () => undefined)
  Object.assign(state.raft.log, { applied: 601, matched: 601 })
  checkpoints.appended()
  await new Promise((goOn) => setTimeout(goOn, 50))
  checkpoints.committed()
  expect(storage.load()?.index).toBe(0)
  checkpoints.abort()
  Object.assign(state.raft.log, { committed: 601 })
  checkpoints.committed()
  await new Promise((goOn) => setTimeout(goOn, 50))
  expect(storage.load()?.index).toBe(0)
  checkpoints.appended()
  await until(() => storage.load()?.index === 601)
  checkpoints.stop()
  await storage.close()
})

test('a snapshot stops a running checkpoint', async () => {
  const { state, storage } = await node(N1, 3000)
  const checkpoints = createCheckpoints(state, storage, 0, () => undefined)
  checkpoints.appended()
  checkpoints.installing()
  const snapshot = new Map([['logical/m/only', { v: 1 }]])
  const installed = storage.install(place(5000, 1), snapshot)
  checkpoints.appended()
  await installed
  checkpoints.installed(walIndex(5000), state.store.size)
  checkpoints.appended()
  await new Promise((goOn) => setTimeout(goOn, 50))
  expect(stateOnDisk(storage)).toEqual({ head: 5000, values: snapshot, held: 0 })
  checkpoints.stop()
  await storage.close()
})
