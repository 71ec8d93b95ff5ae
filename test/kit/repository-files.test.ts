import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from './folders.ts'
import { listRepositoryFiles } from './repository-files.ts'

test('ignored files and the hidden files of other programs are not listed', () => {
  const root = createFolder('fourtwelve-files-')
  const own = ['.ci/run', '.gitignore', 'a/dist', 'a/releases/b.ts', 'a/tmp/b.ts']
  const hidden = ['.git/HEAD', '.ci/.DS_Store', 'a/._b.ts', 'a/.b.ts.swp']
  const ignored = ['b/dist/a.js', 'b/a.tsbuildinfo', 'release/a.js', 'tmp/a.ts']
  for (const path of [...own, ...hidden, ...ignored]) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), '')
  }
  expect(listRepositoryFiles('', root)).toEqual(own)
})
