import { holdsOtherContent } from '@fourtwelve/files'
import { lstatSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { toReady, writeReadyFile, type Ready } from '../../dist/cluster/ready-file.js'

test.skipIf(lacksOnWindows('file modes'))('the ready file replaces a link, and only its owner can read it', () => {
  const folder = createFolder('fourtwelve-ready-')
  const [other, path] = [join(folder, 'other'), join(folder, 'ready.json')]
  writeFileSync(other, 'earlier')
  symlinkSync(other, path)
  writeReadyFile(path, { root_token: 'root' } as Ready)
  expect([readFileSync(other, 'utf8'), lstatSync(path).mode & 0o777]).toEqual(['earlier', 0o600])
})

test('a ready file that a killed server has left may be replaced', () => {
  const path = join(createFolder('fourtwelve-ready-'), 'ready.json')
  const running = { cluster: { id: 'a', clusters: [] }, rootToken: () => 'root' }
  writeReadyFile(path, toReady(running, null))
  expect([holdsOtherContent(path, 'ready file'), holdsOtherContent(path, 'probe result')]).toEqual([false, true])
})
