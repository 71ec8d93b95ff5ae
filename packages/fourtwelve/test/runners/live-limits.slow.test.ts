/** A live run that reaches a limit of its process names that limit, and removes its data. */

import { spawnSync } from 'node:child_process'
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createFolder } from '../../../../test/kit/folders.ts'
import { leaveRowsToLong } from '../../../../test/kit/long-tests.ts'
import { BIN } from '../start-process.ts'

const BURST = `duration: 1s
clients: [{ name: a, sessions: 200, arrival: once, flow: [{ get: sys/leader, node: n1 }] }]
expect: { thresholds: { job_time: [max<1us] } }`
/** Each job sends its own copy of a long text, so that few jobs fill the heap. */
const writeLoop = (request) => `duration: 15m
given: { secrets: { secret/data/a: { v: ${'x'.repeat(200_000)} } } }
clients:
  - name: a
    sessions: 2
    arrival: { closed: true }
    flow: [{ get: secret/data/a, save: { long: data.data.v } }, { ${request} }]`
const SMALL_HEAP = 'export NODE_OPTIONS=--max-old-space-size=64'

test.each([
  ['connections', 'ulimit -n 200', BURST, 2, /UNKNOWN [^]*could not keep up[^]*ulimit/],
  ['files for its nodes', 'ulimit -n 100', `${BURST}\ntopology: { standbys: 15 }`, 4, /ulimit -Hn/],
  ['memory for its records', SMALL_HEAP, writeLoop("get: '${long}'"), 4, /max-old-space-size=256/],
  ...leaveRowsToLong([
    [
      'memory on a node',
      SMALL_HEAP,
      writeLoop("post: auth/token/create, node: n0, body: { meta: { a: '${long}' } }"),
      4,
      /max-old-space-size=256/,
    ],
  ]),
])('a run that lacks %s', (_, limit, text, code, message) => {
  const cwd = createFolder('limits-')
  writeFileSync(join(cwd, 'a.yaml'), text)
  const argv = ['-c', `${limit} && exec "$@" 2>&1`, 'sh', process.execPath, BIN, 'run', 'a.yaml', '--live']
  const { status, stdout } = spawnSync('sh', argv, { cwd, env: { ...process.env, TMPDIR: cwd }, encoding: 'utf8' })
  expect([status, stdout]).toEqual([code, expect.stringMatching(message)])
  expect(readdirSync(cwd).filter((name) => name.startsWith('fourtwelve-'))).toEqual([])
})
