/**
 * Watch mode repeats the tests that depend on a changed source, and the bundle is built only for tests that start it.
 */

import { relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { includesCommandStart, listAffectedTests } from './dependencies.ts'

const locate = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url))

const PROTOCOL = 'packages/vault/protocol/test/service-token.test.ts'
const PROCESS = 'packages/fourtwelve/test/bin.slow.test.ts'
const PAGE = 'packages/reporting/page/test/licenses.test.ts'
const SIMULATION = 'packages/runtimes/simulation/test/faults.test.ts'

test.each([
  ['packages/vault/node/src/step.ts', [PROCESS, PAGE, SIMULATION]],
  ['packages/fourtwelve/src/fuzzing/fuzz-worker.ts', [PROCESS]],
])('a change to %s repeats %j', (source, expected) => {
  const affected = listAffectedTests(locate(source)).map((file) => relative(locate(''), file).replaceAll(sep, '/'))
  expect([PROTOCOL, PROCESS, PAGE, SIMULATION].filter((file) => affected.includes(file))).toEqual(expected)
})

test('only a test that starts the command needs the bundle', () => {
  expect(includesCommandStart([PROTOCOL, PROCESS].map(locate))).toBe(true)
  expect(includesCommandStart([PROTOCOL, SIMULATION].map(locate))).toBe(false)
})
