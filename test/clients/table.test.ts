/**
 * The table in docs/reference/clients.md shows grades.json, which all-grades.long.test.ts measures. To rewrite the
 * table:
 * `npx vitest run test/clients/table -u`
 */

import { formatWait, listTrials } from '@fourtwelve/report'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { versionOf } from './clients.ts'
import { AS_IT_COMES, measuredOf, nameRow, readGrades, ROWS, type Measured } from './graded.ts'

const PAGE = fileURLToPath(new URL('../../docs/reference/clients.md', import.meta.url))
const TRIALS = listTrials('vault').filter((name) => name !== 'baseline')
const CELLS = { pass: '**pass**', fail: 'fail', 'not-exercised': 'not exercised' }

/** Describes the last retry that `stuck-standby` saw. A client that was still retrying may go on for much longer. */
function describeLastRetry({ waits_ms: { length }, longest_lag: lag }: Measured) {
  if (lag === null || length === 0) return 'no retry'
  if (lag.at_least) return `${formatWait(lag.ms)}, still retrying`
  // The time counts from the first 412 for the last token, so it is 0 if the client used that token only once.
  if (lag.ms === 0) return `${length} retries, but with new tokens`
  return `${formatWait(lag.ms)}, gave up after ${length} retries`
}

function writeTable() {
  const titles = ['Client', 'Setting', ...TRIALS, 'Last retry seen (one run)']
  const rows = ROWS.map((row) => {
    const measured = measuredOf(row)
    const client = row.setting === AS_IT_COMES ? `${row.client.name} ${versionOf(row.client)}` : ''
    const results = TRIALS.map((name) => CELLS[measured.results[name] ?? 'not-exercised'])
    return [client, row.setting, ...results, describeLastRetry(measured)]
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
