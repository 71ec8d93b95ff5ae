/**
 * `node test/releases/record-path-sweep.js BUILD FOLDER` lets the built release in BUILD sweep over a path of the
 * `retries.yaml` in FOLDER, in two shards. It saves both parts, and the result of merging them.
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { runCommand } from './surface.js'

const [build, folder] = process.argv.slice(2)
const { main } = await import(pathToFileURL(resolve(build, 'packages/fourtwelve/dist/main.js')).href)
const files = { 'retries.yaml': readFileSync(join(folder, 'retries.yaml')) }

async function save(name, line) {
  const { code, out, err } = await runCommand(main, `${line} --json`, files, {})
  if (code !== 0) throw new Error(`${line}: ${err}${out}`)
  files[name] = out
  writeFileSync(join(folder, name), out)
}

const SWEEP = 'sweep retries.yaml --over clients.app.retry.max=0..8 --over lag=100ms,1s --jobs 1'
for (const place of [1, 2]) await save(`path-${place}.part`, `${SWEEP} --shard ${place}/2`)
await save('path-merged.part', 'merge path-1.part path-2.part')
