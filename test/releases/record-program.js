/**
 * `node test/releases/record-program.js BUILD FOLDER` lets the built release in BUILD time `graded-client.js` with
 * `bench -- COMMAND`, and saves the result in FOLDER.
 */

import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'

const [build, folder] = process.argv.slice(2)
const bin = resolve(build, 'packages/fourtwelve/bin/fourtwelve.js')
const cwd = mkdtempSync(join(tmpdir(), 'fourtwelve-record-'))
copyFileSync(join(import.meta.dirname, 'graded-client.js'), join(cwd, 'graded-client.js'))
// The result contains the command, so the command must have no absolute path.
const line = 'bench --json --lags 100ms --mitigation none,new-token-forwarding --jobs 10 -- node graded-client.js'
const result = execFileSync(process.execPath, [bin, ...line.split(' ')], { cwd })
writeFileSync(join(folder, 'program.ndjson'), result)
rmSync(cwd, { recursive: true })
