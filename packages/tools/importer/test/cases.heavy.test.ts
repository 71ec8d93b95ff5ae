/**
 * Runs the cases of the importer. Each file in `cases/` says what is right, gives the input, and ends with the expected
 * result. The input has the sections `log`, `probe` and `options`, and any other section is a file of that name.
 *
 * To add a case, write its input and run `npx vitest run importer/test/cases -u`. That only records the result, so read
 * it and check that it is right.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { DIVIDER, runCase } from './run-case.ts'

const FOLDER = fileURLToPath(new URL('cases', import.meta.url))

test.each(readdirSync(FOLDER).filter((name) => name.endsWith('.txt')))('%s', async (name) => {
  const file = join(FOLDER, name)
  const [input] = readFileSync(file, 'utf8').split(DIVIDER)
  await expect(`${input}${DIVIDER}${await runCase(input)}`).toMatchFileSnapshot(file)
})
