/** CI leaves nothing out without counting it: the workflows run every part, and the parts run every test. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { findKind, PROJECTS, TEST_FILES } from '../kit/setup/kinds.ts'
import { makesAllRuns } from '../kit/random-runs.ts'

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

const SCRIPT = read('.ci/run')
const PARTS = /^PARTS=\((.*)\)$/m.exec(SCRIPT)?.[1]?.split(' ') ?? []
const PROJECT_NAMES = Array.from(read('vitest.config.js').matchAll(/project\('([\w-]+)'/g), ([, name = '']) => name)
const CHECK = parse(read('.github/workflows/check.yaml')).jobs

test('the workflow has a job for every part of .ci/run, and every part has a step', () => {
  expect(CHECK.ci.strategy.matrix.part).toEqual(PARTS)
  for (const part of PARTS) expect(SCRIPT).toMatch(new RegExp(`^ +has ${part} && step (check|test) ${part} `, 'm'))
})

test('the parts run every project of vitest once, except for the long tests', () => {
  const { scripts } = JSON.parse(read('package.json'))
  const steps = SCRIPT.split('\n')
    .filter((line) => PARTS.some((part) => line.includes(`step test ${part} `)))
    .map((line) => line.replace(/npm (?:run )?(\S+)/, (_, name) => scripts[name]))
  const patterns = Array.from(steps.join('\n').matchAll(/--project ['"]?([\w*-]+)/g), ([, name = '']) => name)
  const run = patterns.flatMap((pattern) =>
    PROJECT_NAMES.filter((name) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern)),
  )
  expect(run.toSorted()).toEqual(PROJECT_NAMES.filter((name) => name !== 'long').toSorted())
})

test('CI makes the runs of a property that a plain `npm test` leaves out', () => {
  const exported = Array.from(SCRIPT.matchAll(/^export (\w+)=(\w+)$/gm), ([, name, value]) => [name, value])
  expect(makesAllRuns(Object.fromEntries(exported))).toBe(true)
  expect(makesAllRuns({ FOURTWELVE_RUNS: '10' })).toBe(true)
  expect(makesAllRuns({})).toBe(false)
})

test('the tests of simulate, which uses private fields of Node.js, run on Node.js 20, 22 and 24', () => {
  expect(/^on_node\(\) \{[^]*?^\}/m.exec(SCRIPT)?.[0]).toContain('packages/tools/test-cluster/test/simulate\n')
  expect(PARTS).toEqual(expect.arrayContaining(['node20', 'node22', 'node24']))
})

test('the workflow also runs on macOS and Windows', () => {
  const { include } = CHECK.start.strategy.matrix
  for (const os of ['macos-latest', 'windows-latest']) expect(include).toContainEqual({ os, node: 24 })
})

test('the long tests and the search run every night', () => {
  const { on, jobs } = parse(read('.github/workflows/nightly.yaml'))
  expect(on.schedule).toEqual([{ cron: expect.stringMatching(/^\d+ \d+ \* \* \*$/) }])
  expect(jobs.nightly.steps.at(-2).run).toMatch(/\.ci\/run \$\{\{ matrix\.part \}\}$/)
  expect(jobs.nightly.strategy.matrix.part).toEqual(['long', 'search'])
})

test('no test is hidden behind a condition: `leaveToLong` and `leaveRowsToLong` count it', () => {
  const hidden = /if \([^)]*(IS|FOURTWELVE)_LONG[^)]*\)\s*\{?\s*(test|it|describe)\b|(\.\.\.|each)\(IS_LONG\b/
  expect(TEST_FILES.filter((file) => hidden.test(read(file)))).toEqual([])
})

test('every test file has a project, without which it would not run', () => {
  expect(TEST_FILES.filter((file) => !PROJECT_NAMES.includes(PROJECTS.get(file)))).toEqual([])
  expect(new Set(TEST_FILES.map(findKind))).toEqual(new Set(['quick', 'heavy', 'busy', 'slow', 'alone', 'long']))
})
