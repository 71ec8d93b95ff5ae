/** What a client can take from one cluster to another (docs/vault/replication.md#performance-replication). */

import { decodeIndexState, type IndexState, type JsonObject } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { post, withConfig } from '../node-group.ts'
import { part, textAt } from '../reply-parts.ts'
import { SECOND, TwoClusters, type Ask } from './two-clusters.ts'

const SECRET = 'secret/data/app'
const POLICY = post('sys/policies/acl/reader', { policy: 'path "secret/*" { capabilities = ["read"] }' })
const GIVEN = [POLICY, post(SECRET, { data: { value: 'first' } })]

const started = (config = withConfig({})): TwoClusters => {
  const clusters = new TwoClusters(GIVEN, config)
  clusters.wait(SECOND)
  return clusters
}
const createToken = (clusters: TwoClusters, node: string, body: Ask['body'] = {}): string =>
  textAt(
    clusters.ask(node, 'POST', 'auth/token/create', { body: { policies: ['reader'], ...body } }).reply,
    'auth.client_token',
  )
const statusOf = (clusters: TwoClusters, node: string, ask: Ask): number =>
  clusters.ask(node, 'GET', SECRET, ask).reply.status
const write = (value: string): Ask => ({ body: { data: { value } } })
const indexOf = (text: string | null): string => text ?? ''

describe('a service token in another cluster', () => {
  it('is refused: 412 until the log there is as long as its index, then 403', () => {
    const clusters = started()
    for (let at = 0; at < 30; at++) createToken(clusters, 'east/n0')
    const token = createToken(clusters, 'east/n0')
    expect(statusOf(clusters, 'west/n0', { token })).toBe(412)
    for (let at = 0; at < 60; at++) createToken(clusters, 'west/n0')
    expect(statusOf(clusters, 'west/n0', { token })).toBe(403)
    expect(statusOf(clusters, 'east/n0', { token })).toBe(200)
  })

  it('is a 403 at once with `foreign_token: 403`', () => {
    const clusters = started(withConfig({ foreign_token: '403' }))
    for (let at = 0; at < 30; at++) createToken(clusters, 'east/n0')
    const token = createToken(clusters, 'east/n0')
    expect([statusOf(clusters, 'west/n0', { token }), statusOf(clusters, 'east/n1', { token })]).toEqual([403, 200])
  })

  it('stays valid at home with `foreign_token: 403`, if a node has first seen it in a body', () => {
    const clusters = started(withConfig({ foreign_token: '403' }))
    const token = createToken(clusters, 'east/n0')
    const { status } = clusters.ask('east/n0', 'POST', 'sys/capabilities', { body: { token, paths: [SECRET] } }).reply
    expect([status, statusOf(clusters, 'east/n0', { token })]).toEqual([200, 200])
  })
})

describe('a batch token in another cluster', () => {
  it('works if it is an orphan', () => {
    const clusters = started()
    const token = createToken(clusters, 'east/n0', { type: 'batch', no_parent: true })
    expect(['east/n1', 'west/n0', 'west/n1'].map((node) => statusOf(clusters, node, { token }))).toEqual([
      200, 200, 200,
    ])
  })

  it('does not work if it has a parent, which stays in its cluster', () => {
    const clusters = started()
    const parent = createToken(clusters, 'east/n0', { policies: ['root'] })
    const body = { type: 'batch', policies: ['reader'] }
    const { reply } = clusters.ask('east/n0', 'POST', 'auth/token/create', { token: parent, body })
    const token = textAt(reply, 'auth.client_token')
    expect([statusOf(clusters, 'east/n0', { token }), statusOf(clusters, 'west/n0', { token })]).toEqual([200, 403])
  })

  it('works when the key that sealed it has arrived', () => {
    const clusters = started()
    clusters.hold()
    clusters.ask('east/n0', 'POST', 'sys/rotate')
    const token = createToken(clusters, 'east/n0', { type: 'batch', no_parent: true })
    expect(statusOf(clusters, 'west/n0', { token })).toBe(403)
    clusters.release()
    expect(statusOf(clusters, 'west/n0', { token })).toBe(200)
  })
})

describe('X-Vault-Index in another cluster', () => {
  it('of the primary is compared with what the secondary has copied', () => {
    const clusters = started()
    clusters.hold()
    const index = [indexOf(clusters.ask('east/n0', 'POST', SECRET, write('second')).reply.index)]
    expect(statusOf(clusters, 'west/n0', {})).toBe(200)
    expect(['west/n0', 'west/n1'].map((node) => statusOf(clusters, node, { index }))).toEqual([412, 412])
    clusters.release()
    expect(['west/n0', 'west/n1'].map((node) => statusOf(clusters, node, { index }))).toEqual([200, 200])
  })

  it('of the primary is foreign with `primary_index: foreign`', () => {
    const clusters = started(withConfig({ primary_index: 'foreign' }))
    const index = [indexOf(clusters.ask('east/n0', 'POST', SECRET, write('second')).reply.index)]
    expect(statusOf(clusters, 'west/n0', { index })).toBe(412)
  })

  it('of the secondary is foreign to the primary', () => {
    const clusters = started()
    const index = [indexOf(clusters.ask('west/n0', 'POST', SECRET, write('second')).reply.index)]
    expect([statusOf(clusters, 'east/n0', { index }), statusOf(clusters, 'west/n0', { index })]).toEqual([412, 200])
  })

  // The rule is docs/vault/replication.md#secondary-index.
  it('of a write through the secondary has the index of the primary, too', () => {
    const clusters = started()
    const { reply } = clusters.ask('west/n1', 'POST', SECRET, write('second'))
    const state = decodeIndexState(indexOf(reply.index)) as IndexState
    expect(state.clusterId).toBe('west-id')
    expect(Number(state.replicatedIndex)).toBe(clusters.node('east/n0').raft.log.lastIndex)
    expect(Number(state.localIndex)).toBeLessThanOrEqual(clusters.node('west/n0').localIndex)
  })
})

// The rules are docs/vault/replication.md#secondary-writes and docs/vault/replication.md#secondary-logins.
describe('a write at a secondary', () => {
  it('waits for its copy for two seconds, and then warns', () => {
    const clusters = started()
    clusters.hold()
    const request = clusters.send('west/n0', 'POST', SECRET, write('second'))
    expect(clusters.reply(request)).toBeNull()
    clusters.wait(SECOND)
    expect(clusters.reply(request)).toBeNull()
    clusters.wait(SECOND)
    const reply = clusters.reply(request)?.reply
    expect(reply?.status).toBe(200)
    expect(JSON.stringify(reply?.body?.['warnings'])).toContain(
      'Timeout hit while waiting for local replicated cluster',
    )
    expect(part(clusters.ask('east/n0', 'GET', SECRET).reply, 'data.data.value')).toBe('second')
  })

  it('fails while its primary cannot be reached, and reads go on', () => {
    const clusters = started()
    clusters.cut()
    clusters.wait((5 * SECOND) as typeof SECOND)
    expect(clusters.ask('west/n0', 'POST', SECRET, write('second')).reply.status).toBe(500)
    expect(statusOf(clusters, 'west/n0', {})).toBe(200)
    expect(statusOf(clusters, 'west/n0', { token: createToken(clusters, 'west/n0') })).toBe(200)
    clusters.heal()
    clusters.wait(SECOND)
    expect(clusters.ask('west/n0', 'POST', SECRET, write('second')).reply.status).toBe(200)
  })

  it('stays there if its mount is local', () => {
    const clusters = started()
    clusters.ask('west/n0', 'POST', 'sys/mounts/here', { body: { type: 'kv', local: true } })
    const { served } = clusters.ask('west/n0', 'POST', 'here/a', { body: { value: 1 } })
    expect(served.servedBy).toBe('west/n0')
    expect(['west/n1', 'east/n0'].map((node) => clusters.ask(node, 'GET', 'here/a').reply.status)).toEqual([200, 404])
  })

  it('counts a use of a secret id on the primary, and logs in with a token of its own', () => {
    const clusters = started()
    const given = (body: JsonObject): Ask => ({ body })
    clusters.ask('east/n0', 'POST', 'sys/auth/approle', given({ type: 'approle' }))
    clusters.ask('west/n0', 'POST', 'auth/approle/role/ci', given({ token_policies: 'reader', secret_id_num_uses: 2 }))
    const roleId = part(clusters.ask('west/n0', 'GET', 'auth/approle/role/ci/role-id').reply, 'data.role_id') ?? ''
    const secretId =
      part(clusters.ask('west/n1', 'POST', 'auth/approle/role/ci/secret-id').reply, 'data.secret_id') ?? ''
    const login = (node: string) =>
      clusters.ask(node, 'POST', 'auth/approle/login', { token: null, body: { role_id: roleId, secret_id: secretId } })
    const token = textAt(login('west/n1').reply, 'auth.client_token')
    expect([
      statusOf(clusters, 'west/n1', { token }),
      login('east/n0').reply.status,
      login('west/n0').reply.status,
    ]).toEqual([200, 200, 400])
    expect([412, 403]).toContain(statusOf(clusters, 'east/n0', { token }))
  })
})

// The rule is docs/vault/replication.md#secondary-logins.
describe('a token of a secondary for a new entity', () => {
  it.each(['west/n0', 'west/n1'])('is created there, after the primary has created the entity: %s', (node) => {
    const clusters = started()
    const role = { allowed_entity_aliases: ['ann'], allowed_policies: ['reader'] }
    clusters.ask('east/n0', 'POST', 'auth/token/roles/ci', { body: role })
    const body = { entity_alias: 'ann', policies: ['reader'] }
    const { reply } = clusters.ask(node, 'POST', 'auth/token/create/ci', { body })
    const token = textAt(reply, 'auth.client_token')
    expect(textAt(reply, 'auth.entity_id')).not.toBe('')
    expect(['west/n0', 'west/n1'].map((one) => statusOf(clusters, one, { token }))).toEqual([200, 200])
  })
})

// The rule is docs/vault/replication.md#paths-filter.
describe('a paths filter', () => {
  it('hides a mount from the secondary, until it is deleted', () => {
    const clusters = started()
    const filter = 'sys/replication/performance/primary/paths-filter/west'
    clusters.ask('east/n0', 'POST', filter, { body: { mode: 'deny', paths: ['secret/'] } })
    clusters.wait(SECOND)
    const statuses = (): readonly number[] =>
      ['east/n0', 'west/n0', 'west/n1'].map((node) => statusOf(clusters, node, {}))
    expect(statuses()).toEqual([200, 404, 404])
    clusters.ask('east/n0', 'POST', SECRET, write('second'))
    expect(clusters.node('west/n0').store.size).toBeLessThan(clusters.node('east/n0').store.size)
    clusters.ask('east/n0', 'DELETE', filter)
    // To the secondary, it is a new KV version 2 mount, which takes another second.
    clusters.wait(SECOND)
    clusters.wait(SECOND)
    expect(statuses()).toEqual([200, 200, 200])
    expect(part(clusters.ask('west/n1', 'GET', SECRET).reply, 'data.data.value')).toBe('second')
  })
})

// The rule is docs/vault/replication.md#performance-promotion.
describe('a promotion', () => {
  it('makes the secondary the primary, and the former primary follows it', () => {
    const clusters = started()
    const replication = (node: string, path: string, body: Ask['body'] = {}): number =>
      clusters.ask(node, 'POST', `sys/replication/performance/${path}`, { body }).reply.status
    expect(replication('east/n0', 'primary/demote')).toBeLessThan(300)
    expect(clusters.ask('west/n0', 'POST', SECRET, write('lost')).reply.status).toBe(500)
    expect(clusters.ask('east/n0', 'POST', SECRET, write('lost')).reply.status).toBe(500)
    expect(replication('west/n0', 'secondary/promote')).toBeLessThan(300)
    expect(clusters.ask('west/n1', 'POST', SECRET, write('second')).reply.status).toBe(200)
    const addresses = { update_primary_addrs: ['https://n1.west:8201'] }
    expect(replication('east/n1', 'secondary/update-primary', addresses)).toBeLessThan(300)
    clusters.wait(SECOND)
    const read = (): unknown => part(clusters.ask('east/n1', 'GET', SECRET).reply, 'data.data.value')
    expect(read()).toBe('second')
    expect(clusters.ask('east/n1', 'POST', SECRET, write('third')).served.servedBy).toBe('west/n0')
    expect(read()).toBe('third')
  })

  it('is refused by a cluster that is no secondary', () => {
    const { reply } = started().ask('east/n0', 'POST', 'sys/replication/performance/secondary/promote')
    expect(reply).toMatchObject({ status: 400, body: { errors: ['this cluster is not a performance secondary'] } })
  })
})

// The rule is docs/vault/system.md#replication-status.
describe('sys/replication/performance/status', () => {
  it('has the indexes that operators compare', () => {
    const clusters = started()
    const status = (node: string) =>
      clusters.ask(node, 'GET', 'sys/replication/performance/status', { token: null }).reply
    expect(part(status('east/n0'), 'data')).toMatchObject({
      mode: 'primary',
      known_secondaries: ['west'],
      state: 'running',
    })
    expect(part(status('west/n0'), 'data')).toMatchObject({
      mode: 'secondary',
      secondary_id: 'west',
      state: 'stream-wals',
    })
    expect(part(status('west/n1'), 'data.last_remote_wal')).toBe(part(status('east/n0'), 'data.last_performance_wal'))
    clusters.hold()
    clusters.ask('east/n0', 'POST', SECRET, write('second'))
    expect(Number(part(status('west/n1'), 'data.last_remote_wal'))).toBeLessThan(
      Number(part(status('east/n0'), 'data.last_performance_wal')),
    )
  })
})

describe('the replication canary', () => {
  it('of a secondary is that of its primary', () => {
    const clusters = started(withConfig({}, { replication_canary_write_interval_seconds: 1 }))
    clusters.hold()
    clusters.wait((3 * SECOND) as typeof SECOND)
    const { reply } = clusters.ask('west/n0', 'GET', 'sys/health', { token: null })
    const age = Number(part(reply, 'replication_primary_canary_age_ms'))
    expect([part(reply, 'replication_performance_mode'), age >= 3000, age < 5000]).toEqual(['secondary', true, true])
  })
})
