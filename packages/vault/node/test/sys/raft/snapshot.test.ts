import type { JsonObject, VaultReply } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { firstUnsealKey } from '../../../dist/sys/seal/key-shares.js'
import { NodeGroup, withConfig } from '../../node-group.ts'
import { oneNode, type OneNode } from '../../one-node.ts'
import { makeToken, writesOf } from '../../reply-parts.ts'

const SNAPSHOT = 'sys/storage/raft/snapshot'
const save = (node: OneNode): JsonObject => JSON.parse(node.ask('GET', SNAPSHOT).text?.body ?? '') as JsonObject
const restore = (node: OneNode, snapshot: JsonObject, force = ''): VaultReply =>
  node.ask('POST', SNAPSHOT + force, snapshot)

describe('a snapshot', () => {
  it('brings back what was stored, in one entry', () => {
    const node = oneNode()
    const kept = makeToken(node, { policies: ['default'] })
    node.ask('PUT', 'secret/data/a', { data: { x: 1 } })
    const snapshot = save(node)
    const later = makeToken(node, { policies: ['default'] })
    node.ask('PUT', 'secret/data/a', { data: { x: 2 } })
    node.ask('POST', 'sys/mounts/kv', { type: 'kv' })
    expect(writesOf(node, () => expect(restore(node, snapshot).status).toBe(204))).toBe(1)
    expect(node.ask('GET', 'secret/data/a').body).toMatchObject({ data: { data: { x: 1 }, metadata: { version: 1 } } })
    expect(node.ask('GET', 'sys/mounts/kv').status).toBe(400)
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, kept).status).toBe(200)
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, later).status).toBe(403)
  })

  it('with other unseal keys is restored only by force', () => {
    const node = oneNode()
    const snapshot = { ...save(node), seal: 'other' }
    expect(restore(node, snapshot)).toMatchObject({
      status: 400,
      body: { errors: [expect.stringMatching(/^could not verify hash file/)] },
    })
    expect(restore(node, snapshot, '-force').status).toBe(204)
    expect(restore(node, {}, '-force').status).toBe(400)
  })

  it('that no node could read is rejected', () => {
    const node = oneNode()
    const snapshot = save(node)
    const values = snapshot['values'] as JsonObject
    for (const unreadable of [{}, { ...values, 'core/mounts/kv|': 5 }, { ...values, 'sys/token/id/h1': {} }])
      expect(restore(node, { ...snapshot, values: unreadable }, '-force').status).toBe(400)
    expect(node.ask('GET', 'sys/key-status').status).toBe(200)
  })

  it('that the disk has no room for changes nothing', () => {
    const group = new NodeGroup()
    const snapshot = JSON.parse(group.ask(0, 'GET', SNAPSHOT).reply.text?.body ?? '') as JsonObject
    Object.assign(group.crypto, { describeMissingRoom: () => 'the disk is full' })
    const { lastIndex } = group.node(0).raft.log
    expect(group.ask(0, 'POST', SNAPSHOT, { json: snapshot }).reply).toMatchObject({
      status: 500,
      body: { errors: ['the restore failed, and the data is unchanged: the disk is full'] },
    })
    expect(group.node(0).raft.log.lastIndex).toBe(lastIndex)
  })

  // The rule is docs/vault/system.md#raft-snapshot.
  it('comes from the active node: a standby redirects there', () => {
    const group = new NodeGroup()
    expect(group.ask(1, 'GET', SNAPSHOT).reply).toMatchObject({ status: 307, redirectTo: 'n0' })
  })

  it('needs raft storage', () => {
    expect(oneNode(withConfig({ storage: 'consul' })).ask('GET', SNAPSHOT)).toMatchObject({
      status: 400,
      body: { errors: ['raft storage is not in use'] },
    })
  })
})

describe('a snapshot with keys', () => {
  const KEYS = { indexKey: '0f8fad5b-d9cb-469f-a165-70867728950e', sealKey: 'a'.repeat(64), saltKey: 'b'.repeat(64) }
  function nodeWith(fields: object, rootToken: string | null = null): OneNode {
    const node = oneNode(undefined, rootToken)
    Object.assign(node.state, fields)
    return node
  }

  it('has format 3, and its digest covers the keys', () => {
    const node = nodeWith({ keys: KEYS })
    const snapshot = save(node)
    expect(snapshot).toMatchObject({ format: 3, identity: { cluster: 'test-cluster', keys: KEYS } })
    const identity = { ...(snapshot['identity'] as JsonObject), keys: { ...KEYS, sealKey: 'c'.repeat(64) } }
    expect(restore(node, { ...snapshot, identity }, '-force').body).toMatchObject({
      errors: [expect.stringContaining('does not match its digest')],
    })
    expect(restore(node, { ...snapshot, format: 4 }).body).toMatchObject({
      errors: [expect.stringContaining('has format 4, and this version restores 1 to 3')],
    })
  })

  it('is not foreign after a rekey, so a forced restore is one entry of the log', () => {
    const node = nodeWith({ keys: KEYS })
    const snapshot = save(node)
    const { nonce = '' } = node.ask('PUT', 'sys/rekey/init', { secret_shares: 3, secret_threshold: 2 }).body ?? {}
    expect(node.ask('PUT', 'sys/rekey/update', { key: firstUnsealKey(node.crypto), nonce }).status).toBe(200)
    expect(restore(node, snapshot).status).toBe(400)
    expect(writesOf(node, () => expect(restore(node, snapshot, '-force').status).toBe(204))).toBe(1)
    expect(node.ask('GET', 'sys/seal-status').body).toMatchObject({ sealed: false, n: 1 })
  })

  it('leaves the root tokens and the seal to a node that cannot adopt the keys, and warns', () => {
    const source = nodeWith({ keys: KEYS, cluster: 'other-cluster' }, 'other-root')
    source.ask('PUT', 'secret/data/a', { data: { x: 1 } })
    const node = oneNode(undefined, 'own-root')
    const child = makeToken(node, { policies: ['root'], ttl: '1h' })
    const plain = makeToken(node, { policies: ['default'] })
    const { nonce = '' } = node.ask('PUT', 'sys/rekey/init', { secret_shares: 3, secret_threshold: 2 }).body ?? {}
    node.ask('PUT', 'sys/rekey/update', { key: firstUnsealKey(node.crypto), nonce })
    expect(restore(node, save(source), '-force')).toMatchObject({
      status: 204,
      headers: { 'X-Fourtwelve-Warning': expect.stringMatching(/a simulation cannot adopt.*logins are lost/) },
    })
    expect(node.ask('GET', 'sys/seal-status').body).toMatchObject({ sealed: false, n: 3 })
    expect(node.ask('GET', 'secret/data/a', undefined, child).body).toMatchObject({ data: { data: { x: 1 } } })
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, plain).status).toBe(403)
    expect(node.ask('POST', 'auth/token/revoke-self').status).toBe(204)
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, child).status).toBe(403)
  })
})

describe('members of the raft cluster', () => {
  it('are fixed, and the response says that this is not Vault', () => {
    const { body } = oneNode().ask('POST', 'sys/storage/raft/remove-peer', { server_id: 'n0' })
    expect(JSON.stringify(body)).toContain('not simulated')
  })

  it('that play uninitialized join, and are sealed then', () => {
    const node = oneNode()
    node.happen({ kind: 'condition', condition: 'uninitialized' })
    const joined = node.ask('POST', 'sys/storage/raft/join', { leader_api_addr: 'http://n0:8200' }, null)
    expect(joined).toMatchObject({ status: 200, body: { joined: true } })
    expect(node.ask('GET', 'sys/seal-status').body).toMatchObject({ initialized: true, sealed: true })
  })
})
