/**
 * The size of the npm package and its start-up times, as its users get them: packed, and installed into an empty
 * folder. `npm run bench:package` prints a table and writes bench/results/package.json. A time is that of the fastest of
 * ROUNDS runs, because other processes only make it longer.
 */

import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { writeResult } from './result.ts'
import { installOwn, runIn } from './versions.ts'

const ROUNDS = 10

const { project, file: packed, bin } = installOwn()
const run = (file: string, ...words: readonly string[]): string => runIn(project, file, ...words)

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

const clusters = Array.from({ length: ROUNDS }, () => Number(run(process.execPath, '--input-type=module', '-e', START)))
const results = {
  packed_mb: Number((statSync(packed).size / 1e6).toFixed(1)),
  installed_mb: sizeOf(join(project, 'node_modules')),
  packages: run('npm', 'ls', '--all', '--parseable').trim().split('\n').length - 1,
  token_decode_ms: fastestOf(bin, 'token', 'decode', 'hvs.ABCDEFGHIJKLMNOPQRSTUVWX'),
  first_scenario_ms: fastestOf(bin, 'run', 'scenarios/01*.yaml'),
  cluster_of_three_ms: Math.round(Math.min(...clusters)),
}
console.table(results)
writeResult('package', { what: 'size and start-up of the npm package', rounds: ROUNDS, results })
