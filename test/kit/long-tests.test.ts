/** Runs a small table in vitest, to see which rows a commit selects and what a failure prints. */

import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import type { JsonTestResults } from 'vitest/node'
import { createSmallProject, VITEST } from './small-project.ts'

const TABLE = `import { expect, test } from 'vitest'
import { leaveToLong, sampleRows } from '../../test/kit/long-tests.ts'
test.each(sampleRows(3, [0, 1, 2, 3, 4]))('row %i', (row) => expect(row).not.toBe(4))
leaveToLong(() => test('long', () => expect.unreachable()))
`

test('the commit selects the rows, the others are declared as left out, and a failure says how to repeat it', () => {
  const cwd = createSmallProject({ 'table.test.js': TABLE })
  const env = { ...process.env, FOURTWELVE_ROWS: 'a', FOURTWELVE_LONG: undefined }
  const vitest = [VITEST, 'run', '--reporter=json', '--reporter=dot']
  const { stdout, stderr } = spawnSync(process.execPath, vitest, { cwd, env, encoding: 'utf8' })
  const { testResults } = JSON.parse(/\{"numTotalTestSuites.*\}/.exec(stdout)?.[0] ?? '') as JsonTestResults
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults)
  const left = tests.filter(({ ancestorTitles }) => ancestorTitles.includes('left to test:long'))
  expect(left.map(({ status }) => status)).toEqual(['skipped', 'skipped', 'skipped', 'skipped'])
  expect(tests.filter((each) => !left.includes(each)).map(({ title, status }) => `${title} ${status}`)).toEqual([
    'row 1 passed',
    'row 4 failed',
  ])
  expect(stderr).toContain('To repeat it: FOURTWELVE_ROWS=a npx vitest run table.test.js')
})
