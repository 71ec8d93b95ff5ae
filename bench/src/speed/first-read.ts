/**
 * Measures the benchmark table `first-read` by starting `fourtwelve bench` from this clone as a child process. Only
 * that command can run the table's scenario.
 */

import type { FirstRead, FirstReadOptions, Forwarding } from '@fourtwelve/benchmark'
import { newFolder } from '@fourtwelve/benchmark/servers/processes'
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { BIN } from '../clone-cluster.ts'
import { showProgress } from '../result.ts'

export function runFirstRead({ lags, rate, jobs, standbys }: FirstReadOptions): FirstRead {
  const out = newFolder()
  const flags = Object.entries({ lags: lags?.map((ms) => `${ms}ms`).join(','), rate, jobs, standbys, out }).flatMap(
    ([name, value]) => (value === undefined ? [] : `--${name}=${value}`),
  )
  showProgress('fourtwelve bench --only first-read')
  // The exit code is ignored, because the command also writes figures that are not valid, and marks them.
  const { stderr } = spawnSync(process.execPath, [BIN, 'bench', '--only=first-read', ...flags], { encoding: 'utf8' })
  const file = join(out, 'forwarding.json')
  if (!existsSync(file)) throw new Error(`fourtwelve bench has failed:\n${stderr}`)
  return (JSON.parse(readFileSync(file, 'utf8')) as Required<Forwarding>).firstRead
}
