/** Real processes without a terminal. */

import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { leaveToLong } from '../../../../test/kit/long-tests.ts'
import { BIN } from '../start-process.ts'

const output = (argv: readonly string[], COLUMNS?: string): string =>
  execFileSync(process.execPath, [BIN, ...argv], { env: { COLUMNS }, encoding: 'utf8', stdio: 'pipe' })

test('ctl status has 80 columns, or as many as COLUMNS says', () => {
  const argv = ['exec', '--standbys', '1', '--', process.execPath, BIN, 'ctl', 'status']
  expect(output(argv)).toMatch(/^node +address +role +applied +behind +process$/m)
  expect(output(argv, '50')).toMatch(/^node +role +behind +process$/m)
})

leaveToLong(() =>
  test('a sweep keeps its whole range in 80 columns', () => {
    const lags = 'lag=100ms,200ms,300ms,400ms,500ms,600ms,700ms,800ms,900ms'
    const out = output([
      'sweep',
      '--verbose',
      '--over',
      lags,
      '--only',
      'batch+fast-read-your-writes',
      '--set',
      'duration=1s',
      '--jobs',
      '1',
    ])
    expect(out).not.toMatch(/^.{81}/m)
    expect(out).toMatch(/^jobs that fail +100ms .* 900ms$/m)
  }),
)
