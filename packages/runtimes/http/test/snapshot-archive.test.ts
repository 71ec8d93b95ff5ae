import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import { send } from '../../../../test/kit/requests.ts'
import { packSnapshot, readSnapshot } from '../dist/server/snapshot-archive.js'
import { ROOT, serveNode } from './served-node.ts'

test.each([0, 1, 400, 512, 5000])('a snapshot with %i characters can be read again, and by tar', async (length) => {
  const state = { text: 'é'.repeat(length) }
  const archive = await packSnapshot(JSON.stringify(state))
  expect(readSnapshot(archive)).toEqual(state)
  const names = execFileSync('tar', ['-tzf', '-'], { input: archive, encoding: 'utf8' })
  expect(names.trim().split(/\r?\n/)).toEqual(['meta.json', 'state.bin', 'SHA256SUMS', 'SHA256SUMS.sealed'])
})

/** The header of a file `a` with this size. */
function header(size: string): Buffer {
  const block = Buffer.alloc(512)
  block.write('a', 0)
  block.write(size, 124)
  const checksum = block.fill(' ', 148, 156).reduce((sum, byte) => sum + byte)
  block.write(`${checksum.toString(8).padStart(6, '0')}\0`, 148)
  return block
}

test.each([
  ['no gzip', Buffer.from('{}')],
  ['no tar', gzipSync('{}')],
  ['no state', gzipSync(Buffer.alloc(1024))],
  // A reader that goes back by it never ends.
  ['a negative size', gzipSync(header('-0000001000'))],
])('an archive with %s is rejected', (_, archive) => {
  expect(readSnapshot(archive)).toBe('invalid')
})

test('a snapshot may be larger and deeper than other bodies, and its token is checked first', async () => {
  const server = await serveNode({ limits: { body: 4000 } })
  onTestFinished(() => server.close())
  const ask = (path: string, body?: string | Uint8Array, token = ROOT) =>
    send(`http://127.0.0.1:${server.port}`, path, { token, body })
  expect((await ask('secret/data/deep', `{"data":{"a":${'['.repeat(498)}${']'.repeat(498)}}}`)).status).toBe(200)
  for (const name of 'abc') await ask(`cubbyhole/${name}`, JSON.stringify({ a: randomBytes(1900).toString('hex') }))
  const path = 'sys/storage/raft/snapshot'
  const archive = (await ask(path)).bytes
  expect(readSnapshot(archive)).toMatchObject({ format: 3 })
  expect((await ask(path, archive)).status).toBe(204)
  expect((await ask('secret/data/a', archive)).status).toBe(413)
  expect((await ask(path, 'no archive', '')).status).toBe(403)
  expect((await ask(path, 'no archive')).status).toBe(400)
  const later = await packSnapshot('{"format":4}')
  expect((await ask(path, later)).text).toContain('has format 4')
})
