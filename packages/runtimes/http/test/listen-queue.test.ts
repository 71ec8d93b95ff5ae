import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { WAIT_TIMEOUT_MS } from '../../../../test/kit/timeouts.ts'
import { serveNode } from './served-node.ts'

const CONNECTIONS = 600
const KERNEL_LIMIT = '/proc/sys/net/core/somaxconn'

test('a blocked node queues more new connections than the 511 of Node.js', async ({ skip, onTestFinished }) => {
  const hasRoom = existsSync(KERNEL_LIMIT) && Number(readFileSync(KERNEL_LIMIT, 'utf8')) >= CONNECTIONS
  skip(!hasRoom, `this test needs Linux with a somaxconn of at least ${CONNECTIONS}`)
  const server = await serveNode()
  onTestFinished(() => server.close())
  const script = `import { once } from 'node:events'
    import { connect } from 'node:net'
    for (let count = 0; count < ${CONNECTIONS}; count++) await once(connect(${server.port}, '127.0.0.1'), 'connect')
    process.exit(0)`
  // The server runs in this thread, so it accepts no connection until the child process has ended.
  const child = spawnSync(process.execPath, ['--input-type=module', '-e', script], { timeout: WAIT_TIMEOUT_MS })
  expect(child.status, String(child.stderr)).toBe(0)
})
