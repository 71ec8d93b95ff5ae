/**
 * The size of the npm package and its start-up times, as its users get them: packed, and installed into an empty
 * folder. `npm run bench:package` prints a table and writes bench/results/package.json. A time is that of the fastest of
 * ROUNDS runs, because other processes only make it longer.
 */

import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { writeResult } from './result.ts'

const ROUNDS = 10
const RELEASE = new URL('../../release', import.meta.url).pathname

const folder = mkdtempSync(join(tmpdir(), 'fourtwelve-bench-'))
const run = (file: string, ...words: readonly string[]): string =>
  execFileSync(file, words, { cwd: folder, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })

/** In megabytes. */
const sizeOf = (path: string): number => {
  const files = readdirSync(path, { withFileTypes: true, recursive: true }).filter((entry) => entry.isFile())
  const bytes = files.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0)
  return Number((bytes / 1e6).toFixed(1))
}

function fastestOf(...words: readonly string[]): number {
  const times = Array.from({ length: ROUNDS }, () => {
    const began = performance.now()
    run(process.execPath, ...words)
    return performance.now() - began
  })
  return Math.round(Math.min(...times))
}

const START = `
const began = performance.now()
const { startCluster } = await import('fourtwelve')
const cluster = await startCluster()
console.log(performance.now() - began)
await cluster.stop()`

try {
  const file = run('npm', 'pack', '--silent', RELEASE).trim()
  run('npm', 'init', '--yes')
  run('npm', 'install', '--no-audit', '--no-fund', `./${file}`)
  const command = 'node_modules/fourtwelve/bin/fourtwelve.js'
  const clusters = Array.from({ length: ROUNDS }, () =>
    Number(run(process.execPath, '--input-type=module', '-e', START)),
  )
  const results = {
    packed_mb: Number((statSync(join(folder, file)).size / 1e6).toFixed(1)),
    installed_mb: sizeOf(join(folder, 'node_modules')),
    packages: run('npm', 'ls', '--all', '--parseable').trim().split('\n').length - 1,
    token_decode_ms: fastestOf(command, 'token', 'decode', 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX'),
    first_scenario_ms: fastestOf(command, 'run', 'scenarios/01*.yaml'),
    cluster_of_three_ms: Math.round(Math.min(...clusters)),
  }
  console.table(results)
  writeResult('package', { what: 'size and start-up of the npm package', rounds: ROUNDS, results })
} finally {
  rmSync(folder, { recursive: true })
}
