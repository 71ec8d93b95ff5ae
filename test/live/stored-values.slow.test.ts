/** Any text comes back unchanged from the bundle, whose decoder of MessagePack differs from that of the sources. */

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import * as fc from 'fast-check'
import type * as Library from 'fourtwelve'
import { expect, inject, onTestFinished, test, vi } from 'vitest'
import { startIn } from '../../packages/fourtwelve/test/start-process.ts'
import { openHistory } from '../../packages/tools/files/dist/history/writer.js'
import { anyCodePoint } from '../kit/any-code-point.ts'
import { createFolder } from '../kit/folders.ts'
import { send } from '../kit/requests.ts'
import { eventually } from '../kit/waiting.ts'
import { runs } from '../kit/random-runs.ts'

// An installation may lack the optional native part of msgpackr.
vi.hoisted(() => Object.assign(process.env, { MSGPACKR_NATIVE_ACCELERATION_DISABLED: 'true' }))

const BOM = '\ufeff'
/** msgpackr decodes a string of more than 64 bytes in another way than a short one. */
const LONG = 'x'.repeat(70)
const AWKWARD = [BOM, '\ufffe', '\ufffd', '\0', '\ud800', '\udc00', '\r\n', '\\', 'ü', '😀', LONG]
const NAMES = ['__proto__', 'constructor', 'toJSON', 'saltedId', BOM + LONG]

const anyText = fc.oneof(
  fc.string({ unit: fc.oneof(fc.constantFrom(...AWKWARD), anyCodePoint), minLength: 1, maxLength: 6 }),
  fc.string({ unit: anyCodePoint, minLength: 1, maxLength: 100, size: 'max' }),
  fc.constantFrom(...NAMES),
)
type Pairs = readonly (readonly [string, string])[]
const anyPairs = fc.uniqueArray(fc.tuple(anyText, anyText), {
  minLength: 1,
  maxLength: 4,
  selector: ([key]) => key.toWellFormed(),
})

/** Like Vault, fourtwelve replaces a lone surrogate with U+FFFD when it parses a request. */
const toStored = (pairs: Pairs): Pairs => pairs.map(([key, value]) => [key.toWellFormed(), value.toWellFormed()])
const expectPairs = (object: unknown, pairs: Pairs): void =>
  expect(new Map(Object.entries(object as object))).toEqual(new Map(toStored(pairs)))

const parseLines = (text: string): Record<string, unknown>[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))

function loadBundle(): typeof Library {
  expect(inject('isBundled')).toBe(true)
  return createRequire(import.meta.url)('../../release/dist/index.cjs') as typeof Library
}

test('keys and values come back on every node, and after a promotion, a restore and a restart', async () => {
  const { startCluster } = loadBundle()
  const options = {
    dataDir: createFolder('fourtwelve-values-'),
    rootToken: 'root',
    lag: '0s',
    switches: { failover: 'quick' },
  }
  const given: Pairs = [
    [BOM + LONG, BOM + LONG],
    ['a\ud800', '\udc00\0'],
  ]
  let cluster = await startCluster({
    ...options,
    given: { secrets: { 'secret/data/given': Object.fromEntries(given) } },
  })
  onTestFinished(() => cluster.stop())
  const reads: ((address: string) => Promise<void>)[] = [
    async (address) => expectPairs((await send(address, 'secret/data/given', { token: 'root' })).data['data'], given),
  ]
  const readEverywhere = async (some = reads): Promise<void> => {
    await cluster.waitUntilApplied('all')
    for (const address of cluster.addresses) for (const read of some) await read(address)
  }

  await fc.assert(
    fc.asyncProperty(anyPairs, async (pairs) => {
      const [name, data] = [`s${reads.length}`, Object.fromEntries(pairs)]
      await send(cluster.url, `secret/data/${name}`, { token: 'root', body: { data } })
      await send(cluster.url, `cubbyhole/${name}`, { token: 'root', body: data })
      const { auth } = await send(cluster.url, 'auth/token/create', { token: 'root', body: { meta: data } })
      await send(cluster.url, `identity/entity/name/${name}`, {
        token: 'root',
        body: {
          metadata: { text: pairs[0]?.[1].slice(0, 99) },
        },
      })
      const read = async (address: string): Promise<void> => {
        expectPairs((await send(address, `secret/data/${name}`, { token: 'root' })).data['data'], pairs)
        expectPairs((await send(address, `cubbyhole/${name}`, { token: 'root' })).data, pairs)
        expectPairs((await send(address, 'auth/token/lookup-self', { token: auth.client_token })).data['meta'], pairs)
        const { metadata } = (await send(address, `identity/entity/name/${name}`, { token: 'root' })).data
        expectPairs(metadata, [['text', pairs[0]?.[1].slice(0, 99) ?? '']])
      }
      await readEverywhere([read])
      reads.push(read)
    }),
    { numRuns: runs(25), examples: [[NAMES.map((name): [string, string] => [name, name])]] },
  )

  const snapshot = 'sys/storage/raft/snapshot'
  const { bytes } = await send(cluster.url, snapshot, { token: 'root' })
  // The promotion decodes all values in this thread, and writes them into a checkpoint.
  await cluster.promote()
  await readEverywhere()
  await send(cluster.url, 'secret/data/given', { token: 'root', body: { data: {} } })
  expect((await send(cluster.url, snapshot, { token: 'root', body: bytes })).status).toBe(204)
  await cluster.stop()
  cluster = await startCluster(options)
  await eventually(readEverywhere)
})

test('any text in a history is read unchanged, from MessagePack as from JSON', () => {
  const folder = createFolder('fourtwelve-values-')
  const start = startIn(folder)
  const texts = [...NAMES, ...fc.sample(anyText, runs(40))].map((text) => text.toWellFormed())
  const steps = texts.map(() => ({ node: 'n0', post: 'secret/data/a', body: { data: {} } }))
  writeFileSync(join(folder, 'writes.yaml'), JSON.stringify({ steps, expect: { must_happen: ['ok > 0'] } }))
  expect(start('run', 'writes.yaml', '--history', 'writes.ndjson')).toMatchObject({ code: 0 })
  const records = parseLines(readFileSync(join(folder, 'writes.ndjson'), 'utf8'))
  for (const [at, call] of records.filter(({ kind }) => kind === 'call').entries()) call['session'] = texts[at]

  for (const name of ['texts.msgpack', 'texts.ndjson']) {
    const file = join(folder, name)
    const sink = { write: (part: string | Uint8Array) => appendFileSync(file, part), close: () => undefined }
    const history = openHistory(file, { open: () => sink })
    for (const record of records) history.write(record)
    const clients = parseLines(start('export', name).out).flatMap(({ client }) => client ?? [])
    expect(clients, name).toEqual(texts)
  }
})
