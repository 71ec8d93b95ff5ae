/** Compared with test vectors of Vault and RFCs, and with node:crypto. */

import { createHmac } from 'node:crypto'
import fc from 'fast-check'
import assert from 'node:assert/strict'
import { beforeAll, describe, expect, test } from 'vitest'
import { createRealCrypto, generateKeys, type ClusterKeys } from '@fourtwelve/live'
import {
  decodeServiceToken,
  encodeIndexState,
  encodeServiceToken,
  epoch,
  fromHex,
  hasValidMac,
  hex,
  MAC_BYTES,
  openBatchToken,
  SEAL_NONCE_BYTES,
  sealBatchToken,
  walIndex,
  type CryptoPort,
} from '@fourtwelve/protocol'
import { batchEntry } from '../../../../test/kit/batch-entry.ts'
import { runs } from '../../../../test/kit/random-runs.ts'

const bytesOf = (text: string): Uint8Array => fromHex(text) ?? new Uint8Array(0)
const KEYS: ClusterKeys = {
  indexKey: '0f8fad5b-d9cb-469f-a165-70867728950e',
  sealKey: bytesOf('808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9f'),
  saltKey: bytesOf('000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f'),
}
const INNER = 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX'

let crypto: CryptoPort
let other: CryptoPort
beforeAll(async () => {
  crypto = createRealCrypto(KEYS)
  other = createRealCrypto(generateKeys())
})

const nonces = fc.uint8Array({ minLength: SEAL_NONCE_BYTES, maxLength: SEAL_NONCE_BYTES })

describe('mac', () => {
  test("gives the bytes of Vault's tokens and index headers (docs/vault/formats.md#test-vectors)", () => {
    expect(encodeServiceToken(crypto, INNER, walIndex(380_329), epoch(1))).toBe(
      'hvs.CAESIBXdzAQXinT8XaUGowIwJPfAgoih8vNxEbeowi_8jNqDGiQKHGh2cy5BQkNERUZHSElKS0xNTk9QUVJTVFVWV1gQqZsXGAE',
    )
    expect(encodeIndexState(crypto, '9f82e03b-71fb-97a6-9c5a-46fa6715d6e4', walIndex(1000), walIndex(0))).toBe(
      'djE6OWY4MmUwM2ItNzFmYi05N2E2LTljNWEtNDZmYTY3MTVkNmU0OjEwMDA6MDo2NTI0MjhkZTY3MjM2YWExMzRjODY4MjM4MzllMWUzMjA5MTkwYmNlZTNlOGIwOGNmMWIwM2E0NGUzMGRiODJh',
    )
  })

  test('is HMAC-SHA256 with the text of the key, as an array', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 2000, size: 'max' }), (data) => {
        const mac = crypto.mac(data)
        expect(mac).toEqual(new Uint8Array(createHmac('sha256', KEYS.indexKey).update(data).digest()))
        expect(mac).toHaveLength(MAC_BYTES)
        expect(Object.getPrototypeOf(mac)).toBe(Uint8Array.prototype)
      }),
    )
  })

  test('of another cluster is invalid for tokens of this one', () => {
    const token = decodeServiceToken(encodeServiceToken(crypto, INNER, walIndex(5), epoch(0)))
    if (typeof token === 'string') throw new Error(token)
    expect(hasValidMac(crypto, token)).toBe(true)
    expect(hasValidMac(other, token)).toBe(false)
  })
})

describe('seal and open', () => {
  test('are ChaCha20-Poly1305 (test vector of RFC 8439)', () => {
    const plain = new TextEncoder().encode(
      "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future, sunscreen would be it.",
    )
    const nonce = bytesOf('070000004041424344454647')
    const sealed = crypto.seal(plain, nonce)
    // The ciphertext of section 2.8.2. Its tag covers additional data, of which there is none here.
    expect(hex(sealed.subarray(0, plain.length))).toBe(
      'd31a8d34648e60db7b86afbc53ef7ec2a4aded51296e08fea9e2b5a736ee62d6' +
        '3dbea45e8ca9671282fafb69da92728b1a71de0a9e060b2905d6a5b67ecd3b36' +
        '92ddbd7f2d778b8c9803aee328091b58fab324e4fad675945585808b4831d7bc' +
        '3ff4def08e4b7a9de576d26586cec64b6116',
    )
    expect(sealed).toHaveLength(plain.length + 16)
    expect(crypto.open(sealed, nonce)).toEqual(plain)
  })

  test('reverse each other, also for an empty text', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300, size: 'max' }), nonces, (plain, nonce) => {
        const sealed = crypto.seal(plain, nonce)
        expect(crypto.open(sealed, nonce)).toEqual(plain)
        expect(other.open(sealed, nonce)).toBeNull()
      }),
    )
  })

  test('reject one changed bit in the sealed bytes or the nonce', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40, size: 'max' }), nonces, (plain, nonce) => {
        const sealed = crypto.seal(plain, nonce)
        const opened: string[] = []
        for (const [name, bytes] of [
          ['sealed', sealed],
          ['nonce', nonce],
        ] as const) {
          for (let bit = 0; bit < bytes.length * 8; bit++) {
            bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7))
            if (crypto.open(sealed, nonce) !== null) opened.push(`bit ${bit} of ${name}`)
            bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7))
          }
        }
        expect(opened).toEqual([])
        expect(crypto.open(sealed, nonce)).toEqual(plain)
      }),
      { numRuns: runs(10) },
    )
  })

  test('reject short texts and nonces of another length', () => {
    const nonce = crypto.random(SEAL_NONCE_BYTES)
    const sealed = crypto.seal(Uint8Array.of(1, 2, 3), nonce)
    for (let length = 0; length < sealed.length; length++)
      expect(crypto.open(sealed.subarray(0, length), nonce)).toBeNull()
    for (const length of [0, 11]) expect(crypto.open(sealed, nonce.subarray(0, length))).toBeNull()
    expect(crypto.open(sealed, new Uint8Array(25))).toBeNull()
  })

  test('throw for a nonce of another length when sealing', () => {
    expect(() => crypto.seal(new Uint8Array(1), new Uint8Array(24))).toThrow('a nonce must have 12 bytes, not 24')
  })

  test('create batch tokens that only their own cluster opens', () => {
    const token = sealBatchToken(crypto, batchEntry())
    expect(openBatchToken(crypto, token)).toEqual(batchEntry())
    expect(openBatchToken(other, token)).toBeNull()
  })
})

describe('saltedId', () => {
  test('is keyed BLAKE2b with 32 bytes, as `h` and hexadecimal', () => {
    // Keyed BLAKE2b-256 of "abc" under the key 00 01 .. 1f, by Python's hashlib.
    expect(crypto.saltedId('abc')).toBe('hd63a32d3e44738d7907f964316c241adaba0abfeabc32349677578a15a203f7f')
  })

  test('depends on id and key only', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'grapheme' }), fc.string({ unit: 'grapheme' }), (a, b) => {
        expect(crypto.saltedId(a)).toMatch(/^h[0-9a-f]{64}$/)
        expect(crypto.saltedId(a) === crypto.saltedId(b)).toBe(a === b)
        expect(other.saltedId(a)).not.toBe(crypto.saltedId(a))
      }),
    )
  })
})

describe('random', () => {
  test('returns the requested length, and never the same bytes twice', () => {
    const seen = new Set<string>()
    let drawn = 0
    for (const length of [8, 16, 24, 32, 100]) {
      for (let i = 0; i < 3000; i++) {
        const bytes = crypto.random(length)
        assert.equal(bytes.length, length)
        for (let at = 0; at + 8 <= length; at += 8) {
          seen.add(hex(bytes.subarray(at, at + 8)))
          drawn++
        }
      }
    }
    expect(seen.size).toBe(drawn)
  })

  test('returns arrays that later calls do not modify', () => {
    const kept = Array.from({ length: 200 }, () => crypto.random(24))
    const copies = kept.map((bytes) => bytes.slice())
    for (let i = 0; i < 3000; i++) crypto.random(24).fill(0xaa)
    expect(kept).toEqual(copies)
    expect(new Set(kept.map((bytes) => bytes.buffer)).size).toBe(kept.length)
    expect(kept.every((bytes) => bytes.buffer.byteLength === 24)).toBe(true)
  })

  test('supports lengths around the size of the pool, and 0', () => {
    for (const length of [0, 1, 16_383, 16_384, 16_385, 100_000]) {
      const bytes = crypto.random(length)
      expect(bytes).toHaveLength(length)
      if (length > 1000) {
        const zeros = bytes.reduce((sum, byte) => sum + (byte === 0 ? 1 : 0), 0)
        expect(zeros).toBeLessThan(length / 100)
        expect(bytes.subarray(-100).some((byte) => byte !== 0)).toBe(true)
      }
    }
  })

  test('has every bit set about half of the time', () => {
    const bytes = crypto.random(64_000)
    for (let bit = 0; bit < 8; bit++) {
      const ones = bytes.reduce((sum, byte) => sum + ((byte >> bit) & 1), 0)
      // Ten standard deviations: fails once in 10^22 runs.
      expect(Math.abs(ones - 32_000)).toBeLessThan(10 * Math.sqrt(64_000 / 4))
    }
  })

  test('uses the given source, without other changes', async () => {
    let next = 0
    const seeded = createRealCrypto(KEYS, (length) => Uint8Array.from({ length }, () => next++ & 255))
    expect(seeded.random(3)).toEqual(Uint8Array.of(0, 1, 2))
    expect(seeded.random(2)).toEqual(Uint8Array.of(3, 4))
    expect(seeded.mac(Uint8Array.of(1))).toEqual(crypto.mac(Uint8Array.of(1)))
    expect(seeded.saltedId(INNER)).toBe(crypto.saltedId(INNER))
    const first = sealBatchToken(
      createRealCrypto(KEYS, (length) => new Uint8Array(length)),
      batchEntry(),
    )
    const again = sealBatchToken(
      createRealCrypto(KEYS, (length) => new Uint8Array(length)),
      batchEntry(),
    )
    expect(first).toBe(again)
  })
})

describe('keys', () => {
  test('are a UUID and twice 32 bytes, different in every call', () => {
    const sets = Array.from({ length: 50 }, generateKeys)
    for (const keys of sets) {
      expect(keys.indexKey).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/)
      expect([keys.sealKey.length, keys.saltKey.length]).toEqual([32, 32])
    }
    const texts = sets.flatMap((keys) => [keys.indexKey, hex(keys.sealKey), hex(keys.saltKey)])
    expect(new Set(texts).size).toBe(150)
  })

  test.each([
    ['indexKey', { ...KEYS, indexKey: 'secret' }],
    ['indexKey', { ...KEYS, indexKey: '' }],
    ['sealKey', { ...KEYS, sealKey: new Uint8Array(16) }],
    ['saltKey', { ...KEYS, saltKey: new Uint8Array(33) }],
  ])('with an invalid %s are rejected, without showing the key', (name, keys) => {
    expect(() => createRealCrypto(keys)).toThrow(new RegExp(`^${name} of the cluster keys (?!.*secret)`))
  })

  test('are copied', async () => {
    const keys = generateKeys()
    const port = createRealCrypto(keys)
    const [before, nonce] = [port.saltedId('a'), new Uint8Array(SEAL_NONCE_BYTES)]
    const sealed = port.seal(Uint8Array.of(7), nonce)
    keys.sealKey.fill(0)
    keys.saltKey.fill(0)
    expect(port.saltedId('a')).toBe(before)
    expect(port.open(sealed, nonce)).toEqual(Uint8Array.of(7))
  })
})
