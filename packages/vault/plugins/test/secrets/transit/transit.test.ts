/** The life of a key, on one node (docs/vault/secrets.md#transit). */

import { DEFAULT_SERVER_CONFIGS, MICROS_PER_SECOND } from '@fourtwelve/protocol'
import { beforeEach, describe, expect, test } from 'vitest'
import { BLUE, encode, mountTransit, OPEN, type Transit } from './transit-mount.ts'

let transit: Transit
let first: string

beforeEach(() => {
  transit = mountTransit()
  transit.data('keys/k', OPEN)
  first = transit.data('encrypt/k', { plaintext: BLUE }).ciphertext
})

test('the same randomness gives the same ciphertext', () => {
  const other = mountTransit()
  other.data('keys/k', OPEN)
  expect(other.data('encrypt/k', { plaintext: BLUE }).ciphertext).toBe(first)
})

test('an old version decrypts until it is retired, comes back until it is trimmed, and a rewrapped text stays', () => {
  const { data, error } = transit
  data('keys/k/rotate', {})
  const { ciphertext, key_version } = data('rewrap/k', { ciphertext: first })
  expect(key_version).toBe(2)
  data('keys/k/config', { min_decryption_version: 2, min_encryption_version: 2 })
  expect(error('decrypt/k', { ciphertext: first })).toContain('400 ciphertext or signature version is disallowed')
  data('keys/k/config', { min_decryption_version: 1 })
  expect(data('decrypt/k', { ciphertext: first }).plaintext).toBe(BLUE)
  data('keys/k/config', { min_decryption_version: 2 })
  data('keys/k/trim', { min_available_version: 2 })
  expect(error('keys/k/config', { min_decryption_version: 1 })).toContain('min available version')
  expect(data('decrypt/k', { ciphertext }).plaintext).toBe(BLUE)
})

test('a key is deleted only if it allows that', () => {
  expect(transit.error('keys/k', undefined, 'DELETE')).toContain('deletion is not allowed')
  transit.data('keys/k/config', { deletion_allowed: true })
  expect(transit.ask('keys/k', undefined, 'DELETE').status).toBe(204)
  expect(transit.error('decrypt/k', { ciphertext: first })).toBe('400 encryption key not found')
})

test('encrypting creates a missing key, unless the mount or the policy forbids it', () => {
  const { node, data, error } = transit
  data('encrypt/new', { plaintext: BLUE, context: BLUE, type: 'chacha20-poly1305' })
  expect(data('keys/new')).toMatchObject({ derived: true, type: 'chacha20-poly1305' })
  node.ask('PUT', 'sys/policies/acl/app', { policy: 'path "transit/encrypt/*" { capabilities = ["update"] }' })
  const token = node.ask('POST', 'auth/token/create', { policies: ['app'] }).body.auth.client_token
  const statusOf = (name: string): number =>
    node.ask('POST', `transit/encrypt/${name}`, { plaintext: '' }, token).status
  expect([statusOf('k'), statusOf('other')]).toEqual([200, 403])
  data('config/keys', { disable_upsert: true })
  expect(error('encrypt/other', { plaintext: BLUE })).toBe('400 encryption key not found')
})

test('a key that is due is rotated once, by its next use', () => {
  const versionAfter = (seconds: number): number => {
    transit.node.pass(seconds * MICROS_PER_SECOND)
    return transit.data('encrypt/k', { plaintext: BLUE }).key_version
  }
  transit.data('keys/k/config', { auto_rotate_period: '1h' })
  expect([3_599, 1, 3_599, 36_000].map(versionAfter)).toEqual([1, 2, 2, 3])
})

test('a data key is what its ciphertext decrypts to', () => {
  const { ciphertext, plaintext } = transit.data('datakey/plaintext/k', { bits: 512 })
  expect(Buffer.from(plaintext, 'base64')).toHaveLength(64)
  expect(transit.data('decrypt/k', { ciphertext })).toEqual({ plaintext })
  expect(transit.data('datakey/wrapped/k', {})).not.toHaveProperty('plaintext')
})

test.each([0, 10_000])('ECDSA signs a given digest of %i bytes', (length) => {
  transit.data('keys/signer', { type: 'ecdsa-p256' })
  const body = { input: encode('x'.repeat(length)), prehashed: true }
  expect(transit.data('verify/signer', { ...body, ...transit.data('sign/signer', body) }).valid).toBe(true)
})

describe('a batch', () => {
  test('has the status of its failed item, or the one that the client chose', () => {
    const batch_input = [{ ciphertext: first, reference: 'a' }, { ciphertext: 'vault:v2:YQ==' }]
    const batch_results = [
      { plaintext: BLUE, reference: 'a' },
      { plaintext: '', error: 'invalid ciphertext: version is too new', reference: '' },
    ]
    expect(transit.ask('decrypt/k', { batch_input })).toMatchObject({ status: 400, body: { data: { batch_results } } })
    expect(transit.ask('decrypt/k', { batch_input, partial_failure_response_code: 207 }).status).toBe(207)
  })

  test('has a limit, which is lower for public keys', () => {
    const batchOf = (length: number) => ({ batch_input: Array.from({ length }, () => ({ input: '', plaintext: '' })) })
    transit.data('keys/signer', { type: 'ed25519' })
    expect(transit.error('encrypt/k', batchOf(5_001))).toMatch(/^400 batch_input has 5001 items.* at most 5000/)
    expect(transit.error('sign/signer', batchOf(101))).toMatch(/^400 batch_input has 101 items.* at most 100/)
    expect(transit.data('hmac/signer', batchOf(101)).batch_results).toHaveLength(101)
  })
})

describe('a backup', () => {
  test('restores retired versions, too, and replaces a key only by force', () => {
    const { data, error } = transit
    data('keys/k/rotate', {})
    data('keys/k/config', { min_decryption_version: 2 })
    const { backup } = data('backup/k')
    expect(error('restore', { backup })).toContain('key "k" already exists')
    data('restore', { backup, force: true })
    data('restore/copy', { backup })
    expect(data('keys/copy/config', { min_decryption_version: 1 }).restore_info.version).toBe(2)
    expect(data('decrypt/copy', { ciphertext: first }).plaintext).toBe(BLUE)
  })

  test.each(['aes256-gcm96', 'ecdsa-p256', 'ed25519'])('of %s with any damaged value is refused or usable', (type) => {
    transit.data('keys/source', { type, ...OPEN })
    const text = Buffer.from(transit.data('backup/source').backup, 'base64').toString()
    for (const { 0: value, index } of text.matchAll(/(?<=":)(?:"[^"]*"|[\w-]+)/g))
      for (const wrong of ['null', '0', '-1', '7', '1e99', '"YQ=="', 'true', '[]']) {
        const backup = encode(text.slice(0, index) + wrong + text.slice(index + value.length))
        const reply = transit.ask('restore/copy', { backup, force: true })
        if (reply.status !== 204) expect(reply.body.errors[0]).toMatch(/the backup has no \w+ that fourtwelve can use/)
        else expect(transit.ask('export/hmac-key/copy').status).toBeLessThan(500)
      }
  })
})

test.each([
  ['keys/k/import', 'not simulated: transit/keys/*/import'],
  ['keys/k/csr', 'not simulated: transit/keys/*/csr'],
  ['keys/new', 'not simulated: transit keys of type aes256-cmac'],
])('%s says what only Vault has', (path, error) => {
  expect(transit.error(path, { type: 'aes256-cmac' })).toContain(error)
})

test.each([
  ['openbao', '2.7.2', 'enterprise', [200, 200, 200]],
  ['vault', '1.18.5', 'community', [200, 200, 200]],
  ['vault', '1.18.5+ent', 'enterprise', [200, 200, 200]],
  ['vault', '1.19.0', 'community', [400, 400, 400]],
  ['vault', '1.19.0+ent', 'enterprise', [200, 400, 400]],
] as const)(
  '%s %s answers the options of Ed25519 by its version and edition',
  (dialect, version, edition, statuses) => {
    const usual = DEFAULT_SERVER_CONFIGS[dialect]
    const { ask, data } = mountTransit({ ...usual, version, switches: { ...usual.switches, edition } })
    data('keys/e', { type: 'ed25519' })
    const { signature } = data('sign/e', { input: BLUE })
    for (const [at, option] of [
      { hash_algorithm: 'sha2-512' },
      { prehashed: true },
      { signature_context: BLUE },
    ].entries()) {
      const signed = ask('sign/e', { input: BLUE, ...option })
      const verified = ask('verify/e', { input: BLUE, signature, ...option })
      expect([signed.status, verified.status]).toEqual([statuses[at], statuses[at]])
      if (statuses[at] === 200)
        expect([signed.body.data.signature, verified.body.data.valid]).toEqual([signature, true])
    }
  },
)

test.each([
  ['vault', 400],
  ['openbao', 200],
] as const)('in %s, an Ed25519 signature with hash_algorithm=none gets a %i', (dialect, status) => {
  const { ask, data } = mountTransit(DEFAULT_SERVER_CONFIGS[dialect])
  data('keys/e', { type: 'ed25519' })
  expect(ask('sign/e', { input: BLUE, hash_algorithm: 'none' }).status).toBe(status)
})
