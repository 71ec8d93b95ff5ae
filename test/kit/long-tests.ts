/**
 * Leaves tests to `npm run test:long`. Other runs declare such a test as skipped, in a suite with a fixed name, so that
 * `.ci/summary.js` can count what CI leaves out.
 */

import { spawnSync } from 'node:child_process'
import { relative } from 'node:path'
import { beforeEach, describe, test } from 'vitest'

/** `npm run test:long` sets this variable. */
export const IS_LONG: boolean = process.env['FOURTWELVE_LONG'] === '1'

const LEFT_TO_LONG = 'left to test:long'

/** Runs the tests that `declare` declares only in `test:long`. */
export function leaveToLong(declare: () => unknown): void {
  if (IS_LONG) declare()
  else describe.skip(LEFT_TO_LONG, () => void declare())
}

/** Returns the rows of a table in `test:long`. Other runs get no rows, and count them. */
export function leaveRowsToLong<Row>(rows: readonly Row[]): readonly Row[] {
  if (IS_LONG || rows.length === 0) return rows
  leaveToLong(() => rows.forEach((_, at) => test(`row ${at + 1} of a table`, () => {})))
  return []
}

let rowChoice: string | undefined

/** Returns the start of the commit's hash, or the value of FOURTWELVE_ROWS. Without git, it returns "0". */
function readRowChoice(): string {
  const given = process.env['FOURTWELVE_ROWS']
  if (given === undefined) {
    const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: import.meta.dirname, encoding: 'utf8' })
    return status === 0 ? stdout.slice(0, 8) : '0'
  }
  if (/^[\da-f]{1,8}$/.test(given)) return given
  throw new Error(`FOURTWELVE_ROWS is "${given}": expected up to 8 hexadecimal digits, as a failed test prints them`)
}

/**
 * Returns every `nth` row of a slow table, and leaves the others to `test:long`. The commit decides which row is the
 * first, so CI reaches all rows over time, and gives the same result whenever it tests the same commit.
 */
export function sampleRows<Row>(nth: number, rows: readonly Row[]): readonly Row[] {
  if (IS_LONG) return rows
  const choice = (rowChoice ??= readRowChoice())
  const first = Number.parseInt(choice, 16) % Math.min(nth, rows.length)
  beforeEach(({ task, onTestFailed }) =>
    onTestFailed(() => {
      const line = `To repeat it: FOURTWELVE_ROWS=${choice} npx vitest run ${relative('.', task.file.filepath)}`
      const [error] = task.result?.errors ?? []
      if (error !== undefined && !error.message.includes(line)) error.message += `\n\n${line}`
    }),
  )
  leaveRowsToLong(rows.filter((_, at) => at % nth !== first))
  return rows.filter((_, at) => at % nth === first)
}
