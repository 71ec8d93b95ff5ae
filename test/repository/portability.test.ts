/** A clone must build and test itself on Windows too, where npm runs scripts with cmd.exe. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { listRepositoryFiles } from '../kit/repository-files.ts'

const ROOT = new URL('../..', import.meta.url)
const { scripts } = JSON.parse(readFileSync(new URL('package.json', ROOT), 'utf8')) as {
  scripts: Record<string, string>
}
const PORTABLE_PROGRAMS = ['node', 'npm', 'cross-env', 'fourtwelve', 'knip', 'oxfmt', 'oxlint', 'tsc', 'vitest']

const paths = listRepositoryFiles()

test.each(Object.entries(scripts))('the script %s means the same to cmd.exe and to sh', (_, script) => {
  expect(script).not.toMatch(/[$`]/)
  for (const command of script.replaceAll(/"[^"]*"/g, 'quoted').split(' && ')) {
    expect(PORTABLE_PROGRAMS).toContain(command.split(' ')[0])
    expect(command).not.toMatch(/['*?[\]{}();&|<>\\~^]/)
  }
})

test('Git converts no line ends, so a checkout with core.autocrlf has the bytes of the golden files', () => {
  const rules = readFileSync(new URL('.gitattributes', ROOT), 'utf8').match(/^[^#\n].*/gm)
  expect(rules).toEqual(['* -text'])
})

test('Windows and macOS can check out every file', () => {
  expect(paths.filter((path) => /[<>:"|?*\\]|(^|\/)(aux|con|nul|prn)(\.|\/|$)/i.test(path))).toEqual([])
  expect(new Set(paths.map((path) => path.toLowerCase())).size).toBe(new Set(paths).size)
})

test('paths come from fileURLToPath, because the pathname of a URL is wrong on Windows and with spaces', () => {
  const files = paths.filter((path) => /\.(?:ts|m?js)$/.test(path) && !/^test\/releases\/.*\//.test(path))
  const usesPathname = (file: string): boolean =>
    /import\.meta\.url\)\.pathname/.test(readFileSync(new URL(file, ROOT), 'utf8'))
  expect(files.filter(usesPathname)).toEqual([])
})
