/** The benchmark runs, in small. It checks its own work, such as the number of tokens after a restart. */

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

test('many tokens survive a restart, and then are revoked and expire, beside 1.0.0', { timeout: 600_000 }, async () => {
  const flags = '--part tokens --tokens 10000 --rounds 1'.split(' ')
  const { stdout } = await promisify(execFile)('npm', ['run', '--silent', 'bench', '--', ...flags])
  expect(stdout).toMatch(/restart .* ms .* ms +\d+\.\d\d +<0.33 +(met|missed)\n/)
  for (const row of ['memory for each token', '4,000 revoked', '4,000 expire'])
    expect(stdout).toMatch(new RegExp(`${row} .*\\d\\.\\d\\d`))
})
