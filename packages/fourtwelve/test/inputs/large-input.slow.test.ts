/** Input below a limit must not exhaust the memory. */

import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { createSharedFolder } from '../../../../test/kit/folders.ts'
import { dropProgress } from '../../../../test/kit/progress.ts'
import { IS_LONG, leaveToLong } from '../../../../test/kit/long-tests.ts'
import { BIN } from '../start-process.ts'

const folder = createSharedFolder('fourtwelve-large-')

/** A full-sized run takes too long for CI, which has a quarter of the text for a quarter of the memory. */
const SHARE = IS_LONG ? 1 : 4

function start(command: string, text: string | Uint8Array, heapMib: number) {
  writeFileSync(join(folder, 'input'), text)
  const argv = [`--max-old-space-size=${heapMib}`, BIN, command, 'input', '--json']
  return spawnSync(process.execPath, argv, { cwd: folder, encoding: 'utf8' })
}

leaveToLong(() =>
  test('explain reads 64 MiB with a heap of 512 MiB, also if it takes two bytes for a character', () => {
    const line = '│ Code: 412.  required index\\nstate not present\r\n'
    const count = Math.floor((64 * 2 ** 20) / SHARE / Buffer.byteLength(line))
    const { status, stdout, stderr } = start('explain', line.repeat(count), 512 / SHARE)
    expect(status, stderr).toBe(0)
    expect(JSON.parse(stdout)).toMatchObject({ errors: [{ status: 412, count }] })
  }),
)

test('explain streams an access log that is larger than its heap and than the limit of a text', () => {
  const line = (at: number): string =>
    `10.0.0.1 - - [05/Jan/2026:10:00:00 +0000] "GET /v1/secret/data/app-${at} HTTP/1.1" 412 48 "-" "${'a'.repeat(900)}"\n`
  // Each block has a new path and a line of another kind, and neither may keep the block in memory.
  const blocks = Array.from({ length: 6_400 / SHARE }, (_, at) =>
    gzipSync(`${line(at).repeat(64)}reopening the log files\n`),
  )
  const { status, stdout, stderr } = start('explain', Buffer.concat(blocks), 64)
  expect(status, stderr).toBe(0)
  expect(JSON.parse(stdout)).toMatchObject({ access_log: { requests: 64 * blocks.length } })
})

test('import reads the longest configuration with a heap of 512 MiB', () => {
  const text = `storage "raft" {}\n${'b'.repeat(490)} {\n${'a=1\n'.repeat(262_000 / SHARE)}}`
  const { status, stderr } = start('import', text, 512 / SHARE)
  expect(status, stderr).toBe(0)
})

test('import refuses a longer configuration in one line', () => {
  const { status, stderr } = start('import', `storage "raft" {}\n${'a = 1\n'.repeat(5_000_000 / SHARE)}`, 512 / SHARE)
  expect([status, dropProgress(stderr)]).toEqual([
    4,
    expect.stringMatching(/^fourtwelve: input is longer than the limit .*\n$/),
  ])
})
