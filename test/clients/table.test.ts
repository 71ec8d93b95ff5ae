/**
 * The table in docs/reference/clients.md shows grades.json, which all-grades.long.test.ts measures. To rewrite the
 * table:
 * `npx vitest run test/clients/table -u`
 */

import { listTrials } from '@fourtwelve/report'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { versionOf } from './clients.ts'
import { AS_IT_COMES, measuredOf, nameRow, readGrades, ROWS } from './graded.ts'

const PAGE = fileURLToPath(new URL('../../docs/reference/clients.md', import.meta.url))
const TRIALS = listTrials('vault').filter((name) => name !== 'baseline')
const CELLS = { pass: '**pass**', fail: 'fail', 'not-exercised': 'not exercised' }

function writeTable() {
  const titles = ['Client', 'Setting', ...TRIALS]
  const rows = ROWS.map((row) => {
    const measured = measuredOf(row)
    const client = row.setting === AS_IT_COMES ? `${row.client.name} ${versionOf(row.client)}` : ''
    const results = TRIALS.map((name) => CELLS[measured.results[name] ?? 'not-exercised'])
    return [client, row.setting, ...results]
  })
  return [titles, titles.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('')
}

test('grades.json has every row, with the client in its pinned version', () => {
  expect(Object.keys(readGrades())).toEqual(ROWS.map(nameRow))
})

test('the table shows what was measured', async () => {
  const table = /(?<=<!-- measured: begin -->\n)[^]*(?=<!-- measured: end -->)/
  await expect(readFileSync(PAGE, 'utf8').replace(table, writeTable)).toMatchFileSnapshot(PAGE)
})
