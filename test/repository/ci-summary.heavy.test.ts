/** CI fails whenever something did not pass, and its last lines say what. */

import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { createFolder } from '../kit/folders.ts'

const SUMMARY = fileURLToPath(new URL('../../.ci/summary.js', import.meta.url))

const LEFT_OUT = { long: 'left to test:long', search: 'left to search' }

/** The statuses `long` and `search` stand for tests that are left to those commands. */
function summarize(
  step: string,
  statuses: readonly string[] | null,
  longFiles?: string,
  { fileMs = 32_000, totalSeconds = 9 } = {},
) {
  const folder = createFolder('fourtwelve-ci-')
  writeFileSync(join(folder, 'steps'), `${step}\n`)
  const [, name] = step.split(' ')
  writeFileSync(join(folder, `${name}.log`), 'skipped: no Go\nthe last line\n')
  if (longFiles !== undefined) writeFileSync(join(folder, 'long-files'), longFiles)
  const assertionResults = statuses?.map((status) =>
    status in LEFT_OUT
      ? { status: 'skipped', fullName: 'works', ancestorTitles: [LEFT_OUT[status]] }
      : { status, fullName: 'works', ancestorTitles: [] },
  )
  const status = statuses?.includes('failed') === true ? 'failed' : 'passed'
  const testResults = [{ name: 'a.test.ts', status, startTime: 0, endTime: fileMs, assertionResults }]
  if (statuses !== null) writeFileSync(join(folder, `${name}.json`), JSON.stringify({ testResults }))
  writeFileSync(join(folder, `${name}.json.cpu`), `${fileMs / 1_000 - 5} a.test.ts\n`)
  const env = { ...process.env, FOURTWELVE_ROWS: '12ab' }
  return spawnSync(process.execPath, [SUMMARY, folder, String(totalSeconds)], { encoding: 'utf8', env })
}

test.each([
  ['test one 1 1', ['failed'], '0 passed, 1 failed, 0 skipped', 1, 'it: FOURTWELVE_ROWS=12ab npx vitest run a.test.ts'],
  ['test long 1 1', ['failed'], '0 passed, 1 failed, 0 skipped', 1, '=12ab FOURTWELVE_LONG=1 npx'],
  ['test one 0 1', ['passed', 'long', 'skipped'], '1 passed, 1 failed, 1 skipped', 1, 'test:long: 1 tests'],
  ['test one 0 1', ['passed', 'search'], '1 passed, 0 failed, 0 skipped', 0, 'npm run search: 1 rows'],
  ['test one 0 1', ['passed'], '1 passed, 0 failed, 0 skipped', 0, '32 s    27 s  a.test.ts'],
  ['test one 1 1', ['passed', 'failed'], '1 passed, 1 failed, 0 skipped', 1, 'failed: a.test.ts (one): works'],
  ['test one 0 1', ['passed', 'skipped'], '1 passed, 1 failed, 1 skipped', 1, 'skipped: no Go'],
  ['test one 1 1', ['passed'], '1 passed, 1 failed, 0 skipped', 1, 'one exited with 1'],
  ['test one 0 1', null, '0 passed, 1 failed, 0 skipped', 1, 'one ran no test'],
  ['check one 2 1', null, '0 passed, 1 failed, 0 skipped', 1, 'the last line'],
])('the step "%s" with the results %j gives %s', (step, statuses, counts, code, shown) => {
  const { status, stdout } = summarize(step, statuses)
  expect([status, stdout.trimEnd().split('\n').at(-1)]).toEqual([code, counts])
  expect(stdout).toContain(shown)
})

test('each step and the total have a wall time and a CPU time, and a quick file is not listed', () => {
  const { stdout } = summarize('test one 0 7 10 2', ['passed'], undefined, { fileMs: 25_000, totalSeconds: 3600 })
  expect(stdout).toMatch(/wall +CPU\n +7 s +12 s {2}one\n +3600 s +12 s {2}total\n1 passed/)
})

test('a whole run of over 40 minutes gets a warning, and still passes', () => {
  const { status, stdout } = summarize('test one 0 1', ['passed'], 'a.long.test.ts\n', { totalSeconds: 2401 })
  expect(stdout).toContain('warning: this run took 41 minutes')
  expect(status).toBe(0)
})

test('what is left to test:long is counted above the last line, and fails nothing', () => {
  const { status, stdout } = summarize('test one 0 1', ['passed', 'long', 'long'], 'a.long.test.ts\nb.long.test.ts\n')
  expect([status, ...stdout.trimEnd().split('\n').slice(-2)]).toEqual([
    0,
    'Left to npm run test:long: 2 tests or rows of tables, and 2 whole files',
    '1 passed, 0 failed, 0 skipped',
  ])
})
