/** A slow machine must fail no test, so tests get their timeouts from `test/kit/timeouts.ts`. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { listRepositoryFiles } from '../kit/repository-files.ts'

const ROOT = new URL('../..', import.meta.url)
const TEST_CODE = /^(?:packages\/.*\/)?test\/.*\.ts$/
const LEFT_OUT = /^test\/(?:releases\/.*\/|repository\/timeouts\.test\.ts)/

const ALLOWED: Readonly<Record<string, readonly string[]>> = {
  'test/kit/waiting.ts': ['vi.waitFor', 'vi.waitUntil'],
  // These tests never end by themselves, because they show what happens after a timeout.
  'packages/tools/test-cluster/test/signal.slow.test.ts': ['timeout: 500'],
  'packages/tools/test-cluster/test/simulate-signal.test.ts': ['timeout: 200'],
  // The following timeouts belong to clients under test, and run on a simulated clock.
  'packages/checking/client/test/decide-retry.test.ts': ['timeout: NO_TIMEOUT'],
  'packages/fourtwelve/test/packaging/simulate-clients.long.test.ts': ['timeout: 100'],
  'packages/tools/test-cluster/test/simulate.test.ts': ['timeout: 3_000'],
}

const OPTION = /\b(?:timeout: |setDefaultTimeout\()(?!WAIT_TIMEOUT_MS)(?:[1-9][\d_]*|[A-Z][A-Z_]+)\b/g
const OTHER_DEFAULT = /\b(?:vi\.wait(?:For|Until)|(?:test|hook)Timeout)\b/g
/** In formatted code, each further line of a call is empty, is indented more deeply, or closes a bracket. */
const TEST_OR_HOOK = /^( *)(?=((?:test|it|describe|(?:before|after)(?:All|Each))[.(].*(?:\n+\1[ )\]}].*)*))/gm
const LAST_ARGUMENT = /,\s+((?:[^\n]* \* )?[\dA-Z_]+),?\s*\)$/

const findTimeouts = (source: string): readonly string[] => [
  ...(source.match(OPTION) ?? []),
  ...(source.match(OTHER_DEFAULT) ?? []),
  ...[...source.matchAll(TEST_OR_HOOK)].flatMap(([, , call = '']) => LAST_ARGUMENT.exec(call)?.[1] ?? []),
]

test.each([
  ["test('a', { timeout: 5_000 }, run)", ['timeout: 5_000']],
  ["describe('a', () => {\n  it('b', () => {\n    run(1, 2)\n  }, 5_000)\n})", ['5_000']],
  ["test.each([\n  1,\n])(\n  'a',\n  run,\n  RUNS * RUN_MS,\n)", ['RUNS * RUN_MS']],
  ['beforeAll(build, BUILD_MS)', ['BUILD_MS']],
  ['vi.setConfig({ testTimeout: 5_000 })', ['testTimeout']],
  ['await vi.waitFor(check)', ['vi.waitFor']],
  ["test('a', run, extendTimeout(RUNS * RUN_MS))", []],
  ["spawnSync('go', { timeout: WAIT_TIMEOUT_MS })", []],
])('the timeouts in %j are %j', (source, timeouts) => {
  expect(findTimeouts(source)).toEqual(timeouts)
})

test('no test, hook, wait or program has a timeout that may be shorter than the usual one', () => {
  const files = listRepositoryFiles().filter((file) => TEST_CODE.test(file) && !LEFT_OUT.test(file))
  const found = files.flatMap((file) =>
    findTimeouts(readFileSync(new URL(file, ROOT), 'utf8'))
      .filter((timeout) => !ALLOWED[file]?.includes(timeout))
      .map((timeout) => `${file}: ${timeout}`),
  )
  expect(found, 'remove the timeout, or use eventually, until, extendTimeout or WAIT_TIMEOUT_MS').toEqual([])
})
