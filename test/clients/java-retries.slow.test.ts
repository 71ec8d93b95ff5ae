/** The preset `java-retry` repeats the same requests as the real driver (docs/reference/clients.md#java-retries). */

import { CLIENT_PRESETS, decide, policyFor } from '@fourtwelve/client'
import { micros, type Method, type NodeId } from '@fourtwelve/protocol'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { shouldSkip } from '../kit/skip.ts'
import { build, cleanEnvironment, JAVA, start, whyNot } from './clients.ts'

const STATUSES = [307, 400, 403, 404, 412, 429, 500, 504]
const KINDS_OF_CALLS = 17

/** Returns the attempts that the preset makes with one retry. `request` is like `POST /400/v1/auth/approle/login`. */
function predictAttempts(request: string, sent = ''): number {
  const [, method, status, path = ''] = /^(\w+) \/(\d+)\/v1\/([^?]*)/.exec(request) ?? []
  const body = { kind: 'json', value: JSON.parse(sent || '{}') } as const
  const policy = policyFor(CLIENT_PRESETS['java-retry'], { method: method as Method, path, body, index: [] })
  const redirect = status === '307' ? { redirect: { to: 'n0' as NodeId, followed: 0 } } : {}
  const { kind } = decide(policy, { number: 1, elapsed: micros(0), status: Number(status), ...redirect }, 0)
  return kind === 'retry' ? 2 : 1
}

describe.skipIf(shouldSkip(await whyNot(JAVA)))('vault-java-driver with withRetries', () => {
  beforeAll(() => build(JAVA))

  test('repeats the calls that the preset repeats, and follows no redirect', async () => {
    const attempts = new Map<string, number>()
    const bodies = new Map<string, string>()
    // No cluster returns every status for every path, so this server takes the status from the start of the URL.
    const server = createServer(async (request, response) => {
      const { method, url = '' } = request
      bodies.set(`${method} ${url}`, await text(request))
      attempts.set(`${method} ${url}`, (attempts.get(`${method} ${url}`) ?? 0) + 1)
      response.writeHead(Number(url.split('/')[1]), { 'Content-Type': 'application/json', Location: '/200/v1/moved' })
      response.end('{"errors":[]}')
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const addresses = STATUSES.map((status) => `http://127.0.0.1:${port}/${status}`)
    await start(['java', ...JAVA.run.slice(1, -1), 'Calls', ...addresses], cleanEnvironment())
    expect(attempts.size).toBe(STATUSES.length * KINDS_OF_CALLS)
    expect(attempts).toEqual(
      new Map([...attempts.keys()].map((request) => [request, predictAttempts(request, bodies.get(request))])),
    )
  })
})
