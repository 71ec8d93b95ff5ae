/**
 * Checks that every figure in docs/reference/limits.md equals the constant that defines it. In each row, an HTML
 * comment after the figure names the source file and the constant. A link would be dead in the npm package, which ships
 * no source.
 */

import { micros, MICROS_PER_SECOND, milliseconds, seconds } from '@fourtwelve/protocol'
import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'

const ROOT = new URL('../../..', import.meta.url)

/** The units of the page, in bytes or microseconds. */
const UNITS: Record<string, number> = {
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  ms: milliseconds(1),
  s: seconds(1),
  minutes: seconds(60),
  hours: seconds(3_600),
  days: seconds(86_400),
}

/** The units that the name of a constant can contain, as in `START_MS_MAX`. The default is bytes or microseconds. */
const UNITS_IN_NAMES: Record<string, number> = {
  MIB: 2 ** 20,
  MS: milliseconds(1),
  SECONDS: seconds(1),
  MINUTES: seconds(60),
  HOURS: seconds(3_600),
  DAYS: seconds(86_400),
}

const rows = readFileSync(new URL('docs/reference/limits.md', ROOT), 'utf8')
  .split('\n')
  .filter((line) => line.startsWith('| ') && !line.startsWith('| What |'))

/** Evaluates the definition of a constant in its source file, because most limits are private to their modules. */
function readConstant(file: string, name: string): number {
  const definition = new RegExp(`(?:const ${name}(?:: \\w+)? =|^  ${name}:) (.+?),?$`, 'm')
  const [, expression = ''] = definition.exec(readFileSync(new URL(file, ROOT), 'utf8')) ?? []
  return Number(runInNewContext(expression, { micros, seconds, MICROS_PER_SECOND }))
}

test.each(rows)('%s', (row) => {
  const match = /\| ([\d,]+)(?: (\w+))? <!-- (\S+) (\w+) --> \|/.exec(row)
  expect(match, 'write the limit as in `| 64 MiB <!-- FILE CONSTANT --> |`').not.toBeNull()
  const [, digits = '', unit, file = '', name = ''] = match ?? []
  const figure = Number(digits.replaceAll(',', '')) * (unit === undefined ? 1 : (UNITS[unit] ?? 0))
  const unitInName = unit === undefined ? undefined : name.split('_').find((word) => word in UNITS_IN_NAMES)
  expect(readConstant(file, name) * (UNITS_IN_NAMES[unitInName ?? ''] ?? 1)).toBe(figure)
})
