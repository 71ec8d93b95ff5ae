/** `test:long` runs the tests that CI leaves out, and a second call runs only the files that have not passed. */

import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { TEST_FILES } from '../setup/kinds.ts'
import { createSmallProject, VITEST } from '../small-project.ts'
import { listFilesLeft, listLongFiles } from './resume.ts'

test('every file with a long test is selected, and a file that would only repeat CI is not', () => {
  const selected = listLongFiles()
  const hasLongTests = (file) =>
    file.includes('.long.') || /IS_LONG|ToLong\(|(sample|searchLong)Rows\(/.test(readFileSync(file, 'utf8'))
  const missed = TEST_FILES.filter((file) => !selected.includes(file) && hasLongTests(file))
  expect(missed.filter((file) => !/^test\/(kit|repository)\/[^/]*(long\/)?[^/]*$/.test(file))).toEqual([])
  expect(selected).not.toContain('packages/fourtwelve/test/bin.slow.test.ts')
})

test('only a file whose tests have all passed is left out, until the sources change', () => {
  const tests = {
    'passes.test.js': "test('a', () => {}); describe.skip('left to search', () => test('b', () => {}))",
    'fails.test.js': "test('a', () => {}); test('b', () => expect(1).toBe(2))",
    'skips.test.js': "test('a', () => {}); test.skip('b', () => {})",
    'hook-fails.test.js': "test('a', () => {}); afterAll(() => expect(1).toBe(2))",
  }
  const cwd = createSmallProject({
    ...tests,
    '.gitignore': 'tmp\nnode_modules\n',
    'vitest.config.js': `import { PassRecorder } from '../../test/kit/long/resume.ts'
      export default { test: { globals: true, isolate: false, reporters: [new PassRecorder()] } }`,
  })
  const git = (...words) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...words], { cwd })
  git('init', '--quiet')
  git('add', '.')
  git('commit', '--message', 'first')
  const files = Object.keys(tests)
  expect(spawnSync(process.execPath, [VITEST, 'run'], { cwd }).status).toBe(1)
  expect(listFilesLeft(files, cwd)).toEqual(files.slice(1))
  const typo = spawnSync(process.execPath, [VITEST, 'run', '--passWithNoTests', 'pases'], { cwd, encoding: 'utf8' })
  expect([typo.status, typo.stderr]).toEqual([1, expect.stringContaining('No file of test:long has "pases"')])

  for (const name of ['new.js', 'fails.test.js']) {
    writeFileSync(join(cwd, name), 'changed')
    expect(listFilesLeft(files, cwd)).toEqual(files)
    git('stash', '--include-untracked')
    expect(listFilesLeft(files, cwd)).toEqual(files.slice(1))
  }
  git('commit', '--allow-empty', '--message', 'second')
  expect(listFilesLeft(files, cwd)).toEqual(files)
})
