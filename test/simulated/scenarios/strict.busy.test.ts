/** `run` repeats a run at the lags and faults that it has missed, so only the command shows that `--strict` passes. */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { startIn } from '../../../packages/fourtwelve/test/start-process.ts'
import { searchRows } from '../../kit/search-rows.ts'

const DIRECTORY = fileURLToPath(new URL('../../../scenarios/', import.meta.url))
const files = readdirSync(DIRECTORY).filter((name) => name.endsWith('.yaml'))
const start = startIn(DIRECTORY)

/** Each row has a fifth of the files, so that CI needs only a few seconds for one. */
const rows = ['', '--seed=2', '--seed=3', '--seed=4', '--seed=6'].flatMap((seed) =>
  [0, 1, 2, 3, 4].map((part) => [part, seed] as const),
)

test.each(searchRows(rows.length, rows))('part %i of the bundled scenarios passes with --strict %s', (part, seed) => {
  const paths = files.filter((_, at) => at % 5 === part).map((file) => join(DIRECTORY, file))
  const { code, out } = start('run', ...paths, '--strict', ...(seed === '' ? [] : [seed]))
  expect(code, out).toBe(0)
})
