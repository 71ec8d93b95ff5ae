/** X-Vault-Index (docs/vault/requests.md#index-check): an unapplied index returns 412 before any other check. */

import { base64, encodeIndexState, fromBase64, utf8, walIndex, type WalIndex } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { createTestCrypto } from '../test-crypto.ts'
import { errorsIn, givenUser, login, NodeGroup, tokenIn, withConfig } from '../node-group.ts'

const MISSING = ['required index state not present']
const crypto = createTestCrypto()

const valueOf = (local: number, replicated = 0, cluster = 'test-cluster'): string =>
  encodeIndexState(crypto, cluster, walIndex(local), walIndex(replicated))

const flipped = (value: string, at: number): string => {
  const bytes = fromBase64(value)
  if (bytes === null) throw new Error(`${value} is no base64`)
  const place = at % bytes.length
  bytes[place] = (bytes[place] ?? 0) ^ 1
  return base64(bytes)
}

/** A standby that is one write behind: the index of that write, and the one before it. */
function oneBehind(group: NodeGroup): { readonly missing: string; readonly met: string; readonly head: WalIndex } {
  const met = valueOf(group.node(1).raft.log.applied)
  const { index } = group.ask(0, 'POST', 'secret/data/a', { json: { data: { n: 1 } } }).reply
  return { missing: index ?? '', met, head: group.active.raft.log.lastIndex }
}

const statusOf = (group: NodeGroup, index: readonly string[], ordinal = 1): number =>
  group.ask(ordinal, 'GET', 'secret/metadata/none', { index }).reply.status

describe('one value', () => {
  test('a write returns the signed index of its last entry', () => {
    const group = new NodeGroup()
    const { missing, head } = oneBehind(group)
    expect(missing).toBe(valueOf(head, head))
  })

  test('it returns 412 until exactly its index is applied, and then succeeds', () => {
    const group = new NodeGroup()
    const { missing, head } = oneBehind(group)
    const refused = group.ask(1, 'GET', 'secret/data/a', { index: [missing] })
    expect(refused.reply).toMatchObject({ status: 412, index: null })
    expect(errorsIn(refused)).toEqual(MISSING)
    group.apply(1, walIndex(head - 1))
    expect(group.ask(1, 'GET', 'secret/data/a', { index: [missing] }).reply.status).toBe(412)
    group.apply(1, head)
    expect(group.ask(1, 'GET', 'secret/data/a', { index: [missing] }).reply.status).toBe(200)
  })

  test('a persisted and committed index is not enough: it must be applied', () => {
    const group = new NodeGroup()
    const { missing, head } = oneBehind(group)
    const { raft } = group.node(1)
    expect([raft.log.persisted, raft.log.committed, raft.log.applied < head]).toEqual([head, head, true])
    expect(statusOf(group, [missing])).toBe(412)
  })

  test('a persisted index that is not committed is not enough either, even after the replication lag', () => {
    const group = new NodeGroup({ standbys: 2 })
    group.begin(0, group.request('POST', 'secret/data/a', { json: { data: {} } }))
    group.flush(0)
    group.deliver(0, 1)
    group.flush(1)
    const { lastIndex } = group.active.raft.log
    group.apply(1, lastIndex)
    expect(group.node(1).raft.log.persisted).toBe(lastIndex)
    expect(statusOf(group, [valueOf(lastIndex)])).toBe(412)
  })

  test('the active node accepts the index of its own writes, committed or not', () => {
    const group = new NodeGroup()
    const { missing } = oneBehind(group)
    expect(statusOf(group, [missing], 0)).toBe(404)
  })

  // The rule is docs/vault/requests.md#active-node-412.
  test('an index beyond the head returns 412 on the active node too', () => {
    const group = new NodeGroup()
    const ahead = valueOf(group.active.raft.log.lastIndex + 1)
    expect(statusOf(group, [ahead], 0)).toBe(412)
  })

  // The rule is docs/vault/replication.md#commit-before-reply.
  test('a 412 never waits: not for a quorum on the active node, and not for the replication lag', () => {
    const group = new NodeGroup()
    group.begin(0, group.request('POST', 'secret/data/a', { json: { data: {} } }))
    const ahead = group.request('GET', 'secret/data/a', { index: ['garbage'] })
    const [active, standby] = [group.begin(0, ahead), group.begin(1, ahead)]
    expect(group.responseTo(standby)?.reply.status).toBe(412)
    expect(group.responseTo(active)?.reply.status).toBe(412)
  })

  test('its replicated index must be applied, too', () => {
    expect(statusOf(new NodeGroup(), [valueOf(1, 1)])).not.toBe(412)
    expect(statusOf(new NodeGroup(), [valueOf(1, 1_000)])).toBe(412)
  })
})

// The rule is docs/vault/requests.md#bad-index-header.
describe('an invalid value', () => {
  const bad: readonly (readonly [string, string])[] = [
    ['malformed', 'garbage'],
    ['empty', ''],
    ['of a foreign cluster', valueOf(1, 0, 'other-cluster')],
    ['with a wrong MAC', flipped(valueOf(1), 60)],
    ['with a changed index', base64(utf8(`v1:test-cluster:0:0:${'0'.repeat(64)}`))],
    ['of another version', base64(utf8(`v2:test-cluster:1:0:${'0'.repeat(64)}`))],
  ]

  test.each(bad)('%s: returns 412 on every node', (_, value) => {
    const group = new NodeGroup()
    for (const ordinal of [0, 1]) expect(statusOf(group, [value], ordinal)).toBe(412)
  })

  test.each(bad)('%s: is ignored with invalid_index: ignore', (_, value) => {
    const group = new NodeGroup({ config: withConfig({ invalid_index: 'ignore' }) })
    for (const ordinal of [0, 1]) expect(statusOf(group, [value], ordinal)).toBe(404)
  })

  test('with one changed bit, anywhere, returns 412', () => {
    const group = new NodeGroup()
    const good = valueOf(1)
    expect(statusOf(group, [good])).toBe(404)
    fc.assert(fc.property(fc.nat(200), (at) => statusOf(group, [flipped(good, at)]) === 412))
  })
})

// The rule is docs/vault/requests.md#several-index-headers.
describe('several values', () => {
  test('by default all must be applied, in any order', () => {
    const group = new NodeGroup()
    const { missing, met } = oneBehind(group)
    expect(statusOf(group, [met, met])).toBe(404)
    expect(statusOf(group, [met, missing])).toBe(412)
    expect(statusOf(group, [missing, met])).toBe(412)
    expect(statusOf(group, [met, 'garbage'])).toBe(412)
  })

  test('multiple_indexes: any needs one of them', () => {
    const group = new NodeGroup({ config: withConfig({ multiple_indexes: 'any' }) })
    const { missing, met } = oneBehind(group)
    expect(statusOf(group, [missing, met])).toBe(404)
    expect(statusOf(group, ['garbage', met])).toBe(404)
    expect(statusOf(group, [missing, missing])).toBe(412)
    expect(statusOf(group, ['garbage'])).toBe(412)
  })

  test('an ignored value does not count as applied with `any`', () => {
    const group = new NodeGroup({ config: withConfig({ multiple_indexes: 'any', invalid_index: 'ignore' }) })
    const { missing, met } = oneBehind(group)
    expect(statusOf(group, ['garbage', missing])).toBe(412)
    expect(statusOf(group, ['garbage', met])).toBe(404)
    expect(statusOf(group, ['garbage'])).toBe(404)
  })
})

describe('the order of the checks', () => {
  test('the index is checked before the token: a request without one returns 412', () => {
    const group = new NodeGroup()
    const { missing } = oneBehind(group)
    for (const token of [null, 'unknown', 'hvs.CAESbroken']) {
      expect(group.ask(1, 'GET', 'secret/data/a', { index: [missing], token }).reply.status).toBe(412)
    }
  })

  test('an unapplied index returns 412 even under new_token, because the header is checked first', () => {
    const group = new NodeGroup({ config: withConfig({}, { allow_forwarding_via_token: 'new_token' }) })
    const created = group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['root'], ttl: '1h' } })
    const fresh = group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['default'] } })
    const response = group.ask(1, 'GET', 'auth/token/lookup-self', {
      token: tokenIn(fresh),
      index: [created.reply.index ?? ''],
    })
    expect(response.reply.status).toBe(412)
    expect(response.served.forwarded).toBeNull()
  })

  test('it is checked before a login', () => {
    const group = new NodeGroup({ given: givenUser() })
    const { missing } = oneBehind(group)
    expect(group.send(1, login('pw', { index: [missing] })).reply.status).toBe(412)
  })

  test('it is checked before policies and before the path', () => {
    const group = new NodeGroup()
    const { missing } = oneBehind(group)
    expect(group.ask(1, 'GET', 'no/such/mount', { index: [missing] }).reply.status).toBe(412)
  })

  test('it is checked before a trailing slash, an invalid body and an invalid list parameter', () => {
    const group = new NodeGroup()
    const { missing } = oneBehind(group)
    const index = [missing]
    expect(group.ask(1, 'POST', 'secret/data/a/', { index, json: {} }).reply.status).toBe(400)
    expect(group.ask(1, 'POST', 'secret/data/a', { index, body: { kind: 'bad' } }).reply.status).toBe(400)
    expect(group.ask(1, 'GET', 'secret/metadata', { index, query: { list: 'banana' } }).reply.status).toBe(400)
  })
})

test('community: every index is accepted', () => {
  const group = new NodeGroup({ config: withConfig({ edition: 'community' }) })
  for (const ordinal of [0, 1]) expect(statusOf(group, ['garbage', valueOf(10_000)], ordinal)).toBe(404)
})

// The rule is docs/vault/replication.md#consul-storage.
test('consul: the index state counts, which lags behind what reads return', () => {
  const group = new NodeGroup({ config: withConfig({ storage: 'consul' }) })
  const { missing } = oneBehind(group)
  const read = (index: readonly string[]): number => group.ask(1, 'GET', 'secret/data/a', { index }).reply.status
  expect(read([])).toBe(200)
  expect(read([missing])).toBe(412)
  group.apply(1)
  expect(read([missing])).toBe(200)
})
