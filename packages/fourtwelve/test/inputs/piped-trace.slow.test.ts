/** A trace may come from a pipe, but only if the user names it. */

import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { BIN } from '../start-process.ts'

const cwd = createSharedFolder('fourtwelve-pipe-')

const trace = (column: string) => `{ dist: trace, file: /dev/stdin, column: ${column}, changes_every: 1s }`
writeFileSync(
  join(cwd, 'a.yaml'),
  `question: Does each standby get its column?
topology: { standbys: 2 }
lag: { default: ${trace('slow_ms')}, links: { n0->n2: ${trace('quick_ms')} } }
steps:
  - { node: n0, post: secret/data/a, body: { data: { a: b } } }
  - { wait: 100ms }
  - { node: n1, get: secret/data/a, expect: 404 }
  - { node: n2, get: secret/data/a, expect: 200 }
`,
)
writeFileSync(
  join(cwd, 'jobs.yaml'),
  '{ question: Q?, topology: { standbys: 1 }, duration: 1s, clients: [{ name: a, arrival: { rate: 5/s }, flow: [{ get: sys/mounts }] }] }',
)

/** The standard input of `spawnSync` is a socket, so a shell makes the pipe. */
function runPiped(...words: string[]) {
  const line = String.raw`printf 'slow_ms,quick_ms\n700,7\n700,7\n' | "$@"`
  const { status, stdout, stderr } = spawnSync('sh', ['-c', line, 'sh', process.execPath, BIN, ...words], {
    cwd,
    encoding: 'utf8',
  })
  return { status, text: stdout + stderr }
}

test.each([
  ['run', 'a.yaml', './a.yaml', '--set', 'lag.default.file=/dev/stdin'],
  ['compare', 'jobs.yaml', '--lag', trace('slow_ms'), '--only', 'none', '--runs', '1', '--jobs', '1'],
  [
    'exec',
    '--standbys',
    '1',
    '--lag',
    trace('slow_ms'),
    '--',
    process.execPath,
    '-e',
    'fetch(process.env.VAULT_ADDR + `/v1/sys/leader`)',
  ],
])('%s reads a pipe that is named on the command line', (...words) => {
  const { status, text } = runPiped(...words)
  expect(status, text).toBe(0)
})

test('a file alone cannot name a pipe, although the command line has a similar word', () => {
  expect(runPiped('run', 'a.yaml', '--set', 'question=/dev/stdin2')).toEqual({
    status: 4,
    text: expect.stringContaining('--lag or --set'),
  })
})
