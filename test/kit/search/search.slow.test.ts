/** Runs `npm run search` on small projects. */

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { createSmallProject } from '../small-project.ts'
import { until } from '../waiting.ts'
import { FAILING_SEEDS_FILE } from './failing-seeds.js'

const MAIN = join(import.meta.dirname, 'main.js')
const IMPORTS = `import * as fc from 'fast-check'
import { appendFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { runs } from '../../test/kit/random-runs.ts'
`

const createProject = (tests: string) =>
  createSmallProject({
    'vitest.config.js': "export default { test: { setupFiles: ['../../test/kit/setup/property-report.ts'] } }",
    'a.test.js': IMPORTS + tests,
    [FAILING_SEEDS_FILE]: '[]',
  })
const search = (cwd: string, ...words: string[]) =>
  spawnSync(process.execPath, [MAIN, ...words], { cwd, encoding: 'utf8' })
const read = (cwd: string, name: string) => readFileSync(join(cwd, name), 'utf8')

test('later rounds repeat only the random tests, and a failing seed is printed and stored', () => {
  const cwd = createProject(`
    test('fixed', () => appendFileSync('log', 'fixed\\n'))
    describe('a > b', () =>
      test("it's (random)", () => {
        appendFileSync('log', process.env.FOURTWELVE_SEED + '\\n')
        const isLater = require('node:fs').readFileSync('log', 'utf8').split('\\n').length > 3
        fc.assert(fc.property(fc.nat(), (n) => !isLater || n < 1000))
      }))`)
  const { status, stdout } = search(cwd, '--time', '1h')
  const [fixed, first, second, ...rest] = read(cwd, 'log').trimEnd().split('\n')
  expect([status, fixed, rest]).toEqual([1, 'fixed', []])
  expect(second).not.toBe(first)
  expect(stdout).toMatch(new RegExp(`seed: ${second}, [^]*Counterexample: \\[1000\\][^]*\\nFAIL .*\\n  a.test.js\\n$`))
  expect(JSON.parse(read(cwd, FAILING_SEEDS_FILE))).toMatchObject([
    { file: 'a.test.js', test: "a > b it's (random)", seed: Number(second) },
  ])

  const [, command] = /^To repeat it: (.+)$/m.exec(stdout)
  expect(spawnSync(command, { cwd, shell: true, encoding: 'utf8' }).stderr).toContain(`seed: ${second}, `)
})

test('the end of the search is no failure, and ends the test that is running', async () => {
  const cwd = createProject(`test('endless', () => {
    appendFileSync('pid', String(runs(1) && process.pid))
    for (;;);
  })`)
  const child = spawn(process.execPath, [MAIN, '--time', '1h'], { cwd })
  const ended = Promise.all([once(child, 'exit'), text(child.stdout)])
  await until(() => existsSync(join(cwd, 'pid')))
  child.kill('SIGINT')
  const [[code], stdout] = await ended
  expect([code, stdout]).toEqual([0, 'The time did not suffice for 1 of the files.\nNothing was searched.\n'])
  await until(() => spawnSync('ps', ['-o', 'stat=', '-p', read(cwd, 'pid')], { encoding: 'utf8' }).stdout[0] !== 'R')
  expect(search(cwd, '--time', '1ms')).toMatchObject({ status: 0, stdout })
  expect(read(cwd, FAILING_SEEDS_FILE)).toBe('[]')
})

test('a file that does not load fails the search, and no seed is stored', () => {
  const cwd = createProject('throw new Error("cannot load")')
  expect(search(cwd, '--time', '1h')).toMatchObject({ status: 1, stdout: expect.stringContaining('cannot load') })
  expect(read(cwd, FAILING_SEEDS_FILE)).toBe('[]')
})

test.each([
  [[], 'Example: npm run search -- --time 30m'],
  [['--time', 'long'], 'Use a duration such as 90s'],
])('%j is refused', (words, advice) => {
  expect(search('.', ...words)).toMatchObject({ status: 1, stderr: expect.stringContaining(advice) })
})
