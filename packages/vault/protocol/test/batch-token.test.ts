/** The format of batch tokens, and modified tokens. */

import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { anyCodePoint } from '../../../../test/kit/any-code-point.ts'
import {
  base64Url,
  BATCH_PREFIX,
  fromBase64Url,
  hex,
  openBatchToken,
  readBatchBlob,
  sealBatchToken,
  SEAL_NONCE_BYTES,
} from '@fourtwelve/protocol'
import { batchEntry } from '../../../../test/kit/batch-entry.ts'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { nodeCryptoPort } from './node-crypto-port.ts'

const crypto = nodeCryptoPort('batch tokens')
const text = fc.string({ unit: 'grapheme', minLength: 1 })
const entry = fc.record({
  parent: fc.constantFrom(
    '',
    '0'.repeat(24),
    'z'.repeat(24),
    '0ABCDEFGHIJKLMNOPQRSTUVW',
    'zyxwvutsrqponmlkjihgfedc.gsudz',
  ),
  policies: fc.array(text),
  path: fc.string(),
  meta: fc.dictionary(text, fc.string({ unit: 'grapheme' }), { noNullPrototype: true }),
  displayName: fc.string(),
  creationTime: fc.nat(),
  ttl: fc.nat(),
  role: fc.string(),
  entityId: fc.string(),
  boundCidrs: fc.array(text),
  namespaceId: fc.string(),
})
const ENTRY = batchEntry({ meta: { café: '☕' } })

test('a sealed entry opens to itself', () => {
  fc.assert(
    fc.property(entry, (sealed) => {
      const token = sealBatchToken(crypto, sealed)
      expect(token).toMatch(/^hvb\.[\w-]+$/)
      expect(openBatchToken(crypto, token)).toEqual(sealed)
    }),
  )
})

test('the entry is the message that Vault encrypts', () => {
  const message = Buffer.concat([
    Buffer.from('"\x07default*\x11auth/token/create'),
    Buffer.from('2\x06\n\x01a\x12\x01b:\x05token'),
    Buffer.from('4880f2d6ca06', 'hex'), // 9: creation_time
    Buffer.from('5080c0e285e368', 'hex'), // 10: ttl in nanoseconds
    Buffer.from('900102', 'hex'), // 18: type
  ])
  const blob = readBatchBlob(sealBatchToken(crypto, batchEntry({ meta: { a: 'b' } })))
  const opened = crypto.open(blob?.sealed ?? message, blob?.nonce ?? message)
  expect(hex(opened ?? message)).toBe(message.toString('hex'))
})

test('the namespace after the blob is not part of it', () => {
  expect(openBatchToken(crypto, `${sealBatchToken(crypto, ENTRY)}.gsudz`)).toEqual(ENTRY)
})

test('the blob has the key term, the version and a unique nonce', () => {
  const blobs = Array.from({ length: 50 }, () => readBatchBlob(sealBatchToken(crypto, ENTRY)))
  for (const blob of blobs) {
    expect(blob).toMatchObject({ keyTerm: 1, version: 2 })
    expect(blob?.nonce).toHaveLength(SEAL_NONCE_BYTES)
  }
  expect(new Set(blobs.map((blob) => base64Url(blob?.nonce ?? new Uint8Array(0)))).size).toBe(50)
})

test('a key term is read as an unsigned number, highest byte first', () => {
  const header = [0xfe, 0xdc, 0xba, 0x98, 7]
  const token = BATCH_PREFIX + base64Url(Uint8Array.from([...header, ...Array<number>(SEAL_NONCE_BYTES + 20).fill(1)]))
  expect(readBatchBlob(token)).toMatchObject({ keyTerm: 0xfedc_ba98, version: 7 })
  expect(openBatchToken(crypto, token)).toBeNull()
})

test('another key does not open a token', () => {
  expect(openBatchToken(nodeCryptoPort('another key'), sealBatchToken(crypto, ENTRY))).toBeNull()
})

test('a token with one changed bit is rejected, in its bytes and in its text', () => {
  fc.assert(
    fc.property(fc.string({ maxLength: 5 }), (path) => {
      const token = sealBatchToken(crypto, batchEntry({ path, displayName: '' }))
      const bytes = fromBase64Url(token.slice(BATCH_PREFIX.length)) ?? new Uint8Array(0)
      expect(openBatchToken(crypto, BATCH_PREFIX + base64Url(bytes))).not.toBeNull()
      const accepted: string[] = []
      for (let bit = 0; bit < bytes.length * 8; bit++) {
        const changed = bytes.slice()
        changed[bit >> 3] = (changed[bit >> 3] ?? 0) ^ (1 << (bit & 7))
        if (openBatchToken(crypto, BATCH_PREFIX + base64Url(changed)) !== null) accepted.push(`bit ${bit} of the bytes`)
      }
      for (let bit = 0; bit < token.length * 8; bit++) {
        const at = bit >> 3
        const changed =
          token.slice(0, at) + String.fromCharCode(token.charCodeAt(at) ^ (1 << (bit & 7))) + token.slice(at + 1)
        if (openBatchToken(crypto, changed) !== null) accepted.push(`bit ${bit} of the text`)
      }
      expect(accepted).toEqual([])
    }),
    { numRuns: leaveRunsToCi(15) },
  )
})

describe('an invalid batch token', () => {
  test('is rejected if truncated anywhere', () => {
    const token = sealBatchToken(crypto, ENTRY)
    for (let length = 0; length < token.length; length++) {
      expect(openBatchToken(crypto, token.slice(0, length))).toBeNull()
    }
  })

  test.each(['', 'hvb.', 'hvb.AAAA', 'hvs.AAAA', 'hvb.!', 'hvb..gsudz', `b.${'A'.repeat(100)}`])(
    '%j has no blob',
    (text) => {
      expect(readBatchBlob(text)).toBeNull()
      expect(openBatchToken(crypto, text)).toBeNull()
    },
  )

  test('never makes the decoder throw', () => {
    const texts = fc.oneof(
      fc.string({ unit: anyCodePoint, maxLength: 150, size: 'max' }),
      fc.string({ maxLength: 150, size: 'max' }).map((text) => BATCH_PREFIX + text),
      fc.uint8Array({ maxLength: 100, size: 'max' }).map((bytes) => BATCH_PREFIX + base64Url(bytes)),
      fc
        .uint8Array({ maxLength: 100, size: 'max' })
        .map((bytes) => BATCH_PREFIX + base64Url(Uint8Array.from([0, 0, 0, 1, 2, ...bytes]))),
    )
    fc.assert(
      fc.property(texts, (text) => {
        expect(openBatchToken(crypto, text)).toBeNull()
      }),
    )
  })
})

test('a sealed text that is not the entry of a batch token does not open', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 20, size: 'max' }), (plain) => {
      const nonce = crypto.random(SEAL_NONCE_BYTES)
      const blob = Uint8Array.from([0, 0, 0, 1, 2, ...nonce, ...crypto.seal(plain, nonce)])
      expect(openBatchToken(crypto, BATCH_PREFIX + base64Url(blob))).toBeNull()
    }),
  )
})
