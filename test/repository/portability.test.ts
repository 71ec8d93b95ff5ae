/** A clone must build and test itself on Windows too, where npm runs scripts with cmd.exe. */

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const ROOT = new URL('../..', import.meta.url)
const { scripts } = JSON.parse(readFileSync(new URL('package.json', ROOT), 'utf8')) as {
  scripts: Record<string, string>
}
const PORTABLE_PROGRAMS = ['node', 'npm', 'cross-env', 'fourtwelve', 'knip', 'oxfmt', 'oxlint', 'tsc', 'vitest']

const runGit = (...words: readonly string[]): string => execFileSync('git', words, { cwd: ROOT, encoding: 'utf8' })

test.each(Object.entries(scripts))('the script %s means the same to cmd.exe and to sh', (_, script) => {
  expect(script).not.toMatch(/[$`]/)
  for (const command of script.replaceAll(/"[^"]*"/g, 'quoted').split(' && ')) {
    expect(PORTABLE_PROGRAMS).toContain(command.split(' ')[0])
    expect(command).not.toMatch(/['*?[\]{}();&|<>\\~^]/)
  }
})

test('Git converts no line ends, so a checkout with core.autocrlf has the bytes of the golden files', () => {
  const files = runGit('ls-files', '--eol').trimEnd().split('\n')
  expect(files.filter((line) => !line.includes('attr/-text'))).toEqual([])
})

test('Windows and macOS can check out every file', () => {
  const paths = runGit('ls-files', '-z').split('\0')
  expect(paths.filter((path) => /[<>:"|?*\\]|(^|\/)(aux|con|nul|prn)(\.|\/|$)/i.test(path))).toEqual([])
  expect(new Set(paths.map((path) => path.toLowerCase())).size).toBe(new Set(paths).size)
})

test('paths come from fileURLToPath, because the pathname of a URL is wrong on Windows and with spaces', () => {
  const files = runGit('ls-files', '*.ts', '*.js', '*.mjs', ':!test/releases/*/*').trimEnd().split('\n')
  const usesPathname = (file: string): boolean =>
    /import\.meta\.url\)\.pathname/.test(readFileSync(new URL(file, ROOT), 'utf8'))
  expect(files.filter(usesPathname)).toEqual([])
})
