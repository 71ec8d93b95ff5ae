/** The code cache of the installed `serve` changes how long a start takes, and nothing else. */

import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

const LOAD = `
import { loadBundle } from '${new URL('../build/dist/start/code-cache.js', import.meta.url).href}'
const { exports, keep } = loadBundle(process.argv[1])
keep()
process.stdout.write(exports.answer())`

function createBundle() {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-cache-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'bundle.cjs')
  const write = (answer: string) => writeFileSync(file, `exports.answer = () => '${answer}'`)
  write('old')
  const run = () => execFileSync(process.execPath, ['--input-type=module', '-e', LOAD, file], { encoding: 'utf8' })
  return { folder, write, run, cache: `${file}.${process.version}-${process.arch}.cache` }
}

test('is written once, and again when the bundle or the cache has changed', { timeout: 60_000 }, () => {
  const { write, run, cache } = createBundle()
  expect(run()).toBe('old')
  const { ino, mode } = statSync(cache)
  expect(mode & 0o022).toBe(0)
  expect([run(), statSync(cache).ino]).toEqual(['old', ino])
  // It has the same length, which is all that V8 compares.
  write('new')
  expect(run()).toBe('new')
  writeFileSync(cache, readFileSync(cache, 'latin1').replace('new', 'bad'), 'latin1')
  expect(run()).toBe('new')
})

test('is left out where it cannot be written', { timeout: 60_000 }, () => {
  const { folder, run, cache } = createBundle()
  mkdirSync(cache)
  expect(run()).toBe('old')
  expect(readdirSync(folder)).toHaveLength(2)
})
