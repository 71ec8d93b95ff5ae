/** The preset `java-retry` repeats only what both real drivers repeat (docs/reference/clients.md#java-retries). */

import { CLIENT_PRESETS, decide } from '@fourtwelve/client'
import { micros, type NodeId } from '@fourtwelve/protocol'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, onTestFinished, test } from 'vitest'
import { shouldSkip } from '../../kit/skip.ts'
import { build, cleanEnvironment, JAVA, JAVA_7, start, whyNot, type Client } from './clients.ts'

const STATUSES = [307, 400, 403, 404, 412, 429, 500, 504]
const KINDS_OF_CALLS = 17

function isRetriedByPreset(status: number): boolean {
  const redirect = status === 307 ? { redirect: { to: 'n0' as NodeId, followed: 0 } } : {}
  return (
    decide(CLIENT_PRESETS['java-retry'], { number: 1, elapsed: micros(0), status, ...redirect }, 0).kind === 'retry'
  )
}

/** Returns how often the driver has sent each request. A key looks like `POST /400/v1/auth/approle/login`. */
async function countAttempts(driver: Client): Promise<ReadonlyMap<string, number>> {
  await build(driver)
  const attempts = new Map<string, number>()
  // No cluster returns every status for every path, so this server takes the status from the start of the URL.
  const server = createServer(({ method, url = '' }, response) => {
    attempts.set(`${method} ${url}`, (attempts.get(`${method} ${url}`) ?? 0) + 1)
    response.writeHead(Number(url.split('/')[1]), { 'Content-Type': 'application/json', Location: '/200/v1/moved' })
    response.end('{"errors":[]}')
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const addresses = STATUSES.map((status) => `http://127.0.0.1:${port}/${status}`)
  await start(['java', ...driver.run.slice(1, -1), 'Calls', ...addresses], cleanEnvironment())
  // The driver must follow no redirect, which would add a request for `/200/v1/moved`.
  expect(attempts.size).toBe(STATUSES.length * KINDS_OF_CALLS)
  return attempts
}

describe.skipIf(shouldSkip(await whyNot(JAVA)))('vault-java-driver with withRetries', () => {
  test('repeats every call in both versions after exactly the statuses of the preset', async () => {
    const [six, seven] = [await countAttempts(JAVA), await countAttempts(JAVA_7)]
    const isAlwaysRetried = (status: number) =>
      [...six, ...seven].every(([request, attempts]) => !request.includes(` /${status}/`) || attempts === 2)
    expect(STATUSES.filter(isAlwaysRetried)).toEqual(STATUSES.filter(isRetriedByPreset))
    expect([six, seven].map((attempts) => attempts.get('POST /400/v1/auth/approle/login'))).toEqual([2, 1])
  })
})
