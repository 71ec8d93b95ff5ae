/** Tests of other projects call `main` and replace `process.stdout.write` to see what it prints. */

import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Writable } from 'node:stream'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { version } from '../../../../package.json'
import { main } from '../../dist/main.js'

afterEach(() => vi.restoreAllMocks())

/** Puts a stream in place of standard output that takes one turn of the event loop for each write. */
function replaceStream(fields: object = {}) {
  const written: string[] = []
  const stream = new Writable({
    write: (chunk, _, done) => void setImmediate(() => (written.push(String(chunk)), done())),
  })
  vi.spyOn(process, 'stdout', 'get').mockReturnValue(Object.assign(stream, fields))
  return { stream, written }
}

test('main resolves if the replacement never calls a callback', async () => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  expect(await main(['--version'])).toBe(0)
  expect(write.mock.calls).toEqual([[`${version}\n`]])
})

test('the replacement also gets the text if standard output is a file', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-captured-'))
  const fd = openSync(join(folder, 'out'), 'w')
  onTestFinished(() => (closeSync(fd), rmSync(folder, { recursive: true })))
  const write = vi.spyOn(replaceStream({ fd }).stream, 'write').mockReturnValue(true)
  expect(await main(['--version'])).toBe(0)
  expect(write.mock.calls).toEqual([[`${version}\n`]])
  expect(readFileSync(join(folder, 'out'), 'utf8')).toBe('')
})

test('main waits for the text that a replacement has passed on, and adds one listener in all', async () => {
  const { stream, written } = replaceStream()
  vi.spyOn(stream, 'write')
  for (const _ of [1, 2]) expect(await main(['--version'])).toBe(0)
  expect(written.join('')).toBe(`${version}\n${version}\n`)
  expect(stream.listenerCount('error')).toBe(1)
})
