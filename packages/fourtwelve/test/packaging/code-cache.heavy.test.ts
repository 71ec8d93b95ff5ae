/** The code cache of the installed command changes how long a start takes, and nothing else. */

import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'

const LOAD = `
import { keepCode, loadFile } from '${new URL('../../build/dist/start/code-cache.js', import.meta.url).href}'
const { answer } = loadFile(process.argv[1], 'test')
keepCode()
process.stdout.write(answer())`

function createBundle(statement = '') {
  const folder = createFolder('fourtwelve-cache-')
  const file = join(folder, 'bundle.cjs')
  writeFileSync(file, `const { read } = require('./part.cjs'); exports.answer = () => { ${statement}; return read() }`)
  const write = (answer: string) => writeFileSync(join(folder, 'part.cjs'), `exports.read = () => '${answer}'`)
  write('old')
  const run = (...flags: string[]) =>
    execFileSync(process.execPath, [...flags, '--input-type=module', '-e', LOAD, file], { encoding: 'utf8' })
  const listCaches = () =>
    readdirSync(join(folder, 'code-cache')).map((engine) => join(folder, 'code-cache', engine, 'test/part.cjs'))
  const listWriteTimes = () => listCaches().map((cache) => statSync(cache).mtimeMs)
  return { write, run, listCaches, listWriteTimes }
}

test('is written once, and again when the bundle or the cache has changed', () => {
  const { write, run, listCaches, listWriteTimes } = createBundle()
  expect(run()).toBe('old')
  const [cache] = listCaches()
  const { mtimeMs, mode } = statSync(cache)
  // Windows reports every writable file as writable by all.
  expect(mode & 0o022).toBe(process.platform === 'win32' ? 0o022 : 0)
  expect([run(), listWriteTimes()]).toEqual(['old', [mtimeMs]])
  // It has the same length, which is all that V8 compares.
  write('new')
  expect(run()).toBe('new')
  writeFileSync(cache, readFileSync(cache, 'latin1').replace('new', 'bad'), 'latin1')
  expect(run()).toBe('new')
})

test('is left out where it cannot be written', () => {
  const { run, listCaches } = createBundle()
  run()
  const [cache] = listCaches()
  rmSync(cache)
  mkdirSync(cache)
  expect(run()).toBe('old')
  expect(readdirSync(dirname(cache))).toEqual(['bundle.cjs', 'part.cjs'])
})

test('is accepted although the command changes a flag of V8', () => {
  const { run, listWriteTimes } = createBundle(
    "require('node:v8').setFlagsFromString('--max-inlined-bytecode-size-cumulative=60')",
  )
  expect(run()).toBe('old')
  const written = listWriteTimes()
  expect([run(), listWriteTimes()]).toEqual(['old', written])
})

test('is not replaced by a process with other flags of V8', () => {
  const { run, listWriteTimes } = createBundle()
  const runBoth = () => [run(), run('--no-turbo-inlining')]
  runBoth()
  const written = listWriteTimes()
  expect([runBoth(), listWriteTimes()]).toEqual([['old', 'old'], written])
})
