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

const LARGE_TABLE = `import { test } from 'vitest'
import { searchLongRows, searchRows } from '../../test/kit/search-rows.ts'
test.each([...searchRows(3, [0, 1, 2]), ...searchLongRows(2, [10, 11])])('%i', () => {})
`

function runTable(table, variables) {
  const cwd = createSmallProject({ 'table.test.js': table })
  const env = { ...process.env, FOURTWELVE_ROWS: 'a', FOURTWELVE_LONG: undefined, ...variables }
  const vitest = [VITEST, 'run', '--reporter=json', '--reporter=dot']
  const { stdout, stderr } = spawnSync(process.execPath, vitest, { cwd, env, encoding: 'utf8' })
  const { testResults } = JSON.parse(/\{"numTotalTestSuites.*\}/.exec(stdout)?.[0] ?? '') as JsonTestResults
  return { tests: testResults.flatMap(({ assertionResults }) => assertionResults), stderr }
}

test('the commit selects the rows, the others are declared as left out, and a failure says how to repeat it', () => {
  const { tests, stderr } = runTable(TABLE)
  const left = tests.filter(({ ancestorTitles }) => ancestorTitles.includes('left to test:long'))
  expect(left.map(({ status }) => status)).toEqual(['skipped', 'skipped', 'skipped', 'skipped'])
  expect(tests.filter((each) => !left.includes(each)).map(({ title, status }) => `${title} ${status}`)).toEqual([
    'row 1 passed',
    'row 4 failed',
  ])
  expect(stderr).toContain('To repeat it: FOURTWELVE_ROWS=a npx vitest run table.test.js')
})

test.each([
  [{}, ['1']],
  [{ FOURTWELVE_SEED: '5' }, ['2', '11']],
  [{ FOURTWELVE_LONG: '1', FOURTWELVE_ROWS: 'all' }, ['0', '1', '2', '10', '11']],
])('with %j, a large table runs the rows %j, and leaves the others to the search', (variables, rows) => {
  const { tests } = runTable(LARGE_TABLE, variables)
  expect(tests.filter(({ status }) => status === 'passed').map(({ title }) => title)).toEqual(rows)
  expect(tests.filter(({ ancestorTitles }) => ancestorTitles.includes('left to search'))).toHaveLength(5 - rows.length)
})
