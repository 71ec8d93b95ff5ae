/** `import` reads a log of 1 GB in 500 MB. The test prints the CPU time. The log is made up, and piped to it. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { expect, test } from 'vitest'
import { BIN } from '../../../packages/fourtwelve/test/start-process.ts'
import { logIn, makeToken, send } from '../../../packages/tools/importer/test/made-up-log.ts'
import { dropProgress } from '../../kit/progress.ts'
import { extendTimeout } from '../../kit/timeouts.ts'

const BYTES = 1e9
/** Without a limit, V8 lets garbage grow to several times the live heap, so the peak depends on when it collects. */
const LIMIT_HEAP = '--max-old-space-size=128'
const REPORT_USAGE =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))'

test('a log of 1 GB, with 500 roles and a new path for each job', { timeout: extendTimeout(1_800_000) }, async () => {
  const child = spawn(process.execPath, [LIMIT_HEAP, '--import', REPORT_USAGE, BIN, 'import', '-', '--json'])
  let jobs = 0
  function* writeLog() {
    for (let bytes = 0; bytes < BYTES; jobs += 1) {
      const at = jobs * 20
      const token = makeToken(`role-${jobs % 500}`, { at })
      const path = `secret data/builds/${jobs}`
      const lines = [
        logIn(token, at),
        send(token, { at: at + 9, operation: 'create', path }),
        send(token, { at: at + 50, path }),
      ]
      const chunk = `${lines.flat().join('\n')}\n`
      bytes += chunk.length
      yield chunk
    }
  }
  const [out, err] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    pipeline(Readable.from(writeLog()), child.stdin),
    once(child, 'close'),
  ])
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(dropProgress(err)) as NodeJS.ResourceUsage
  const [seconds, megabytes] = [(userCPUTime + systemCPUTime) / 1e6, (maxRSS * 1024) / 1e6]
  process.stderr.write(`${jobs} jobs in ${seconds.toFixed(1)} s of CPU time and ${Math.round(megabytes)} MB\n`)
  expect(JSON.parse(out)).toMatchObject({ log: { jobs, requests: 3 * jobs } })
  expect(megabytes).toBeLessThan(500)
})
