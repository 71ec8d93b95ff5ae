/** Runs the scripts of `bench/` with small inputs. They check their own work, such as the tokens after a restart. */

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { leaveToLong } from '../../kit/long-tests.ts'
import { DOWNLOAD_ENVIRONMENT } from '../../kit/installing.ts'
import { BAO } from '../../kit/real-servers.ts'
import { lacks } from '../../kit/skip.ts'

const bench = async (flags: string): Promise<string> =>
  (
    await promisify(execFile)('npm', `run --silent bench -- --rounds 1 --out tmp/bench-test ${flags}`.split(' '), {
      env: { ...process.env, ...DOWNLOAD_ENVIRONMENT },
    })
  ).stdout

leaveToLong(() => {
  test('many tokens survive a restart, and then are revoked and expire', async () => {
    const text = await bench('--part tokens --tokens 10000')
    for (const row of ['restart', '4,000 revoked', '4,000 expire']) expect(text).toMatch(new RegExp(`${row} .*\\d ms`))
  })

  test('--earlier builds release 1.1.0, and has a ratio for each wait', async () => {
    const text = await bench('--earlier 16d3840e --tokens 10000')
    for (const row of ['explain', 'token decode', '--help', 'compare', '5,000 jobs', 'fuzz', 'CPU time', 'restart'])
      expect(text).toMatch(new RegExp(`${row}.* \\d+\\.\\d\\d\\n`))
  })

  test('a lookup costs the active node nothing on a standby, unless it is forwarded', async () => {
    const text = await bench('--part forwarding --only one-request')
    const readCpu = (way: string): number => Number(new RegExp(`^ ${way} .* (\\d+) µs$`, 'm').exec(text)?.[1])
    expect(readCpu('forwarded')).toBeGreaterThan(2 * readCpu('standby'))
  })

  test.skipIf(lacks(BAO, 'version') || lacks('go', 'version'))(
    'bench:twin measures and predicts the mitigations that apply to its job',
    async () => {
      const { stdout } = await promisify(execFile)('npm', 'run --silent bench:twin -- --jobs 10'.split(' '))
      expect(stdout).toMatch(/^active-only( +0){4} +10 +0\.0$/m)
      expect(stdout).not.toContain('writers-index')
      expect(stdout).toMatch(/^read-back after a login +\d+%/m)
    },
  )
})
