/** Every command that simulates a file reports a set-up step that was refused. */

import { expect, test } from 'vitest'
import { simulateInThisThread } from '../this-thread.ts'
import { runOn, writeLogins } from './run/files.ts'

simulateInThisThread()

test.each([
  ['compare --only active-only --runs 1', 2, 'Step 1 of the file failed'],
  ['sweep --only active-only --over lag=1ms,2ms', 2, 'Step 1 of the file failed'],
  ['fuzz --mitigation active-only --seeds 1..2', 1, 'That run breaks step 1'],
])('%s', async (line, exitCode, message) => {
  const text = writeLogins('duration: 1s\nsteps: [{ node: n0, put: secret/data/a, body: { color: red } }]')
  const { code, out, err } = await runOn(text, ...line.split(' '), '--jobs', '1')
  expect([code, out + err]).toEqual([exitCode, expect.stringContaining(message)])
})
