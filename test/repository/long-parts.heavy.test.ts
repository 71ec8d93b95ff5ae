/** The parts of `test:long` leave out only files that CI runs in the same way. */

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../packages/fourtwelve/clone/sources.js'
import { assignLongParts, listFilesOutside, LONG_PARTS } from '../setup/long-parts.ts'

const ASSIGNED = [...assignLongParts()]
const listFiles = (...parts) => ASSIGNED.filter(([, part]) => parts.includes(part)).map(([path]) => path)
const read = (path) => readFileSync(join(ROOT, path), 'utf8')

test('every part has files, and no file that is left out has a longer form', () => {
  expect(LONG_PARTS.filter((part) => listFiles(part).length === 0)).toEqual([])
  const leftOut = listFiles(undefined)
  const longer = /_LONG\b|_SEED\b|ToLong\(|sampleRows\(|\bruns\(\d|\bfc\./
  expect(leftOut.filter((path) => path.includes('.long.') || longer.test(read(path)))).toEqual([])
  expect(leftOut).toContain('packages/fourtwelve/test/bin.slow.test.ts')
})

test.each([undefined, 'long-corpus'])('test:long runs each file once, with FOURTWELVE_PART=%s', (part) => {
  const script = JSON.parse(read('package.json')).scripts['test:long']
  const [, variables, flags] = /^cross-env (.+) vitest run (.+)$/.exec(script.replaceAll('"', ''))
  const stated = Object.fromEntries(variables.split(' ').map((pair) => pair.split('=')))
  const env = { ...process.env, ...stated, FOURTWELVE_PART: part }
  const words = [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'list', ...flags.split(' '), '--filesOnly', '--json']
  const listed = JSON.parse(execFileSync(process.execPath, words, { cwd: ROOT, env, encoding: 'utf8' }))
  expect(listed.map(({ file }) => relative(ROOT, file).replaceAll(sep, '/')).toSorted()).toEqual(
    listFiles(...(part === undefined ? LONG_PARTS : [part])).toSorted(),
  )
})

test('an unknown part is refused', () => {
  expect(() => listFilesOutside('busy')).toThrow('FOURTWELVE_PART is "busy": use one of long-')
})
