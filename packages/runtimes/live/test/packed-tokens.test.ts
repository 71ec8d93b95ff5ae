/** Tokens are stored and recorded in one piece, and nothing but time and size shows it. */

import { createHmac } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createRealCrypto, generateKeys } from '@fourtwelve/live'
import {
  DEFAULT_SERVER_CONFIG,
  entryRecord,
  micros,
  nodeId,
  term,
  vaultRequest,
  walIndex,
  type ClusterId,
  type HistoryRecord,
  type JsonObject,
  type WalEntry,
} from '@fourtwelve/protocol'
import {
  appliedPosition,
  bootstrapCluster,
  bootstrapNode,
  listStateParts,
  recoverNode,
  step,
} from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { createRecorder } from '../dist/node/recorder.js'
import { loadNode } from '../dist/setup/node-disk.js'
import { EARLIER_DISK_FORMATS } from '../dist/storage/disk-formats-2-and-3.js'
import { openLmdbStorage } from '../dist/storage/lmdb-storage.js'
import { verifyState } from '../dist/storage/load-state.js'
import { packMeta, packRow, packSlice, toPairs, unpackRow, unpackSlice } from '../dist/storage/rows.js'
import { DISK_FORMAT, openTables } from '../dist/storage/tables.js'
import { replay } from './disk-state.ts'

const NOW = micros(1_780_000_000_000_000)
const N0 = nodeId(0)
const KEYS = generateKeys()
const crypto = createRealCrypto(KEYS)
const CLUSTER = {
  cluster: 'c1' as ClusterId,
  clusterName: 'c',
  catalog: CATALOG,
  term: term(1),
  config: DEFAULT_SERVER_CONFIG,
}
const NODE = { ...CLUSTER, id: N0, nodes: [N0], active: N0, compactsTokens: true, electionSeed: 1 }

const post = (path: string, value: JsonObject) =>
  vaultRequest('POST', `auth/token/${path}`, { token: 'root', body: { kind: 'json', value } })
const USUAL = post('create', { policies: ['default'], ttl: '1h' })
const entriesOf = (given: readonly (typeof USUAL)[]) => bootstrapCluster(CLUSTER, 'root', given, NOW, crypto).entries
const ENTRIES = entriesOf([
  USUAL,
  USUAL,
  post('create', { policies: ['default'], ttl: '2h' }),
  post('create-orphan', { policies: ['a', 'b'], id: 'renewed', ttl: '1h' }),
  post('create', { id: 'revoked' }),
  post('create', { meta: JSON.parse('{"__proto__":"a","constructor":"b","toJSON":"c"}') }),
  post('create', { meta: { a: '1', b: '2' } }),
  post('create', { meta: { b: '2', a: '1' } }),
  post('renew', { token: 'renewed', increment: '3h' }),
  post('revoke', { token: 'revoked' }),
  USUAL,
])
const range = fc.tuple(fc.nat(ENTRIES.length - 1), fc.integer({ min: 1, max: 30 }))
const text = (value: unknown) => JSON.stringify(value)
const stateAt = (index: number) => bootstrapNode(NODE, ENTRIES.slice(0, index), NOW, crypto)

test('a token like the one before takes under 150 bytes of a row', () => {
  const entries = entriesOf(Array.from({ length: 50 }, () => USUAL)).slice(-200)
  expect(packRow(entries).bytes.length / 50).toBeLessThan(150)
})

test('a row may begin and end inside a token', () => {
  fc.assert(
    fc.property(range, ([from, length]) => {
      const entries = ENTRIES.slice(from, from + length)
      expect(text(unpackRow(packRow(entries).bytes))).toBe(text(entries))
    }),
  )
})

test('entries that are almost those of a token stay as they are', () => {
  const entries = entriesOf([USUAL, USUAL]).slice(-8)
  const vary = (entry: WalEntry): WalEntry[] => {
    const [change] = entry.changes
    const values = [null, [], { ...change?.value, more: 1 }]
    for (const key of Object.keys(change?.value ?? {}))
      for (const other of [null, 'a/b', 0.1]) values.push({ ...change?.value, [key]: other } as never)
    const changes = [
      { key: 'other' },
      { scope: 'replicated' },
      { namespace: 'a/' },
      ...values.map((value) => ({ value })),
    ]
    return [
      { term: 2 },
      { time: 1 },
      { request: 'other' },
      { changes: [change, change] },
      ...changes.map((other) => ({ changes: [{ ...change, ...other }] })),
    ].map((other) => ({ ...entry, ...other }) as WalEntry)
  }
  for (const [at, entry] of entries.entries())
    for (const varied of vary(entry).map((other) => entries.with(at, other)))
      expect(text(unpackRow(packRow(varied).bytes))).toBe(text(varied))
})

test('the history has a record for each entry', () => {
  const sent: HistoryRecord[] = []
  const recorder = createRecorder('asked', (records) => sent.push(...records))
  const rounds = [1, 2, 3, 4, 5, 6].map(micros)
  for (const t of rounds) recorder.recordEntries(t, N0, ENTRIES)
  recorder.flush()
  expect(text(sent)).toBe(text(rounds.flatMap((t) => ENTRIES.map((entry) => entryRecord(t, N0, entry)))))
})

test('a checkpoint and the log after it give the state, also if that changed while it was listed', () => {
  const whole = new Map(stateAt(ENTRIES.length).store.entries())
  fc.assert(
    fc.property(fc.integer({ min: 1, max: ENTRIES.length }), fc.infiniteStream(fc.nat(3)), (index, steps) => {
      const { store } = stateAt(index)
      const left = ENTRIES.slice(index)
      const parts = []
      for (const part of listStateParts(store)) {
        if (part !== null) parts.push(part)
        for (const { changes } of left.splice(0, steps.next().value)) for (const one of changes) store.applyChange(one)
      }
      const values = new Map<string, unknown>(unpackSlice(packSlice(parts)).flatMap(toPairs))
      for (const entry of ENTRIES.slice(index)) replay(values, entry)
      expect(values).toEqual(whole)
    }),
    { numRuns: 40 },
  )
})

test('a node that loads its log up to any index has the state that the entries give', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-tokens-'))
  const storage = openLmdbStorage(folder, 'nosync', () => undefined)
  onTestFinished(() => storage.close().then(() => rmSync(folder, { recursive: true })))
  // Each row ends with entries that the next one replaces.
  const rolledBack = entriesOf(Array.from({ length: 20 }, () => USUAL))
  for (let from = 0; from < ENTRIES.length; from += 9) {
    const replaced = from + 9 < ENTRIES.length ? rolledBack.slice(from + 9, from + 17) : []
    storage.append(packRow([...ENTRIES.slice(from, from + 9), ...replaced]))
  }
  storage.saveCommitIndex(walIndex(ENTRIES.length))
  const early = stateAt(ENTRIES.length - 30)
  const checkpoint = storage.beginCheckpoint(appliedPosition(early.raft.log))
  checkpoint.slice([...listStateParts(early.store)].filter((part) => part !== null))
  await checkpoint.finish()

  const whole = stateAt(ENTRIES.length)
  const loaded = storage.load()
  if (loaded === null) throw new Error('the disk is empty')
  for (let through = 0; through <= ENTRIES.length; through++) {
    const node = recoverNode(NODE, (loader) => loaded.loadInto(loader, through), NOW, crypto)
    expect(appliedPosition(node.raft.log)).toEqual(appliedPosition(whole.raft.log))
    expect(new Map(node.store.entries())).toEqual(new Map(whole.store.entries()))
    expect(node.raft.log.firstIndex).toBe(Math.max(through, early.raft.log.applied) + 1)
  }

  const leader = recoverNode(NODE, (loader) => loaded.loadInto(loader, ENTRIES.length), NOW, crypto)
  step(leader, { kind: 'timer' }, NOW, crypto)
  expect([leader.role, leader.revocations.length]).toEqual(['active', 0])
  expect([leader.expiries.size, leader.expiries.next()]).toEqual([whole.expiries.size, whole.expiries.next()])
})

/** Six tokens are at the end of its log, in rows of two and four. */
async function writeTokenRows() {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-tokens-'))
  const storage = openLmdbStorage(folder, 'nosync', () => undefined)
  onTestFinished(() => storage.close().then(() => rmSync(folder, { recursive: true })))
  const entries = entriesOf(Array.from({ length: 6 }, () => USUAL))
  for (const row of [entries.slice(0, -24), entries.slice(-24, -16), entries.slice(-16)]) storage.append(packRow(row))
  storage.saveCommitIndex(walIndex(entries.length))
  await storage.install({ index: walIndex(0), term: term(0), chain: 0 }, [])
  return { storage, entries }
}

test.each([
  ['no entries if it is alone', { nodes: [N0], others: [] }, false],
  ['its last entries for a follower', { nodes: [N0, nodeId(1)], others: [] }, true],
  ['its last entries for another cluster', { nodes: [N0], others: [{ name: 'west', nodes: ['west/n0'] }] }, true],
])('a restarted node keeps %s', async (_, peers, isKept) => {
  const { storage, entries } = await writeTokenRows()
  const { state } = await loadNode(
    storage,
    { ...NODE, ...peers, identity: { ...CLUSTER, keys: KEYS } },
    () => NOW,
    crypto,
  )
  expect(state.raft.log).toMatchObject({ applied: entries.length, firstIndex: isKept ? 1 : entries.length + 1 })
})

test('the check of a disk finds a gap between rows with tokens', async () => {
  const folder = createFolder('fourtwelve-tokens-')
  const verifyRows = async (...rows: (readonly WalEntry[])[]) => {
    const storage = openLmdbStorage(folder, 'nosync', () => undefined)
    await storage.install({ index: walIndex(0), term: term(0), chain: 0 }, [])
    for (const row of rows) storage.append(packRow(row))
    await storage.close()
    const tables = openTables(join(folder, 'data.mdb'), 'existing')
    try {
      verifyState(tables, DISK_FORMAT)
    } finally {
      await tables.root.close()
    }
  }
  const missing = `entry ${ENTRIES.length - 4} of its log is missing`
  await expect(verifyRows(ENTRIES.slice(0, -5), ENTRIES.slice(-4))).rejects.toThrow(missing)
  await verifyRows(ENTRIES.slice(0, -4), ENTRIES.slice(-4))
})

test('the check of a disk without checksums finds a row with another index, or with unreadable changes', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-tokens-'))
  const tables = openTables(join(folder, 'data.mdb'), 'nosync')
  onTestFinished(() => tables.root.close().then(() => rmSync(folder, { recursive: true })))
  tables.meta.putSync('checkpoint', packMeta({ index: 0, term: 0, chain: 0, place: 'state-a', slices: 0, pairs: 0 }))
  const entry = (changes: unknown) => [1, NOW, '0', changes, 0]
  const usual = entry([['local', '', 'key', {}]])
  tables.log.putSync(1, packMeta([3, 'c1', 1, [usual, usual]]))
  const verifyLastRow = (first: unknown, last: unknown) => () => {
    tables.log.putSync(3, packMeta([3, 'c1', first, [last]]))
    verifyState(tables, EARLIER_DISK_FORMATS.get(3))
  }
  expect(verifyLastRow(3, usual)).not.toThrow()
  expect(verifyLastRow(2, usual)).toThrow('entry 3 of its log is missing')
  expect(verifyLastRow(3, entry(7))).toThrow(TypeError)
  expect(verifyLastRow(3, entry([7]))).toThrow(TypeError)
})

test('the MAC of a token is the HMAC of node:crypto, for data of any length', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200, size: 'max' }), (data) => {
      expect(Buffer.from(crypto.mac(data))).toEqual(createHmac('sha256', KEYS.indexKey).update(data).digest())
    }),
  )
})
