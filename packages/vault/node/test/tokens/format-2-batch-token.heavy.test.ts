/** The batch tokens of the first releases contain JSON. Their cipher is tested with the live runtime, which has it. */

import type { CryptoPort, JsonObject } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { findToken } from '../../dist/tokens/find-token.js'
import { oneNode } from '../one-node.ts'
import { makeToken } from '../reply-parts.ts'

const node = oneNode()
const NONCE = new Uint8Array(12)
const crypto: CryptoPort = { ...node.crypto, openFormat2: (bytes) => node.crypto.open(bytes.subarray(12), NONCE) }
const find = (token: string) => findToken(node.state, crypto, node.now(), token)
const FIELDS = {
  policies: ['a'],
  path: 'auth/token/create',
  ttl: 60,
  display_name: 'old',
  creation_time: 1_767_225_600,
}

function seal(fields: JsonObject, header = [0, 0, 0, 1, 2]): string {
  const sealed = node.crypto.seal(Buffer.from(JSON.stringify({ ...FIELDS, ...fields })), NONCE)
  // The stored nonce differs, so that today's format cannot open the token.
  return `hvb.${Buffer.from([...header, ...NONCE.map(() => 1), ...sealed]).toString('base64url')}`
}

test('an orphan is found with its fields', () => {
  const entry = { type: 'batch', parent: '', policies: ['a'], displayName: 'old', meta: { m: '1' }, entityId: 'e' }
  expect(find(seal({ meta: { m: '1' }, entity_id: 'e' }))).toMatchObject({ kind: 'found', token: { entry } })
})

test('a child is found only while its parent exists', () => {
  const found = find(makeToken(node, { policies: ['a'] }))
  const parent = found.kind === 'found' ? found.token.entry.saltedId : 'none'
  expect(find(seal({ parent }))).toMatchObject({ kind: 'found', token: { entry: { parent } } })
  expect(find(seal({ parent: 'none' })).kind).toBe('absent')
})

test('a token with another key term, another version or a changed text is not found', () => {
  const tokens = [seal({}, [0, 0, 0, 2, 2]), seal({}, [0, 0, 0, 1, 3]), `${seal({})}AAAA`]
  expect(tokens.map((token) => find(token).kind)).toEqual(['absent', 'absent', 'absent'])
})
