/** Compared with node:buffer. */

import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { anyCodePoint } from '../../../../test/kit/any-code-point.ts'
import {
  base64,
  base64Url,
  fromBase64,
  fromBase64Url,
  fromHex,
  fromUtf8,
  hex,
  constantTimeEqual,
  utf8,
} from '@fourtwelve/protocol'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { base64OfText } from '../dist/bytes.js'

const someBytes = fc.uint8Array({ maxLength: 100, size: 'max' })

test('hexadecimal and both forms of base64 agree with node:buffer', () => {
  fc.assert(
    fc.property(someBytes, (bytes) => {
      const buffer = Buffer.from(bytes)
      expect(hex(bytes)).toBe(buffer.toString('hex'))
      expect(base64(bytes)).toBe(buffer.toString('base64'))
      expect(base64Url(bytes)).toBe(buffer.toString('base64url'))
    }),
  )
})

test('decoding reverses encoding', () => {
  fc.assert(
    fc.property(someBytes, (bytes) => {
      expect(fromHex(hex(bytes))).toEqual(bytes)
      expect(fromBase64(base64(bytes))).toEqual(bytes)
      expect(fromBase64Url(base64Url(bytes))).toEqual(bytes)
    }),
  )
})

describe('each array of bytes has exactly one text', () => {
  const codecs = [
    { name: 'hexadecimal', read: fromHex, write: hex, alphabet: '0123456789abcdefAF=' },
    { name: 'base64', read: fromBase64, write: base64, alphabet: 'ABQYgwz09+/=-_ ' },
    { name: 'base64url', read: fromBase64Url, write: base64Url, alphabet: 'ABQYgwz09-_=+/ ' },
  ]
  test.each(codecs)(
    'a text in $name that reads at all is the one that would be written',
    ({ read, write, alphabet }) => {
      const nearTexts = fc.string({ unit: fc.constantFrom(...alphabet.split('')), maxLength: 12, size: 'max' })
      fc.assert(
        fc.property(fc.oneof(nearTexts, fc.string({ unit: anyCodePoint })), (text) => {
          const bytes = read(text)
          if (bytes !== null) expect(write(bytes)).toBe(text)
        }),
      )
    },
  )

  test('almost valid texts are rejected', () => {
    expect(['A', 'AB', 'AAA', 'AA=', 'A===', '====', 'AA==AA==', 'AAAA====', 'AA-_', 'AA\n='].map(fromBase64)).toEqual(
      Array<null>(10).fill(null),
    )
    expect(['A', 'AB', 'AAB', 'AA==', 'AA+/', 'ÄAAA', 'AA A'].map(fromBase64Url)).toEqual(Array<null>(7).fill(null))
    expect(['a', 'AB', '0x', 'ag', ' ab', 'ab\n'].map(fromHex)).toEqual(Array<null>(6).fill(null))
  })

  test('an empty array is an empty text', () => {
    const nothing = new Uint8Array(0)
    expect([hex(nothing), base64(nothing), base64Url(nothing)]).toEqual(['', '', ''])
    expect([fromHex(''), fromBase64(''), fromBase64Url('')]).toEqual([nothing, nothing, nothing])
  })
})

describe('UTF-8', () => {
  test('any well-formed text decodes to itself, including a byte order mark', () => {
    const texts = fc.oneof(
      fc.string({ unit: 'grapheme' }),
      fc.string({ unit: anyCodePoint }),
      fc.string().map((text) => `\uFEFF${text}`),
    )
    fc.assert(
      fc.property(texts, (text) => {
        expect(Buffer.from(utf8(text))).toEqual(Buffer.from(text, 'utf8'))
        const isWellFormed = Buffer.from(text, 'utf8').toString('utf8') === text
        if (isWellFormed) expect(fromUtf8(utf8(text))).toBe(text)
      }),
    )
  })

  test('decoded bytes are the bytes of the text, and invalid bytes are null', () => {
    let refused = 0
    fc.assert(
      fc.property(
        fc.oneof(
          someBytes,
          someBytes.map((bytes) => Uint8Array.from([0xef, 0xbb, 0xbf, ...bytes])),
        ),
        (bytes) => {
          const text = fromUtf8(bytes)
          if (text === null) refused++
          else expect(utf8(text)).toEqual(bytes)
        },
      ),
    )
    expect(refused).toBeGreaterThan(0)
  })

  test('an invalid text does not affect the next one', () => {
    expect(fromUtf8(Uint8Array.of(0xe2, 0x82))).toBeNull()
    expect(fromUtf8(Uint8Array.of(0xac))).toBeNull()
    expect(fromUtf8(Uint8Array.of(0xe2, 0x82, 0xac))).toBe('€')
  })
})

test('constantTimeEqual compares length and every byte', () => {
  fc.assert(
    fc.property(someBytes, someBytes, fc.nat(), (a, b, at) => {
      expect(constantTimeEqual(a, b)).toBe(Buffer.from(a).equals(b))
      expect(constantTimeEqual(a, a.slice())).toBe(true)
      if (a.length > 0) {
        const changed = a.slice()
        changed[at % a.length] = (changed[at % a.length] ?? 0) ^ (1 << (at % 8))
        expect(constantTimeEqual(a, changed)).toBe(false)
        expect(constantTimeEqual(a, a.subarray(1))).toBe(false)
      }
    }),
  )
})

test('base64 of several parts, of text and of long arrays is that of the whole', () => {
  const parts = fc.array(fc.uint8Array({ maxLength: 5000, size: 'max' }), { maxLength: 4 })
  fc.assert(
    fc.property(parts, fc.string({ unit: anyCodePoint, maxLength: 5000, size: 'max' }), (given, text) => {
      expect(base64Url(...given)).toBe(Buffer.concat(given).toString('base64url'))
      expect(base64OfText(text)).toBe(Buffer.from(text, 'utf8').toString('base64'))
    }),
    { numRuns: leaveRunsToCi(50) },
  )
  expect(base64OfText('x'.repeat(5000))).toBe(Buffer.from('x'.repeat(5000)).toString('base64'))
})
