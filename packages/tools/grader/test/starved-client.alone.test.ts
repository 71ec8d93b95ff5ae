import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { lacks } from '../../../../test/kit/skip.ts'
import { client, grade } from './run-grade.ts'

async function gradeOnOneCpu(...words: readonly string[]): Promise<string> {
  const [, cpu = ''] = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8')) ?? []
  const { trials } = await grade(['--only', 'rate-limit'], ['taskset', '-c', cpu, ...words])
  return `${trials['rate-limit']?.result}: ${trials['rate-limit']?.reason}`
}

describe.skipIf(lacks('taskset', '--version') || lacks('cat', '/proc/self/schedstat'))('on a busy CPU', () => {
  test('a client that never waits does not pass', async () => {
    // The scheduler may still give the client enough time to hammer the server.
    expect(await gradeOnOneCpu(process.execPath, join(import.meta.dirname, 'starved-client.mjs'))).toMatch(
      /^not-exercised: It got too little CPU time|^fail: It hammered/,
    )
  })

  test('a client that waits passes, although its other processes queue for the CPU', async () => {
    const script = 'for each in 1 2 3 4 5 6 7 8 9 10; do nice -n 19 yes >/dev/null & done; exec "$@"'
    const waiting = client({ steps: ['read'], retries: 10, waitMs: 150, growth: 1 })
    expect(await gradeOnOneCpu('sh', '-c', script, 'sh', ...waiting)).toMatch(/^pass/)
  })
})
