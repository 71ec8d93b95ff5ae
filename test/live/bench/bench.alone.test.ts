/** Runs the benchmarks that other tests would disturb. The scripts of `bench/` run in scripts.alone.test.ts. */

import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { README_COMMAND } from '../../../bench/dist/speed/readme-command.js'
import { BIN } from '../../../packages/fourtwelve/test/start-process.ts'
import { createFolder } from '../../kit/folders.ts'
import { benchForwarding } from './run-bench.ts'

test('the first read fails, is retried or is forwarded, as each mitigation says', async () => {
  const { text, result, out } = await benchForwarding('--only first-read --lags 1s --jobs 5 --rate 50 --standbys 1')
  const rows = result.firstRead?.rows ?? []
  expect(rows.map((row) => [row.mitigation, row.failed, row.rejections > 0, row.forwarded])).toEqual([
    ['no mitigation', 1, true, 0],
    ["the Go client's retries", 0, true, 0],
    ['quick retries', 0, true, 0],
    ['allow_forwarding_via_token', 0, false, 1],
    ['X-Vault-Index, retry', 0, true, 0],
    ['X-Vault-Index, forward', 0, false, 1],
    ['batch tokens', 0, false, 0],
    ['active node only', 0, false, 0],
  ])
  expect(rows.map(({ simulated }) => simulated.rejections)).toEqual([1, 1, 5, 0, 1, 0, 0, 0])
  expect(rows.map(({ distant }) => distant.rejections)).toEqual([1, 1, 5, 0, 1, 0, 0, 0])
  for (const { activeCpuMicros } of rows) expect(activeCpuMicros).toBeGreaterThan(0)
  expect(text).toContain('--part forwarding --only first-read --lags 1000ms --rate 50 --jobs 5 --standbys 1\n')
  expect(text).toMatch(/none +never +never +never +100% +1\.00 +0% /)
  expect(readFileSync(join(out, 'forwarding.svg'), 'utf8')).toContain('100% fail')
})

test("the README's command measures valid figures", async () => {
  expect(readFileSync(new URL('../../../README.md', import.meta.url), 'utf8')).toContain(
    `npx fourtwelve ${README_COMMAND}\``,
  )
  const options = { cwd: createFolder('fourtwelve-test-') }
  const { stdout } = await promisify(execFile)(process.execPath, [BIN, ...README_COMMAND.split(' ')], options)
  expect(stdout).toMatch(/^Measured at a lag of 100 ms/m)
  expect(stdout).not.toMatch(/NOT VALID|^UNKNOWN /m)
})
