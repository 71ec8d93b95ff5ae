/** The folder `release` can be packed and installed. The tests of a new user install from git and from the root. */

import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { testInstalledPackage } from './installed-package.ts'
import { copyRelease, folder, must, ROOT } from './packed-package.ts'

describe('npm install from release', () => {
  const project = join(folder, 'project')
  beforeAll(async () => {
    await copyRelease(join(folder, 'release'))
    mkdirSync(project)
    await must('npm init --yes && npm pack ../release --silent', project)
    await must('npm install --no-audit --no-fund --prefer-offline ./*.tgz', project)
  })

  testInstalledPackage(project)
})

test('the root package names the same versions as the packages in its bundle', () => {
  const read = (path: string) => JSON.parse(readFileSync(join(ROOT, path, 'package.json'), 'utf8'))
  const bundled = readdirSync(join(ROOT, 'node_modules/@fourtwelve'))
    .filter((name) => !name.startsWith('.'))
    .map((name) => `node_modules/@fourtwelve/${name}`)
  const used = [...bundled, 'packages/fourtwelve'].map((path) => read(path).dependencies)
  expect(Object.assign({}, ...used)).toMatchObject(read('.').dependencies)
})
