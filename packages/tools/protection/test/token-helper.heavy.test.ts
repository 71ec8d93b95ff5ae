/** The token helper that `vault` and `bao` get in place of the user's. */

import { execFileSync } from 'node:child_process'
import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { lacksOnWindows } from '../../../../test/kit/skip.ts'
import { replaceTokenHelpers } from '../dist/vault-files.js'

const home = createSharedFolder('fourtwelve-helper-')

test.skipIf(lacksOnWindows('shell syntax'))('returns the token of a login, whatever the time of its file', () => {
  const [env, file] = [{ HOME: home, PATH: process.env['PATH'] }, join(home, '.vault-token')]
  const run = (name: string, action: string, input = '') =>
    execFileSync(join(home, 'helper', name), [action], { env, input, encoding: 'utf8' })
  writeFileSync(file, 'mine')
  replaceTokenHelpers(env, join(home, 'helper'))
  expect(run('.vault', 'get')).toBe('')
  run('.vault', 'store', 'new')
  utimesSync(file, 1, 1)
  expect([run('.vault', 'get'), run('.bao', 'get')]).toEqual(['new', 'new'])
  writeFileSync(file, 'written')
  utimesSync(join(home, 'helper', '.vault'), 1, 1)
  expect(run('.vault', 'get')).toBe('written')
})
