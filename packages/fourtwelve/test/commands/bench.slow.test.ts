/** Runs `fourtwelve bench` with few jobs, and checks its exit code and its choice of tables. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { startIn } from '../start-process.ts'

function bench(flags: string) {
  const folder = createFolder('fourtwelve-bench-')
  const ended = startIn(folder)(...`bench --standbys 1 --reads 1 --out . ${flags}`.split(' '))
  return { ...ended, result: JSON.parse(readFileSync(join(folder, 'forwarding.json'), 'utf8')) }
}

/** A cluster that has hardly warmed up cannot serve this rate. */
const OVERLOAD = '--only first-read --lags 0 --rate 10000 --jobs 60'

test.each([
  [`${OVERLOAD} --strict`, 2, true],
  [OVERLOAD, 0, true],
  ['--only capacity --strict', 0, false],
])('bench %s exits with %d', (flags, expected, isUnknown) => {
  const { code, out, result } = bench(flags)
  expect([code, /^UNKNOWN /m.test(out)]).toEqual([expected, isUnknown])
  expect(result.firstRead?.rate).toBe(isUnknown ? 10_000 : undefined)
})

test('without --only, bench measures every table, and ends with the first read at 100 ms', () => {
  const { code, out, result } = bench('--jobs 2 --token-standbys 1 --rounds 1')
  expect(code).toBe(0)
  expect(Object.keys(result)).toEqual(expect.arrayContaining(['firstRead', 'oneRequest', 'tokenTypes', 'capacity']))
  expect(out).toMatch(/^Capacity [^]*Retry or forward\?.*\nMeasured at a lag of 100 ms/m)
  expect(result.firstRead.rate).toBeLessThanOrEqual(300)
  expect(out).toContain(`2 jobs a row, ${result.firstRead.rate} a second`)
})
