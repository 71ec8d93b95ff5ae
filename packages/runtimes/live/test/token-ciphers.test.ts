import fc from 'fast-check'
import { expect, test } from 'vitest'
import { eventually } from '../../../../test/kit/waiting.ts'
import { loadSodium, NOBLE, useCiphers } from '../src/machine/token-ciphers.ts'

const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length })

test('both libraries give the same bytes, and refuse a changed token', async () => {
  const sodium = await loadSodium()
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), bytes(12), bytes(32), (plain, nonce, key) => {
      const sealed = NOBLE.encrypt(plain, nonce, key)
      expect(sodium.encrypt(plain, nonce, key)).toEqual(sealed)
      expect(sodium.hash(plain, key)).toBe(NOBLE.hash(plain, key))
      const changed = sealed.map((byte, at) => (at === 0 ? byte ^ 1 : byte))
      for (const ciphers of [NOBLE, sodium]) {
        expect(ciphers.decrypt(sealed, nonce, key)).toEqual(plain)
        expect(ciphers.decrypt(changed, nonce, key)).toBeNull()
      }
    }),
  )
})

test('a busy thread changes to libsodium', async () => {
  for (let use = 0; use < 500; use++) useCiphers()
  await eventually(() => expect(useCiphers()).not.toBe(NOBLE))
})
