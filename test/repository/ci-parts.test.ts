/** CI leaves nothing out without counting it: the workflows run every part, and the parts run every test. */

import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { listTests } from '../setup/dependencies.ts'
import { LONG_PARTS } from '../setup/long-parts.ts'
import { makesAllRuns } from '../kit/random-runs.ts'

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

const SCRIPT = read('.ci/run')
const PARTS = /^PARTS=\((.*)\)$/m.exec(SCRIPT)?.[1]?.split(' ') ?? []
const CHECK = parse(read('.github/workflows/check.yaml')).jobs

test('the workflow has a job for every part of .ci/run, and every part has a step', () => {
  expect(CHECK.ci.strategy.matrix.part).toEqual(PARTS)
  for (const part of PARTS) expect(SCRIPT).toMatch(new RegExp(`^ +has ${part} && step (check|test) ${part} `, 'm'))
})

test('the parts run every project of vitest once, except for the long tests', () => {
  const projects = Array.from(read('vitest.config.js').matchAll(/project\('([\w-]+)'/g), ([, name = '']) => name)
  const { scripts } = JSON.parse(read('package.json'))
  const steps = SCRIPT.split('\n')
    .filter((line) => PARTS.some((part) => line.includes(`step test ${part} `)))
    .map((line) => line.replace(/npm (?:run )?(\S+)/, (_, name) => scripts[name]))
  const patterns = Array.from(steps.join('\n').matchAll(/--project '?([\w*-]+)/g), ([, name = '']) => name)
  const run = patterns.flatMap((pattern) =>
    projects.filter((name) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern)),
  )
  expect(run.toSorted()).toEqual(projects.filter((name) => name !== 'long').toSorted())
})

test('CI makes the runs of a property that a plain `npm test` leaves out', () => {
  const exported = Array.from(SCRIPT.matchAll(/^export (\w+)=(\w+)$/gm), ([, name, value]) => [name, value])
  expect(makesAllRuns(Object.fromEntries(exported))).toBe(true)
  expect(makesAllRuns({ FOURTWELVE_RUNS: '10' })).toBe(true)
  expect(makesAllRuns({})).toBe(false)
})

test('the tests of simulate, which uses private fields of Node.js, run on Node.js 22, 24 and 26', () => {
  expect(/^on_node\(\) \{[^]*?^\}/m.exec(SCRIPT)?.[0]).toContain('packages/tools/test-cluster/test/simulate\n')
  expect(PARTS).toEqual(expect.arrayContaining(['node22', 'node24', 'node26']))
})

test('the workflow also runs on macOS and Windows', () => {
  const { include } = CHECK.start.strategy.matrix
  for (const os of ['macos-latest', 'windows-latest']) expect(include).toContainEqual({ os, node: 24 })
})

test('the long tests run every night', () => {
  const { on, jobs } = parse(read('.github/workflows/nightly.yaml'))
  expect(on.schedule).toEqual([{ cron: expect.stringMatching(/^\d+ \d+ \* \* \*$/) }])
  expect(jobs.long.steps.at(-1).run).toMatch(/\.ci\/run \$\{\{ matrix\.part \}\}$/)
  expect(jobs.long.strategy.matrix.part).toEqual(LONG_PARTS)
  expect(SCRIPT).toContain(`LONG_PARTS=(${LONG_PARTS.join(' ')})`)
})

test('no test is hidden behind a condition: `leaveToLong` and `leaveRowsToLong` count it', () => {
  const hidden = /if \([^)]*(IS|FOURTWELVE)_LONG[^)]*\)\s*\{?\s*(test|it|describe)\b|(\.\.\.|each)\(IS_LONG\b/
  expect(listTests().filter((file) => hidden.test(readFileSync(file, 'utf8')))).toEqual([])
})

test('no test file has an unknown ending, with which it would silently run in another project', () => {
  const known = /^[^.]+(\.(heavy|mocks|long|((alone|busy|first|isolated|mocks|new-user)\.)?slow))?\.test\.ts$/
  expect(listTests().filter((file) => !known.test(basename(file)))).toEqual([])
})
