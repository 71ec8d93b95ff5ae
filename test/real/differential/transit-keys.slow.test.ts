/** A transit key moves between a real Vault and fourtwelve as a backup, and each reads what the other wrote. */

import type { JsonObject } from '@fourtwelve/protocol'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { leaveRowsToLong } from '../../kit/long-tests.ts'
import { lacks } from '../../kit/skip.ts'
import { findReferee } from './referees.ts'
import { startFourtwelve, startReal, type Server } from './server.ts'

const TEXT = 'Ymx1ZQ=='
const CONVERGENT = { derived: true, convergent_encryption: true }

const KEYS: readonly JsonObject[] = [
  ...['aes128-gcm96', 'aes256-gcm96', 'chacha20-poly1305'].flatMap((type) => [{ type }, { type, ...CONVERGENT }]),
  ...['ecdsa-p256', 'ecdsa-p384', 'ecdsa-p521', 'ed25519', 'rsa-2048'].map((type) => ({ type })),
  ...leaveRowsToLong([{ type: 'rsa-3072' }, { type: 'rsa-4096' }]),
  { type: 'ed25519', derived: true },
  { type: 'hmac', key_size: 40 },
]

async function ask(server: Server, path: string, body?: JsonObject): Promise<JsonObject> {
  const request = { method: body ? 'POST' : 'GET', path, token: server.given['root'], ...(body && { body }) }
  const answer = await server.send(request)
  expect(answer.status, `${path}: ${JSON.stringify(answer.body)}`).toBeLessThan(300)
  return answer.body?.data
}

describe.skipIf(lacks('vault', 'version'))('transit keys', () => {
  const servers: Server[] = []
  beforeAll(async () => {
    servers.push(await startReal(findReferee()))
    servers.push(await startFourtwelve(findReferee(), servers[0].version))
    for (const server of servers) await ask(server, 'sys/mounts/transit', { type: 'transit' })
  })
  afterAll(() => Promise.all(servers.map((server) => server.stop())))

  test('a trimmed key keeps its retired versions', async () => {
    for (const [direction, [from, to]] of [servers, servers.toReversed()].entries()) {
      const key = `transit/keys/trimmed${direction}`
      await ask(from, key, { exportable: true, allow_plaintext_backup: true })
      await ask(from, `${key}/rotate`, {})
      const { ciphertext } = await ask(from, `transit/encrypt/trimmed${direction}`, { plaintext: TEXT })
      await ask(from, `${key}/rotate`, {})
      await ask(from, `${key}/config`, {
        min_decryption_version: 3,
        min_encryption_version: 3,
        auto_rotate_period: '2400h',
      })
      await ask(from, `${key}/trim`, { min_available_version: 2 })
      await ask(to, 'transit/restore', await ask(from, `transit/backup/trimmed${direction}`))
      expect((await ask(to, `${key}/config`, { min_decryption_version: 2 })).auto_rotate_period).toBe(2400 * 3600)
      expect(await ask(to, `transit/decrypt/trimmed${direction}`, { ciphertext })).toEqual({ plaintext: TEXT })
    }
  })

  test.each(KEYS.map((settings, at) => [settings, at]))('%j moves in both directions', async (settings, at) => {
    for (const [direction, [from, to]] of [servers, servers.toReversed()].entries()) {
      const name = `k${at}-${direction}`
      await ask(from, `transit/keys/${name}`, { ...settings, exportable: true, allow_plaintext_backup: true })
      const key = await ask(from, `transit/keys/${name}/rotate`, {})
      await ask(to, 'transit/restore', await ask(from, `transit/backup/${name}`))
      const use = (server: Server, path: string, body: JsonObject) =>
        ask(server, `transit/${path}/${name}`, { context: TEXT, input: TEXT, key_version: 1, ...body })
      const parts = ['hmac-key', key.supports_encryption && 'encryption-key', key.supports_signing && 'signing-key']
      for (const path of parts.filter(Boolean).map((part) => `transit/export/${part}/${name}`))
        expect(await ask(to, path)).toEqual(await ask(from, path))
      expect(await use(to, 'hmac', {})).toEqual(await use(from, 'hmac', {}))
      for (const [writer, reader] of [servers, servers.toReversed()]) {
        if (key.supports_signing)
          expect(await use(reader, 'verify', await use(writer, 'sign', {}))).toEqual({ valid: true })
        if (!key.supports_encryption) continue
        const sealed = await use(writer, 'encrypt', { plaintext: TEXT })
        expect(await use(reader, 'decrypt', sealed)).toEqual({ plaintext: TEXT })
        if (key.convergent_encryption) expect(await use(reader, 'encrypt', { plaintext: TEXT })).toEqual(sealed)
      }
    }
  })
})
