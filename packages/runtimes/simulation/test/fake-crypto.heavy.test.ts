import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { anyCodePoint } from '../../../../test/kit/any-code-point.ts'
import {
  decodeServiceToken,
  encodeIndexState,
  encodeServiceToken,
  epoch,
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
import { createRandomStreams } from '../dist/random-streams.js'
import { createFakeCrypto } from '../dist/fake-crypto.js'

const portOf = (key: string): CryptoPort => createFakeCrypto(key, createRandomStreams(1).stream('crypto'))
const port = portOf('a key')
const other = portOf('another key')
const flip = (bytes: Uint8Array, bit: number): Uint8Array => {
  const flipped = bytes.slice()
  flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7))
  return flipped
}
const data = fc.uint8Array({ maxLength: 80, size: 'max' })
const nonces = fc.uint8Array({ minLength: SEAL_NONCE_BYTES, maxLength: SEAL_NONCE_BYTES })

test('the results are the same in every run and on every machine', () => {
  const nonce = Uint8Array.from({ length: SEAL_NONCE_BYTES }, (_, i) => i)
  expect(hex(port.mac(Uint8Array.of(1, 2, 3, 4, 5)))).toBe(
    '07f0c0ee1329c87cbee6e5e52441f208dc1a08ef681b8a2e4363d0347571a1e8',
  )
  expect(hex(port.mac(new Uint8Array(0)))).toBe('663967d51f6bd2ca09fb5472effefaeefa5169c82f41c2c5afbe5980b21359c4')
  expect(hex(port.seal(Uint8Array.of(1, 2, 3, 4, 5), nonce))).toBe('28c49f96222cbd343d6a8183fe01e2f6f4735a8e93')
  expect(port.saltedId('hvs.ABCDEFGHIJKLMNOPQRSTUVWX')).toBe('h722c9ae4a1b88813')
})

describe('mac', () => {
  test('has 32 bytes in a new array', () => {
    const [first, second] = [port.mac(Uint8Array.of(1)), port.mac(Uint8Array.of(2))]
    expect(first).toHaveLength(MAC_BYTES)
    expect(first.buffer).not.toBe(second.buffer)
    expect(first).toEqual(port.mac(Uint8Array.of(1)))
  })

  test('changes in about half of its bits with every changed bit', () => {
    let flips = 0
    const changedBits = new Float64Array(MAC_BYTES)
    fc.assert(
      fc.property(data, (bytes) => {
        const mac = port.mac(bytes)
        for (let bit = 0; bit < bytes.length * 8; bit++) {
          const after = port.mac(flip(bytes, bit))
          expect(hex(after) === hex(mac)).toBe(false)
          flips++
          after.forEach((byte, at) => {
            for (let x = byte ^ (mac[at] ?? 0); x !== 0; x &= x - 1) changedBits[at] = (changedBits[at] ?? 0) + 1
          })
        }
      }),
      { seed: 412 },
    )
    expect(flips).toBeGreaterThan(10_000)
    for (const changed of changedBits) expect(Math.abs(changed / flips - 4)).toBeLessThan(0.1)
  })

  test('depends on the length, the order of bytes and the key', () => {
    const macs = new Set<string>()
    for (let length = 0; length <= 100; length++) macs.add(hex(port.mac(new Uint8Array(length))))
    expect(macs.size).toBe(101)
    fc.assert(
      fc.property(data, data, (a, b) => {
        const same = Buffer.from(a).equals(b)
        expect(hex(port.mac(a)) === hex(port.mac(b))).toBe(same)
        expect(hex(other.mac(a))).not.toBe(hex(port.mac(a)))
        const reversed = a.toReversed()
        expect(hex(port.mac(reversed)) === hex(port.mac(a))).toBe(Buffer.from(a).equals(reversed))
      }),
    )
  })

  test('accepts a subarray', () => {
    const whole = Uint8Array.from({ length: 50 }, (_, i) => i)
    expect(port.mac(whole.subarray(3, 20))).toEqual(port.mac(whole.slice(3, 20)))
  })
})

describe('seal and open', () => {
  test('reverse each other, with the same key and nonce only', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300, size: 'max' }), nonces, nonces, (plain, nonce, otherNonce) => {
        const before = plain.slice()
        const sealed = port.seal(plain, nonce)
        expect(sealed).toHaveLength(plain.length + 16)
        expect(port.open(sealed, nonce)).toEqual(plain)
        expect(plain).toEqual(before)
        expect(other.open(sealed, nonce)).toBeNull()
        if (!Buffer.from(nonce).equals(otherNonce)) expect(port.open(sealed, otherNonce)).toBeNull()
      }),
    )
  })

  test('reject one changed bit in the sealed bytes or the nonce', () => {
    fc.assert(
      fc.property(data, nonces, (plain, nonce) => {
        const sealed = port.seal(plain, nonce)
        const opened: string[] = []
        for (let bit = 0; bit < sealed.length * 8; bit++) {
          if (port.open(flip(sealed, bit), nonce) !== null) opened.push(`bit ${bit} of sealed`)
        }
        for (let bit = 0; bit < nonce.length * 8; bit++) {
          if (port.open(sealed, flip(nonce, bit)) !== null) opened.push(`bit ${bit} of the nonce`)
        }
        expect(opened).toEqual([])
      }),
    )
  })

  test('reject truncated and extended bytes, and nonces of another length', () => {
    const nonce = port.random(SEAL_NONCE_BYTES)
    const sealed = port.seal(new Uint8Array(20), nonce)
    for (let length = 0; length < sealed.length; length++)
      expect(port.open(sealed.subarray(0, length), nonce)).toBeNull()
    expect(port.open(Uint8Array.from([...sealed, 0]), nonce)).toBeNull()
    for (const length of [0, 11]) expect(port.open(sealed, nonce.subarray(0, length))).toBeNull()
    expect(() => port.seal(sealed, nonce.subarray(1))).toThrow('a nonce must have 12 bytes, not 11')
  })

  test('give random-looking bytes that depend on the nonce', () => {
    const zeros = new Uint8Array(4096)
    const [a, b] = [port.seal(zeros, port.random(SEAL_NONCE_BYTES)), port.seal(zeros, port.random(SEAL_NONCE_BYTES))]
    let [ones, differing] = [0, 0]
    a.forEach((byte, at) => {
      for (let x = byte; x !== 0; x &= x - 1) ones++
      for (let x = byte ^ (b[at] ?? 0); x !== 0; x &= x - 1) differing++
    })
    const bits = a.length * 8
    for (const count of [ones, differing]) expect(Math.abs(count - bits / 2)).toBeLessThan(6 * Math.sqrt(bits / 4))
  })
})

describe('saltedId', () => {
  test('is `h` and 16 hexadecimal digits, which depend on the key', () => {
    fc.assert(
      fc.property(fc.string({ unit: anyCodePoint }), fc.string({ unit: anyCodePoint }), (a, b) => {
        expect(port.saltedId(a)).toMatch(/^h[0-9a-f]{16}$/)
        expect(port.saltedId(a) === port.saltedId(b)).toBe(a === b)
        expect(other.saltedId(a)).not.toBe(port.saltedId(a))
      }),
    )
  })

  test('depends on every bit of every character, and on the length', () => {
    const id = 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX\u00e9'
    const seen = new Set([port.saltedId(id)])
    for (let bit = 0; bit < id.length * 16; bit++) {
      const at = bit >> 4
      seen.add(
        port.saltedId(id.slice(0, at) + String.fromCharCode(id.charCodeAt(at) ^ (1 << (bit & 15))) + id.slice(at + 1)),
      )
    }
    for (let zeros = 0; zeros < 50; zeros++) seen.add(port.saltedId('\0'.repeat(zeros)))
    expect(seen.size).toBe(1 + id.length * 16 + 50)
  })

  test('has no collision among 200,000 similar ids', () => {
    const COUNT = 200_000
    const seen = new Set<string>()
    const halves = [new Uint32Array(COUNT), new Uint32Array(COUNT)]
    for (let i = 0; i < COUNT; i++) {
      const salted = port.saltedId(`hvs.${i.toString(36).padStart(24, '0')}`)
      seen.add(salted)
      halves.forEach((half, at) => (half[i] = Number.parseInt(salted.slice(1 + 8 * at, 9 + 8 * at), 16)))
    }
    expect(seen.size).toBe(COUNT)
    const expected = COUNT ** 2 / 2 ** 33
    for (const half of halves) {
      const repeated = COUNT - new Set(half).size
      expect(Math.abs(repeated - expected)).toBeLessThan(6 * Math.sqrt(expected))
    }
  })
})

test('random bytes come from the stream', () => {
  const expected = createRandomStreams(8).stream('x')
  const drawn = createFakeCrypto('k', createRandomStreams(8).stream('x'))
  for (const length of [0, 1, 24, 7]) expect(drawn.random(length)).toEqual(expected.bytes(length))
})

test('two ports are independent', () => {
  const nonce = new Uint8Array(SEAL_NONCE_BYTES)
  const alone = [portOf('x').mac(nonce), portOf('y').seal(nonce, nonce), portOf('x').seal(nonce, nonce)]
  const [x, y] = [portOf('x'), portOf('y')]
  expect([x.mac(nonce), y.seal(nonce, nonce), x.seal(nonce, nonce)]).toEqual(alone)
})

test('tokens and index headers have the format and length of real ones, and are valid for their own key only', () => {
  const external = encodeServiceToken(port, 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX', walIndex(1000), epoch(0))
  expect(external).toHaveLength(99)
  expect(encodeIndexState(port, '9f82e03b-71fb-97a6-9c5a-46fa6715d6e4', walIndex(1000), walIndex(0))).toHaveLength(148)
  const token = decodeServiceToken(external)
  if (typeof token === 'string') throw new Error(token)
  expect([hasValidMac(port, token), hasValidMac(other, token)]).toEqual([true, false])
  const batch = sealBatchToken(port, batchEntry())
  expect([openBatchToken(port, batch), openBatchToken(other, batch)]).toEqual([batchEntry(), null])
})
