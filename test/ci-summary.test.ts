/** CI fails whenever something did not pass, and its last lines say what. */

import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'

const SUMMARY = fileURLToPath(new URL('../.ci/summary.js', import.meta.url))

test.each([
  ['test one 0 1', ['passed'], '1 passed, 0 failed, 0 skipped', 0, '2 s  a.test.ts'],
  ['test one 1 1', ['passed', 'failed'], '1 passed, 1 failed, 0 skipped', 1, 'failed: a.test.ts (one): works'],
  ['test one 0 1', ['passed', 'skipped'], '1 passed, 1 failed, 1 skipped', 1, 'skipped: no Go'],
  ['test one 1 1', ['passed'], '1 passed, 1 failed, 0 skipped', 1, 'one exited with 1'],
  ['test one 0 1', null, '0 passed, 1 failed, 0 skipped', 1, 'one ran no test'],
  ['check one 2 1', null, '0 passed, 1 failed, 0 skipped', 1, 'the last line'],
])('the step "%s" with the results %j gives %s', (step, statuses, counts, code, shown) => {
  const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-ci-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'steps'), `${step}\n`)
  writeFileSync(join(folder, 'one.log'), 'skipped: no Go\nthe last line\n')
  const assertionResults = statuses?.map((status) => ({ status, fullName: 'works' }))
  const testResults = [{ name: 'a.test.ts', startTime: 0, endTime: 2_000, assertionResults }]
  if (statuses !== null) writeFileSync(join(folder, 'one.json'), JSON.stringify({ testResults }))
  const { status, stdout } = spawnSync(process.execPath, [SUMMARY, folder], { encoding: 'utf8' })
  expect([status, stdout.trimEnd().split('\n').at(-1)]).toEqual([code, counts])
  expect(stdout).toContain(shown)
})
