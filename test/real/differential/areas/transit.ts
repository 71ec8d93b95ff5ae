/** The transit engine. Each server has its own keys, so it decrypts and verifies what it has returned itself. */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import type { Step } from '../sequence.ts'
import { fields, oneOf, step, type Area } from './area.ts'

const MOUNT = '${run}-transit'
const TEXT = 'Ymx1ZQ=='
const OPEN = { exportable: true, allow_plaintext_backup: true }

const VALUES = {
  // RSA is left to the test of interoperability, because its keys take long to generate.
  type: ['aes128-gcm96', 'aes256-gcm96', 'chacha20-poly1305', 'ecdsa-p256', 'ed25519', 'hmac', 'other'],
  plaintext: [TEXT, TEXT, '', 'YQ', 'YQ==\n', '!'],
  input: [TEXT, TEXT, '', 'YQ=a'],
  context: [TEXT, TEXT, 'YQ==', '!'],
  associated_data: [TEXT, '!'],
  nonce: ['', TEXT],
  ciphertext: ['${sealed}', '${sealed}', '', 'vault:v1', 'vault:v9:YQ==', 'vault:v1:YQ=='],
  signature: ['${signature}', '${signature}', 'vault:v9:YQ==', 'vault:v1:YQ==', 'x'],
  hmac: ['${hmac}', '${hmac}', 'vault:v9:YQ==', 'vault:v1:YQ=='],
  key_version: [0, 1, 2, 3, -1],
  key_size: [0, 32, 5],
  algorithm: ['sha1', 'sha2-512', 'sha3-256', 'md5'],
  hash_algorithm: ['sha1', 'sha2-384', 'sha2-512', 'md5'],
  marshaling_algorithm: ['asn1', 'jws', 'other'],
  salt_length: ['auto', 'hash', -2],
  padding_scheme: ['oaep', 'other'],
  format: ['hex', 'base64', 'other'],
  bits: [128, 512, 5],
  size: [0, 5, 50],
  partial_failure_response_code: [200, 207, 700],
  batch_input: [[], [{}], 'text', [{ plaintext: TEXT, input: TEXT, ciphertext: '${sealed}', hmac: '${hmac}' }]],
  backup: ['${backup}', ''],
} satisfies Record<string, readonly JsonValue[]>

type Field = keyof typeof VALUES

const valueOf = (field: Field): fc.Arbitrary<JsonValue> => fc.constantFrom<JsonValue>(...VALUES[field])

/** Has the first field, and at times one of the others. */
const bodyOf = (needed: Field, ...optional: readonly Field[]): fc.Arbitrary<JsonObject> =>
  fc
    .tuple(
      valueOf(needed),
      fc.option(fc.oneof(...optional.map((field) => fc.record({ [field]: valueOf(field) }))), { freq: 2 }),
    )
    .map(([value, more]) => ({ [needed]: value, ...more }))

const orBatch = (items: fc.Arbitrary<JsonObject>): fc.Arbitrary<JsonObject> =>
  fc.oneof(
    { weight: 3, arbitrary: items },
    { weight: 1, arbitrary: fc.record({ batch_input: fc.array(items, { minLength: 1, maxLength: 3 }) }) },
  )

const post = (
  path: string,
  likely: string,
  bodies: fc.Arbitrary<JsonObject>,
  save?: Step['save'],
): fc.Arbitrary<Step> =>
  fc
    .tuple(fc.constantFrom(likely, likely, likely, 'new'), bodies)
    .map(([name, body]) =>
      step('POST', `${MOUNT}/${path.replace('*', name)}`, body, save === undefined ? {} : { save }),
    )

const VERSION = fc.constantFrom(0, 1, 2, 2, 3)

export const transit: Area = {
  name: 'transit',
  paths: { transit: MOUNT },
  parameters: {
    ':name': ['data', 'data', 'signer', 'new'],
    'sign/:name': ['signer', 'signer', 'data'],
    'datakey/:plaintext': ['plaintext', 'wrapped', 'other'],
    'export/:type': ['encryption-key', 'signing-key', 'hmac-key', 'public-key', 'other'],
    ':version': ['1', 'latest', '9'],
    ':urlalgorithm': ['sha2-256', 'sha3-512', 'md5'],
    ':source': ['platform', 'all'],
    ':urlbytes': ['8'],
  },
  bodies: {
    'encrypt/:name': { plaintext: TEXT },
    'decrypt/:name': { ciphertext: '${sealed}' },
    'rewrap/:name': { ciphertext: '${sealed}' },
    'verify/:name/:urlalgorithm?': { input: TEXT, hmac: '${hmac}' },
    ':urlalgorithm?': { input: TEXT },
    'restore/:name?': { backup: '${backup}' },
  },
  values: VALUES,
  opening: [
    step('POST', `sys/mounts/${MOUNT}`, { type: 'transit' }),
    step('POST', `${MOUNT}/keys/data`, OPEN),
    step('POST', `${MOUNT}/keys/signer`, { type: 'ed25519', ...OPEN }),
    step('POST', `${MOUNT}/keys/signer/config`, { deletion_allowed: true }),
    step('POST', `${MOUNT}/encrypt/data`, { plaintext: TEXT }, { save: { sealed: 'data.ciphertext' } }),
    step('POST', `${MOUNT}/hmac/data`, { input: TEXT }, { save: { hmac: 'data.hmac' } }),
    step('POST', `${MOUNT}/sign/signer`, { input: TEXT }, { save: { signature: 'data.signature' } }),
    step('GET', `${MOUNT}/backup/data`, undefined, { save: { backup: 'data.backup' } }),
  ],
  steps: oneOf(
    [
      2,
      post(
        'keys/*',
        'new',
        fields({ type: valueOf('type'), derived: fc.boolean(), convergent_encryption: fc.boolean() }),
      ),
    ],
    [3, post('keys/*/rotate', 'data', fc.constant({}))],
    [2, post('keys/*/config', 'data', fc.record({ min_decryption_version: VERSION }))],
    [2, post('keys/*/config', 'data', fc.record({ min_encryption_version: VERSION }))],
    [1, post('keys/*/config', 'new', fc.record({ deletion_allowed: fc.boolean() }))],
    [1, post('keys/*/trim', 'data', fc.record({ min_available_version: VERSION }))],
    [4, post('encrypt/*', 'data', orBatch(bodyOf('plaintext', 'context', 'key_version', 'associated_data', 'nonce')))],
    [4, post('decrypt/*', 'data', orBatch(bodyOf('ciphertext', 'context', 'associated_data')))],
    [2, post('rewrap/*', 'data', orBatch(bodyOf('ciphertext', 'context', 'key_version')))],
    [1, post('hmac/*', 'data', orBatch(bodyOf('input', 'algorithm', 'key_version')))],
    [2, post('sign/*', 'signer', orBatch(bodyOf('input', 'context', 'hash_algorithm', 'marshaling_algorithm')))],
    [2, post('verify/*', 'signer', orBatch(bodyOf('signature', 'input').map((body) => ({ input: TEXT, ...body }))))],
    [
      2,
      post('verify/*', 'data', orBatch(bodyOf('hmac', 'input', 'algorithm').map((body) => ({ input: TEXT, ...body })))),
    ],
  ),
}
