import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { lacks } from '../../../../test/kit/skip.ts'
import { grade } from './run-grade.ts'

test.skipIf(lacks('taskset', '--version') || lacks('cat', '/proc/self/schedstat'))(
  'a client that never waits does not pass because it gets no CPU time',
  async () => {
    const [, cpu = ''] = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8')) ?? []
    const words = ['taskset', '-c', cpu, process.execPath, join(import.meta.dirname, 'starved-client.mjs')]
    const { trials } = await grade(['--only', 'rate-limit'], words)
    // The scheduler may still give the client enough time to hammer the server.
    expect(`${trials['rate-limit']?.result}: ${trials['rate-limit']?.reason}`).toMatch(
      /^not-exercised: The machine was too busy|^fail: It hammered/,
    )
  },
)
