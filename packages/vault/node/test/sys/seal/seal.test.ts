import { DEFAULT_SERVER_CONFIG, seconds, type JsonObject, type VaultReply } from '@fourtwelve/protocol'
import { beforeEach, describe, expect, it } from 'vitest'
import { firstUnsealKey } from '../../../dist/sys/seal/key-shares.js'
import { NodeGroup, withConfig } from '../../node-group.ts'
import { oneNode, type OneNode } from '../../one-node.ts'
import { electionGroup, withElections } from '../../../../raft/test/election-group.ts'
import { makeToken, part, textAt } from '../../reply-parts.ts'

let node: OneNode
beforeEach(() => {
  node = oneNode()
})

const unseal = (body: JsonObject): VaultReply => node.ask('PUT', 'sys/unseal', body, null)
const rejection = (status: number, error: string): object => ({ status, body: { errors: [error] } })
const WRONG_KEY = Buffer.alloc(32).toString('base64')

// The rule is docs/vault/system.md#seal-status.
describe('sys/seal', () => {
  it('seals the node until the unseal key is given, in base64 or hexadecimal', () => {
    const key = firstUnsealKey(node.crypto)
    for (const text of [key, Buffer.from(key, 'base64').toString('hex')]) {
      expect(node.ask('PUT', 'sys/seal').status).toBe(204)
      expect(node.ask('GET', 'sys/health').status).toBe(503)
      expect(node.ask('GET', 'secret/data/a')).toMatchObject(rejection(503, 'Vault is sealed'))
      expect(node.ask('PUT', 'sys/seal', {}, null).status).toBe(204)
      expect(unseal({ key: text })).toMatchObject({ status: 200, body: { sealed: false, t: 1, n: 1, progress: 0 } })
      expect(node.ask('GET', 'sys/health').status).toBe(200)
    }
  })

  it('needs a token with sudo', () => {
    expect(node.ask('PUT', 'sys/seal', {}, null)).toMatchObject(rejection(403, 'permission denied'))
    node.ask('PUT', 'sys/policies/acl/p', { policy: 'path "sys/seal" { capabilities = ["update"] }' })
    const token = makeToken(node, { policies: ['p'] })
    expect(node.ask('PUT', 'sys/seal', {}, token).status).toBe(403)
    node.ask('PUT', 'sys/policies/acl/p', { policy: 'path "sys/seal" { capabilities = ["update", "sudo"] }' })
    expect(node.ask('PUT', 'sys/seal', {}, token).status).toBe(204)
  })

  it('rejects the tokens of a disabled entity', () => {
    node.ask('PUT', 'sys/policies/acl/p', { policy: 'path "sys/seal" { capabilities = ["update", "sudo"] }' })
    node.ask('POST', 'sys/auth/up', { type: 'userpass' })
    node.ask('POST', 'auth/up/users/ann', { password: 'pw', token_policies: 'p' })
    const login = node.ask('POST', 'auth/up/login/ann', { password: 'pw' }, null)
    node.ask('POST', `identity/entity/id/${textAt(login, 'auth.entity_id')}`, { disabled: true })
    expect(node.ask('PUT', 'sys/seal', {}, textAt(login, 'auth.client_token')).status).toBe(403)
  })

  it('on the active node makes the others elect one, and a sealed node is never elected', () => {
    const group = electionGroup(2)
    const seal = (ordinal: number): unknown => group.ask(ordinal, 'PUT', 'sys/seal').reply
    expect(seal(1)).toMatchObject(rejection(500, 'vault cannot seal when in standby mode; please restart instead'))
    expect(seal(0)).toMatchObject({ status: 204 })
    const second = group.elect()
    expect(second).not.toBe(0)
    expect(group.ask(second, 'PUT', 'secret/data/a', { json: { data: {} } }).reply.status).toBe(200)
    expect(seal(second)).toMatchObject({ status: 204 })
    const third = group.elect()
    expect(third).toBe(3 - second)
    expect(seal(third)).toMatchObject({ status: 204 })
    group.live(seconds(60))
    expect(group.activeOrdinal).toBeNull()
    group.ask(0, 'PUT', 'sys/unseal', { json: { key: firstUnsealKey(group.crypto) } })
    expect(group.elect()).toBe(0)
    expect(group.ask(0, 'GET', 'secret/data/a').reply.status).toBe(200)
  })
})

describe('sys/unseal', () => {
  it.each([
    [{}, "'key' must be specified in request body as JSON, or 'reset' set to true"],
    [{ key: '!!' }, "'key' must be a valid hex or base64 string"],
    [{ key: 'abcd' }, 'invalid key: key is shorter than minimum 16 bytes'],
    [{ reset: true }, 'vault is unsealed'],
  ])('rejects %j', (body, error) => {
    expect(unseal(body)).toMatchObject(rejection(400, error))
  })

  it('rejects a wrong key, and stays sealed', () => {
    node.ask('PUT', 'sys/seal')
    const { status, body } = unseal({ key: WRONG_KEY })
    expect(status).toBe(400)
    expect(JSON.stringify(body)).toContain('invalid key')
    expect(node.ask('GET', 'sys/seal-status').body).toMatchObject({ sealed: true, progress: 0 })
  })
})

describe('sys/init', () => {
  const KEYS = { secret_shares: 3, secret_threshold: 2 }

  it('gives a node that plays uninitialized new key shares and a root token, and leaves it sealed', () => {
    node.happen({ kind: 'condition', condition: 'uninitialized' })
    expect(unseal({ key: WRONG_KEY })).toMatchObject(rejection(400, 'Vault is not initialized'))
    const created = node.ask('PUT', 'sys/init', KEYS, null)
    const [first = '', second = '', third = ''] = part(created, 'keys_base64') as readonly string[]
    expect(node.ask('GET', 'sys/seal-status').body).toMatchObject({ initialized: true, sealed: true, t: 2, n: 3 })
    const { body } = unseal({ key: third })
    expect(body).toMatchObject({ sealed: true, progress: 1, nonce: expect.stringMatching(/^[0-9a-f-]{36}$/) })
    expect(unseal({ key: third }).body).toEqual(body)
    expect(unseal({ key: WRONG_KEY }).status).toBe(400)
    expect(unseal({ key: first }).body).toMatchObject({ sealed: true, progress: 1 })
    expect(unseal({ reset: true }).body).toMatchObject({ progress: 0, nonce: '' })
    unseal({ key: first })
    expect(unseal({ key: second }).body).toMatchObject({ sealed: false })
    const token = textAt(created, 'root_token')
    expect(node.ask('GET', 'auth/token/lookup-self', undefined, token).body).toMatchObject({
      data: { policies: ['root'], display_name: 'root' },
    })
  })

  it.each([
    [KEYS, 'Vault is already initialized'],
    [{ secret_shares: 0 }, 'invalid seal configuration: shares must be at least one'],
    [{ secret_shares: 2, secret_threshold: 3 }, 'invalid seal configuration: threshold cannot be larger than shares'],
    [{ recovery_shares: 1 }, 'parameters recovery_shares not applicable to seal type shamir'],
  ])('rejects %j', (body, error) => {
    expect(node.ask('PUT', 'sys/init', body, null)).toMatchObject(rejection(400, error))
  })

  it('is the first request to a cluster that starts uninitialized', () => {
    const fresh = oneNode({ ...DEFAULT_SERVER_CONFIG, starts_uninitialized: true })
    expect(fresh.ask('GET', 'sys/init').body).toEqual({ initialized: false })
    expect(fresh.ask('GET', 'sys/mounts')).toMatchObject(rejection(503, 'Vault is sealed'))
    const created = fresh.ask('PUT', 'sys/init', { secret_shares: 1, secret_threshold: 1 }, null)
    const [key = ''] = part(created, 'keys_base64') as readonly string[]
    expect(fresh.ask('PUT', 'sys/unseal', { key }, null).body).toMatchObject({ sealed: false })
    const token = textAt(created, 'root_token')
    const mounts = Object.keys(part(fresh.ask('GET', 'sys/mounts', undefined, token), 'data') as JsonObject)
    expect(mounts.toSorted()).toEqual(['cubbyhole/', 'identity/', 'sys/'])
    // The token that created the initial data is revoked.
    expect(fresh.ask('GET', 'sys/mounts').status).toBe(403)
  })

  it.each([[[0]], [[0, 2]]])('lets only the unsealed nodes %j become active after a step-down', (unsealed) => {
    const group = electionGroup(2, { config: withElections({}, {}, { starts_uninitialized: true }) })
    const created = group.ask(0, 'PUT', 'sys/init', { json: KEYS }).reply
    group.catchUp()
    for (const key of part(created, 'keys') as readonly string[])
      for (const ordinal of unsealed) group.ask(ordinal, 'PUT', 'sys/unseal', { json: { key } })
    const token = textAt(created, 'root_token')
    expect(group.ask(0, 'PUT', 'sys/step-down', { token }).reply.status).toBe(204)
    group.live(seconds(60))
    expect(unsealed).toContain(group.activeOrdinal)
    expect(group.ask(group.elect(), 'PUT', 'cubbyhole/a', { json: { n: 1 }, token }).reply.status).toBe(204)
  })

  // The rule is docs/vault/system.md#uninitialized-start.
  it('makes the standbys join, and each of them needs its own unsealing', () => {
    const group = new NodeGroup({ standbys: 2, config: withConfig({}, {}, { starts_uninitialized: true }) })
    const askHealth = (): number[] => [0, 1, 2].map((node) => group.ask(node, 'GET', 'sys/health').reply.status)
    expect(askHealth()).toEqual([501, 501, 501])
    const created = group.ask(0, 'PUT', 'sys/init', { json: KEYS }).reply
    group.catchUp()
    for (const key of part(created, 'keys') as readonly string[])
      for (const node of [0, 1]) group.ask(node, 'PUT', 'sys/unseal', { json: { key } })
    group.catchUp()
    expect(askHealth()).toEqual([200, 473, 503])
  })

  it('is noticed by a standby that was away and gets a snapshot', () => {
    const config = withConfig({}, { logshipper_buffer_length: 2 }, { starts_uninitialized: true })
    const group = new NodeGroup({ standbys: 2, config })
    const isInitialized = (): unknown => part(group.ask(2, 'GET', 'sys/init').reply, 'initialized')
    group.cut(0, 2)
    const created = group.ask(0, 'PUT', 'sys/init', { json: KEYS }).reply
    for (const key of part(created, 'keys') as readonly string[]) group.ask(0, 'PUT', 'sys/unseal', { json: { key } })
    const token = textAt(created, 'root_token')
    for (let n = 0; n < 8; n++) group.ask(0, 'PUT', `cubbyhole/${n}`, { json: { n }, token })
    group.settle()
    expect(isInitialized()).toBe(false)
    group.heal(0, 2)
    group.catchUp()
    expect(isInitialized()).toBe(true)
  })
})
