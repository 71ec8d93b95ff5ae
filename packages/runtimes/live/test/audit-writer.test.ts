import { execFileSync } from 'node:child_process'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { createAuditWriter } from '../dist/node/audit-writer.js'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'audit-'))
})
afterEach(() => {
  vi.restoreAllMocks()
  rmSync(folder, { recursive: true, force: true })
})

const line = '@cee:{"time":"2026-01-01T00:00:00Z","type":"request"}\n'
const mode = 0o600

test.skipIf(lacksOnWindows('file modes'))(
  'a log is created with its directories, is never executable, and is continued after a restart',
  () => {
    const file = join(folder, 'a', 'b', 'audit')
    createAuditWriter().append({ file, mode: 0o4700, line })
    createAuditWriter().append({ file, mode, line })
    expect(readFileSync(file, 'utf8')).toBe(line + line)
    expect(statSync(file).mode & 0o7777).toBe(0o600)
  },
)

test.skipIf(lacksOnWindows('file modes or mkfifo'))(
  'anything but an empty file or an audit log is refused, and reported once',
  () => {
    const errors = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    writeFileSync(join(folder, 'notes'), `mine\n${line}`)
    writeFileSync(join(folder, 'script'), '', { mode: 0o700 })
    execFileSync('mkfifo', [join(folder, 'pipe')], { stdio: 'ignore' })
    const log = createAuditWriter()
    const reasons = {
      notes: 'neither empty',
      script: 'executable',
      pipe: 'a pipe',
      '.': 'a directory',
      'notes/a': 'ENOTDIR',
    }
    for (const [name, why] of Object.entries(reasons)) {
      const file = join(folder, name)
      expect(log.prepare({ file, mode })).toContain(why)
      log.append({ file, mode, line })
      log.append({ file, mode, line })
    }
    expect(errors).toHaveBeenCalledTimes(5)
    expect(readFileSync(join(folder, 'notes'), 'utf8')).toBe(`mine\n${line}`)
    expect(readFileSync(join(folder, 'script'), 'utf8')).toBe('')
    expect(readdirSync(folder).toSorted()).toEqual(['notes', 'pipe', 'script'])
  },
)

test.skipIf(lacksOnWindows('symbolic links without a privilege'))(
  'a scenario writes only visible logs below its directory',
  () => {
    vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const run = join(folder, 'run')
    mkdirSync(run)
    symlinkSync(folder, join(run, 'up'))
    symlinkSync(join(folder, 'new.log'), join(run, 'link.log'))
    const log = createAuditWriter(run)
    for (const file of [
      '../a.log',
      join(folder, 'b.log'),
      'up/c.log',
      'link.log',
      '.d/e.log',
      'Makefile',
      'discard',
      'audit.log',
    ]) {
      expect(log.prepare({ file, mode })).toBeNull()
      log.append({ file, mode, line })
    }
    expect(readdirSync(folder)).toEqual(['run'])
    expect(readdirSync(run).sort()).toEqual(['audit.log', 'link.log', 'up'])
    expect(readFileSync(join(run, 'audit.log'), 'utf8')).toBe(line)
  },
)

const TEST_REQUEST =
  '"request":{"id":"ea46c119","namespace":{"id":"root"},"operation":"update","path":"sys/audit/test"}'
const TIME_AND_TYPE = '"time":"2026-12-30T00:04:09.088823528Z","type":"request"'

test.each([
  ['the test entry of Vault', `{${TEST_REQUEST},${TIME_AND_TYPE}}\n`],
  ['a prefix', `@cee:{${TEST_REQUEST},${TIME_AND_TYPE}}\r\n`],
  ['the test entry of OpenBao', `{${TIME_AND_TYPE},"auth":{"token_type":"default"},${TEST_REQUEST}}\n`],
  ['a denied request, after a rotation', `{"error":"permission denied",${TEST_REQUEST},${TIME_AND_TYPE}}\n`],
  ['a long entry', `{${TEST_REQUEST},"response":{"data":{"a":"${'a'.repeat(9_000)}"}},${TIME_AND_TYPE}}\n`],
])('a log that begins with %s is continued', (_, first) => {
  const file = join(folder, 'audit.log')
  writeFileSync(file, first)
  createAuditWriter().append({ file, mode, line })
  expect(readFileSync(file, 'utf8')).toBe(first + line)
})

test.each([
  `{${TEST_REQUEST}}\n`,
  `{"request":{"method":"GET"},${TIME_AND_TYPE}}\n`,
  `[{${TEST_REQUEST},${TIME_AND_TYPE}}]\n`,
  `\n{${TEST_REQUEST},${TIME_AND_TYPE}}\n`,
])('a file that only resembles a log is refused: %j', (text) => {
  const file = join(folder, 'other.json')
  writeFileSync(file, text)
  expect(createAuditWriter().prepare({ file, mode })).toContain('neither empty nor an audit log')
})
