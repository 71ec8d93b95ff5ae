/**
 * The table in docs/reference/clients.md shows grades.json, which all-grades.long.test.ts measures. To rewrite the
 * table:
 * `npx vitest run test/real/clients/table -u`
 */

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { versionOf } from './clients.ts'
import { AS_IT_COMES, measuredOf, nameRow, readGrades, ROWS, TRIALS } from './graded.ts'

const PAGE = fileURLToPath(new URL('../../../docs/reference/clients.md', import.meta.url))

function describeFailures(row) {
  const { results } = measuredOf(row)
  const select = (result) => TRIALS.filter((name) => (results[name] ?? 'not-exercised') === result)
  const format = (names) => names.map((name) => `\`${name}\``).join(', ')
  const [failed, skipped] = [select('fail'), select('not-exercised')]
  const note = skipped.length === 0 ? '' : ` (not tested: ${format(skipped)})`
  return { count: failed.length, text: `${format(failed) || 'none'}${note}` }
}

/** Lists the clients by their setting. A client's version is given once, with its default setting. */
function describeClients(rows: typeof ROWS) {
  const name = ({ client, setting }) => (setting === AS_IT_COMES ? `${client.name} ${versionOf(client)}` : client.name)
  const settings = new Set(rows.map(({ setting }) => setting))
  return Array.from(settings, (setting) => {
    const clients = rows.filter((row) => row.setting === setting).map(name)
    return `**${setting}:** ${clients.join('; ')}`
  }).join('<br>')
}

/** Clients with the same results share a row, and the row with the most failures comes first. */
function writeTable() {
  const failures = ROWS.map(describeFailures).toSorted((a, b) => b.count - a.count)
  const rows = Array.from(new Set(failures.map(({ text }) => text)), (text) => [
    describeClients(ROWS.filter((row) => describeFailures(row).text === text)),
    text,
  ])
  const titles = ['Setting and clients', 'Failed trials']
  return [titles, titles.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('')
}

test('grades.json has every row, with the client in its pinned version', () => {
  expect(Object.keys(readGrades())).toEqual(ROWS.map(nameRow))
})

test('the table shows what was measured', async () => {
  const table = /(?<=<!-- measured: begin -->\n)[^]*(?=<!-- measured: end -->)/
  await expect(readFileSync(PAGE, 'utf8').replace(table, writeTable)).toMatchFileSnapshot(PAGE)
})
