/** Snapshots that a node refuses, and those that come from another cluster. */

import { term, nodeId, vaultRequest, type ClusterId, type JsonObject, type RequestBody } from '@fourtwelve/protocol'
import { bootstrapCluster, bootstrapNode, step, type SavedKeys } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { describe, expect, test } from 'vitest'
import { performAlone } from '../../../dist/perform-alone.js'
import { BEGINS_AT, post, withConfig } from '../../node-group.ts'
import { oneNode } from '../../one-node.ts'
import { part } from '../../reply-parts.ts'
import { TwoClusters } from '../../replication/two-clusters.ts'
import { summarize, testRefusals } from '../../tables.ts'
import { createTestCrypto } from '../../test-crypto.ts'

const SNAPSHOT = 'sys/storage/raft/snapshot'
const FORCE = `${SNAPSHOT}-force`

const createKeys = (digit: string): SavedKeys => ({
  indexKey: '00000000-0000-0000-0000-000000000000',
  sealKey: digit.repeat(64),
  saltKey: digit.repeat(64),
})

/** Starts a node that stores its name in a secret. Only the nodes of a live cluster know their keys. */
function start(name: string, keys?: SavedKeys) {
  const [crypto, id] = [createTestCrypto(), nodeId(0)]
  const founding = { cluster: name as ClusterId, clusterName: name, catalog: CATALOG, term: term(1) }
  const options = { ...founding, config: withConfig({}), ...(keys && { keys }) }
  const { entries } = bootstrapCluster(options, name, [post('secret/data/a', { data: { name } })], BEGINS_AT, crypto)
  const node = bootstrapNode({ ...options, id, nodes: [id], active: id }, entries, BEGINS_AT, crypto)
  const send = (path: string, body?: RequestBody) => {
    const request = vaultRequest(body ? 'POST' : 'GET', path, { token: name, ...(body && { body }) })
    const effects = step(node, { kind: 'request', id: 1, request }, BEGINS_AT, crypto)
    const [served] = performAlone(node, effects, BEGINS_AT, crypto).replies
    if (served === undefined) throw new Error(`${path} got no response`)
    return { ...served.reply, adopted: effects.find((effect) => effect.kind === 'adopt')?.foreign }
  }
  return {
    send,
    save: () => JSON.parse(send(SNAPSHOT).text?.body ?? '') as JsonObject,
    restore: (path: string, value: JsonObject) => send(path, { kind: 'json', value }),
    readName: () => part(send('secret/data/a'), 'data.data.name'),
  }
}

describe('refusals', () => {
  const snapshot = start('old').save()
  const formats = 'and this version restores 1 to 3: use the version that saved it'
  // prettier-ignore
  testRefusals(oneNode(), [
    [FORCE, { format: 4 }, 400, `the snapshot has format 4, ${formats}`],
    [FORCE, { format: 'x' }, 400, `the snapshot has an unknown format, ${formats}`],
    [FORCE, { values: {} }, 400, 'the body is not a snapshot of fourtwelve'],
    [FORCE, { ...snapshot, digest: 0 }, 400, 'the snapshot does not match its digest: restore one that fourtwelve has saved, unchanged'],
  ])

  test.each([
    ['too-large', 413, /^a snapshot has at most \d+ MiB/],
    ['invalid', 400, /^the body is damaged/],
  ] as const)('an archive that is %s gets %i', (unpacked, status, error) => {
    const reply = start('new').send(FORCE, { kind: 'snapshot', unpack: () => unpacked })
    expect(summarize(reply)).toEqual([status, expect.stringMatching(error)])
  })

  test('a snapshot with invalid keys is refused', () => {
    const reply = start('new').restore(FORCE, start('old', createKeys('x')).save())
    expect(summarize(reply)).toEqual([400, 'the body is not a snapshot of fourtwelve'])
  })

  test('clusters that replicate take no snapshot of another cluster', () => {
    const { reply } = new TwoClusters().ask('east/n0', 'POST', FORCE, { body: snapshot })
    expect(summarize(reply)).toEqual([400, expect.stringMatching(/^the snapshot has the keys of another cluster/)])
  })
})

test('a node asks its runtime to adopt the keys of a foreign snapshot, if it is forced', () => {
  const [snapshot, node] = [start('old', createKeys('1')).save(), start('new', createKeys('2'))]
  expect(node.restore(SNAPSHOT, snapshot)).toMatchObject({ status: 400, adopted: undefined })
  const { status, adopted } = node.restore(FORCE, snapshot)
  expect([status, adopted]).toMatchObject([204, { cluster: 'old', clusterName: 'old', keys: createKeys('1') }])
  expect(JSON.stringify(adopted?.values)).toContain('"name":"old"')
  expect(node.readName()).toBe('new')
})

test('a node with keys restores its own snapshot itself', () => {
  const node = start('new', createKeys('1'))
  const snapshot = node.save()
  node.restore('secret/data/a', { data: { name: 'changed' } })
  expect(node.restore(SNAPSHOT, snapshot)).toMatchObject({ status: 204, adopted: undefined })
  expect(node.readName()).toBe('new')
})

test.each([
  ['the snapshot', undefined, createKeys('2'), /lacks its keys/],
  ['the node', createKeys('1'), undefined, /a simulation cannot adopt/],
])('if %s has no keys, the data is restored and the root token stays', (_, ofSnapshot, ofNode, note) => {
  const node = start('new', ofNode)
  const { status, headers, adopted } = node.restore(FORCE, start('old', ofSnapshot).save())
  expect([status, adopted, node.readName()]).toEqual([204, undefined, 'old'])
  expect(JSON.stringify(headers)).toMatch(note)
})
