/** Selects a sample of the rows of a slow table, and declares the other tests as left out. */

import { spawnSync } from 'node:child_process'
import { relative } from 'node:path'
import { beforeEach, describe, test } from 'vitest'

/** `.ci/summary.js` counts the skipped tests in the suites with these names. */
export type LeftOut = 'left to test:long' | 'left to search'

/** `npm run test:long` sets this variable. */
export const IS_LONG: boolean = process.env['FOURTWELVE_LONG'] === '1'

const ALL_ROWS = 'all'

let rowChoice: string | undefined

/** Returns FOURTWELVE_ROWS, or else the start of the commit's hash. Without git, it returns "0". */
function readRowChoice(): string {
  const given = process.env['FOURTWELVE_ROWS']
  if (given === undefined) {
    const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: import.meta.dirname, encoding: 'utf8' })
    return status === 0 ? stdout.slice(0, 8) : '0'
  }
  if (given === ALL_ROWS || /^[\da-f]{1,8}$/.test(given)) return given
  throw new Error(
    `FOURTWELVE_ROWS is "${given}": expected "${ALL_ROWS}", or up to 8 hexadecimal digits, as a failed test prints them`,
  )
}

/** Declares a skipped test for each row, in the suite with the given name. */
export function declareLeftOut(suite: LeftOut, rows: readonly unknown[]): void {
  if (rows.length > 0) describe.skip(suite, () => rows.forEach(() => test('a row of a table', () => {})))
}

/** Returns every `nth` row. The commit decides which row is the first, unless a seed is given. */
export function takeSample<Row>(nth: number, rows: readonly Row[], others: LeftOut, seed?: number): readonly Row[] {
  const choice = (rowChoice ??= readRowChoice())
  if (choice === ALL_ROWS) return rows
  const first = (seed ?? Number.parseInt(choice, 16)) % Math.min(nth, rows.length)
  // A search prints its own command, with the seed.
  if (seed === undefined)
    beforeEach(({ task, onTestFailed }) =>
      onTestFailed(() => {
        const variables = `${IS_LONG ? 'FOURTWELVE_LONG=1 ' : ''}FOURTWELVE_ROWS=${choice}`
        const line = `To repeat it: ${variables} npx vitest run ${relative('.', task.file.filepath)}`
        const [error] = task.result?.errors ?? []
        if (error !== undefined && !error.message.includes(line)) error.message += `\n\n${line}`
      }),
    )
  declareLeftOut(
    others,
    rows.filter((_, at) => at % nth !== first),
  )
  return rows.filter((_, at) => at % nth === first)
}
