/** A clone uses its bundle only while the sources are unchanged, and `dist` never has stale code. */

import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { spawnSync } from 'node:child_process'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { compile, isCompiled } from '../../clone/compile.js'
import { BUNDLED_SOURCES, formatBundled, isBundled, readSources } from '../../clone/sources.js'

const SOURCE = 'packages/a/src/value.ts'
const COMPILED = 'packages/a/dist/value.js'
const OPTIONS = { composite: true, rootDir: 'src', outDir: 'dist', tsBuildInfoFile: 'dist/.tsbuildinfo', lib: ['es5'] }

function createClone() {
  const root = createFolder('fourtwelve-clone-')
  const locate = (file: string): string => join(root, file)
  function write(file: string, text: string): void {
    mkdirSync(dirname(locate(file)), { recursive: true })
    writeFileSync(locate(file), text)
  }
  write('tsconfig.json', JSON.stringify({ files: [], references: [{ path: 'packages/a' }] }))
  write('node_modules/.package-lock.json', '{}')
  write('packages/a/tsconfig.json', JSON.stringify({ include: ['src'], compilerOptions: OPTIONS }))
  write('packages/a/src/other.ts', 'export const other = 0')
  write(SOURCE, 'export const value = 1')
  return { root, locate, write, build: () => compile(root, readSources(root)) }
}

test.each<[string, boolean, (clone: ReturnType<typeof createClone>) => void]>([
  ['a source is written with the same text', true, ({ write }) => write(SOURCE, 'export const value = 1')],
  ['a test is added', true, ({ write }) => write('packages/a/test/a.test.ts', '')],
  ['a source is edited', false, ({ write }) => write(SOURCE, 'export const value = 2')],
  ['a source is added', false, ({ write }) => write('packages/a/src/deep/new.ts', '')],
  ['a source is deleted', false, ({ locate }) => rmSync(locate(SOURCE))],
  ['a source is renamed', false, ({ locate }) => renameSync(locate(SOURCE), locate('packages/a/src/values.ts'))],
  ['a manifest is edited', false, ({ write }) => write('packages/a/package.json', '{}')],
  ['a library is installed', false, ({ write }) => write('node_modules/.package-lock.json', '{ "packages": {} }')],
  ['the bundle is deleted', false, ({ locate }) => rmSync(locate('release'), { recursive: true })],
])('after %s, the bundle is used: %s', (_, expected, change) => {
  const clone = createClone()
  clone.write(BUNDLED_SOURCES, formatBundled(readSources(clone.root)))
  change(clone)
  expect(isBundled(clone.root, readSources(clone.root))).toBe(expected)
})

test('dist follows a source that is replaced by an older file, deleted, restored and broken', async () => {
  const { root, locate, write, build } = createClone()
  await build()
  expect(isCompiled(root, readSources(root))).toBe(true)

  write(SOURCE, 'export const value = 2')
  utimesSync(locate(SOURCE), 1_000_000, 1_000_000)
  await build()
  expect(readFileSync(locate(COMPILED), 'utf8')).toContain('value = 2')

  rmSync(locate(SOURCE))
  await build()
  expect(existsSync(locate(COMPILED))).toBe(false)

  write(SOURCE, 'export const value = 2')
  await build()
  expect(readFileSync(locate(COMPILED), 'utf8')).toContain('value = 2')

  write(SOURCE, 'export const value = (')
  await expect(build()).rejects.toThrow(/does not compile:\n.*value\.ts/)
  expect(isCompiled(root, readSources(root))).toBe(false)
})

test('an edit during a build is not taken for the earlier source, when the edit is undone', async () => {
  const { root, locate, write, build } = createClone()
  const earlier = readSources(root)
  write(SOURCE, 'export const value = 2')
  await compile(root, earlier)

  write(SOURCE, 'export const value = 1')
  await build()
  expect(readFileSync(locate(COMPILED), 'utf8')).toContain('value = 1')
})

test('the lock of a build that was killed does not block the next one', async () => {
  const { locate, write, build } = createClone()
  write('node_modules/.fourtwelve-build.lock', String(spawnSync(process.execPath, ['--version']).pid))
  await build()
  expect(existsSync(locate(COMPILED))).toBe(true)
})
