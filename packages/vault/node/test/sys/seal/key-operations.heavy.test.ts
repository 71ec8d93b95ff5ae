/** The refusals and the progress of a rekey, of its verification, and of unsealing with several shares. */

import { DEFAULT_SERVER_CONFIG, type JsonObject } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { firstUnsealKey } from '../../../dist/sys/seal/key-shares.js'
import { oneNode, type OneNode } from '../../one-node.ts'
import { fetchText, send, succeed, summarize } from '../../tables.ts'

const WRONG_KEY = '00'.repeat(33)
const TWO_OF_THREE = { secret_shares: 3, secret_threshold: 2 }
const refuse = (node: OneNode, line: string, body: JsonObject) => summarize(send(node, line, body))

/** Replaces the only key by three shares, and returns the response that contains them. */
function rekey(node: OneNode, more: JsonObject = {}): JsonObject {
  const nonce = fetchText(node, 'nonce', 'sys/rekey/init', { ...TWO_OF_THREE, ...more })
  return succeed(node, 'sys/rekey/update', { nonce, key: firstUnsealKey(node.crypto) })
}

test('a rekey refuses a second start, a wrong nonce, a repeated share and wrong shares', () => {
  const node = oneNode()
  const [key = ''] = rekey(node)['keys'] as string[]
  const nonce = fetchText(node, 'nonce', 'sys/rekey/init', TWO_OF_THREE)
  const update = (body: JsonObject) => refuse(node, 'sys/rekey/update', { nonce, key, ...body })
  expect(refuse(node, 'sys/rekey/init', TWO_OF_THREE)).toEqual([400, 'rekey already in progress'])
  expect(update({ nonce: 'x' })).toEqual([
    400,
    `incorrect nonce supplied; nonce for this rekey operation is "${nonce}"`,
  ])
  expect(succeed(node, 'sys/rekey/update', { nonce, key })).toMatchObject({ progress: 1, required: 2, t: 2, n: 3 })
  expect(update({})).toEqual([400, 'given key has already been provided during this generation operation'])
  expect(update({ key: WRONG_KEY })).toEqual([500, expect.stringMatching(/^failed to read root key: /)])
  expect(succeed(node, 'GET sys/rekey/init')).toMatchObject({ started: true, progress: 0 })
  expect(refuse(node, 'sys/rekey/verify', { nonce, key })).toEqual([400, 'no rekey verification in progress'])
})

test('a verification starts again with a new nonce after wrong shares, or when it is deleted', () => {
  const node = oneNode()
  const result = rekey(node, { require_verification: true })
  const [first = '', second = ''] = result['keys'] as string[]
  const readNonce = (): string => fetchText(node, 'nonce', 'GET sys/rekey/verify')
  const verify = (key: string, nonce = readNonce()) => refuse(node, 'sys/rekey/verify', { nonce, key })
  const nonces = [readNonce()]
  expect(result['verification_nonce']).toBe(nonces[0])
  expect(refuse(node, 'sys/rekey/update', { key: first })).toEqual([400, expect.stringMatching(/already finished/)])
  expect(verify(first, 'x')).toEqual([400, expect.stringMatching(/nonce for this verify operation/)])
  expect(verify(first)).toEqual([200])
  expect(verify(first)).toEqual([400, 'given key has already been provided during this verify operation'])
  expect(verify(WRONG_KEY)).toEqual([400, 'rekey verification failed; incorrect key shares supplied'])
  nonces.push(readNonce())
  verify(first)
  expect(succeed(node, 'DELETE sys/rekey/verify')).toMatchObject({ started: true, progress: 0 })
  expect(new Set([...nonces, readNonce()]).size).toBe(3)
  expect(succeed(node, 'GET sys/seal-status')).toMatchObject({ t: 1, n: 1 })
  for (const key of [first, second]) verify(key)
  expect(succeed(node, 'GET sys/seal-status')).toMatchObject({ t: 2, n: 3 })
})

test('a verification that is deleted before it has begun gets a nonce, but does not start', () => {
  const node = oneNode()
  succeed(node, 'sys/rekey/init', { ...TWO_OF_THREE, require_verification: true })
  const { nonce, started } = succeed(node, 'DELETE sys/rekey/verify')
  expect([nonce, started]).toEqual([expect.stringMatching(/-/), false])
  expect(succeed(node, 'GET sys/rekey/init')['verification_nonce']).toBe(nonce)
})

test('unsealing counts a share once, and starts again after a reset or wrong shares', () => {
  const node = oneNode({ ...DEFAULT_SERVER_CONFIG, starts_uninitialized: true })
  expect(refuse(node, 'sys/unseal', { key: WRONG_KEY })).toEqual([400, 'Vault is not initialized'])
  const [first = '', second = ''] = succeed(node, 'sys/init', TWO_OF_THREE)['keys'] as string[]
  const unseal = (body: JsonObject) => succeed(node, 'sys/unseal', body)
  const bodies = [{ key: first }, { key: first }, { reset: true }, { key: first }]
  expect(bodies.map((body) => unseal(body)['progress'])).toEqual([1, 1, 0, 1])
  const wrong = refuse(node, 'sys/unseal', { key: WRONG_KEY })
  expect(wrong).toEqual([400, expect.stringMatching(/^unable to retrieve stored keys: invalid key/)])
  expect(unseal({ key: second })).toMatchObject({ sealed: true, progress: 1, nonce: expect.stringMatching(/-/) })
  expect(unseal({ key: first })).toMatchObject({ sealed: false, progress: 0, nonce: '' })
})
