import fs, { mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { lockDataDir } from '../dist/cluster/data-dir.js'
import { lacks } from '../../../../test/kit/skip.ts'

test('a stale lock is taken over once, also after a takeover that was killed', () => {
  const folder = createFolder('fourtwelve-lock-')
  // Only Linux tells that a running process is unrelated.
  const stale = process.platform === 'linux' ? process.ppid : process.pid
  for (const name of ['serve.lock', 'serve.lock.takeover']) writeFileSync(join(folder, name), String(stale))
  const unlock = lockDataDir(folder)
  expect(() => lockDataDir(folder)).toThrow(`in use by process ${process.pid}`)
  unlock()
  expect(readdirSync(folder)).toEqual([])
})

test.skipIf(process.platform !== 'win32' && lacks('ps', '-p', String(process.pid)))(
  'without /proc, a lock is taken over only from a process that started after it was written',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-lock-'))
    const listDirectory = vi.spyOn(fs, 'readdirSync').mockImplementation(() => {
      throw new Error('this system has no /proc')
    })
    syncBuiltinESMExports()
    onTestFinished(() => {
      listDirectory.mockRestore()
      syncBuiltinESMExports()
      rmSync(folder, { recursive: true })
    })
    const lock = join(folder, 'serve.lock')
    writeFileSync(lock, String(process.ppid))
    expect(() => lockDataDir(folder)).toThrow(`in use by process ${process.ppid}`)
    const beforeReboot = new Date('2001-01-01')
    utimesSync(lock, beforeReboot, beforeReboot)
    onTestFinished(lockDataDir(folder))
    expect(fs.readFileSync(lock, 'utf8')).toBe(String(process.pid))
  },
)
