/** Makes `node:fs` behave as it does on a network share, on WSL's `/mnt/c` and on Windows. The files are real. */

import { micros } from '@fourtwelve/protocol'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { NODES, unpackDataDir } from '../../../../test/releases/recorded-data.ts'
import { shouldSkip } from '../../../../test/kit/skip.ts'
import { appendToAuditFile } from '../dist/node/audit-file.js'
import { databaseFile, FORMAT, readClusterDir } from '../dist/setup/cluster-dir.js'
import { migrateDisks } from '../dist/setup/migrate-disks.js'
import { openClusterDir } from '../dist/setup/open-cluster-dir.js'
import { flushDirectory, removeClosed, restrictToOwner } from '../dist/storage/file-system.js'
import { openTables } from '../dist/storage/tables.js'

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

function createFolder(): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'fourtwelve-systems-'))
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  return folder
}

const failWith = (code: string) => (): never => {
  throw Object.assign(new Error(code), { code })
}

test('an audit log grows on a file system that marks every file as executable', () => {
  const folder = createFolder()
  const [file, line] = [join(folder, 'audit.log'), '{"time":"2026-01-01T00:00:00Z","type":"request"}\n']
  for (const name of ['statSync', 'fstatSync'] as const) {
    const real = fs[name] as (...given: unknown[]) => { mode: number } | undefined
    const onDrive = (...given: unknown[]): unknown => {
      const stats = real(...given)
      return stats && Object.assign(stats, { mode: stats.mode | 0o777, dev: -1 })
    }
    vi.spyOn(fs, name).mockImplementation(onDrive as never)
  }
  syncBuiltinESMExports()
  for (let count = 0; count < 3; count++) appendToAuditFile(file, 0o600, line)
  expect([fs.readdirSync(folder), fs.readFileSync(file, 'utf8')]).toEqual([['audit.log'], line.repeat(3)])
  fs.writeFileSync(file, '#!/bin/sh\n')
  expect(() => appendToAuditFile(file, 0o600, line)).toThrow('neither empty nor an audit log')
})

test.each(['EPERM', 'ENOTSUP', 'EINVAL'])('a disk opens on a share that answers %s', async (code) => {
  const folder = createFolder()
  for (const name of ['chmodSync', 'fsyncSync', 'statfsSync'] as const)
    vi.spyOn(fs, name).mockImplementation(failWith(code))
  syncBuiltinESMExports()
  const { root, meta } = openTables(join(folder, 'data.mdb'), 'nosync')
  meta.putSync('a', Uint8Array.of(7))
  expect(meta.get('a')?.[0]).toBe(7)
  await root.close()
  expect(() => flushDirectory(folder)).not.toThrow()
})

test('a failing disk is not mistaken for a share', () => {
  vi.spyOn(fs, 'chmodSync').mockImplementation(failWith('EIO'))
  syncBuiltinESMExports()
  expect(() => restrictToOwner('data.mdb')).toThrow('EIO')
})

test('a removal is repeated while the file is in use, but not for ever', () => {
  vi.spyOn(Atomics, 'wait').mockReturnValue('timed-out')
  const file = join(createFolder(), 'data.mdb')
  fs.writeFileSync(file, '')
  const remove = vi.spyOn(fs, 'rmSync').mockImplementationOnce(failWith('EBUSY'))
  syncBuiltinESMExports()
  removeClosed(file)
  expect(fs.existsSync(file)).toBe(false)
  remove.mockImplementation(failWith('EBUSY'))
  expect(() => removeClosed(file)).toThrow('EBUSY')
})

describe.skipIf(shouldSkip(process.platform === 'linux' ? null : 'only Linux lists the files that are mapped'))(
  'Windows refuses to rename or remove a mapped file',
  () => {
    const isMapped = (path: fs.PathLike): boolean => fs.readFileSync('/proc/self/maps', 'utf8').includes(String(path))

    test.each(['32c340d', 'd0990ee'])('the data of %s is migrated nevertheless', async (release) => {
      const folder = unpackDataDir(release)
      const { renameSync, rmSync } = fs
      const refuse = failWith('EBUSY')
      vi.spyOn(fs, 'renameSync').mockImplementation((from, to) =>
        [from, to].some(isMapped) ? refuse() : renameSync(from, to),
      )
      vi.spyOn(fs, 'rmSync').mockImplementation((path, options) => (isMapped(path) ? refuse() : rmSync(path, options)))
      syncBuiltinESMExports()
      await openClusterDir(folder, NODES, micros(0))
      expect(readClusterDir(folder, NODES)?.format).toBe(FORMAT)
    })

    test('a disk that cannot be used is not left mapped', () => {
      const file = join(createFolder(), 'data.mdb')
      expect(() => openTables(file, 'existing')).toThrow('is missing')
      expect(isMapped(file)).toBe(false)
    })

    test('a migration that cannot create its copy leaves the original unmapped', async () => {
      const [from, to] = [unpackDataDir('d0990ee'), join(createFolder(), 'file')]
      fs.writeFileSync(to, '')
      await expect(migrateDisks({ format: 3, from, to, nodes: NODES, now: micros(0) })).rejects.toThrow('ENOTDIR')
      expect(NODES.filter((node) => isMapped(databaseFile(from, node)))).toEqual([])
    })
  },
)
