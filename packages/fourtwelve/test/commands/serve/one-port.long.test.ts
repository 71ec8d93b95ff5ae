/** `serve --one-port`, as a client sees it whose host and port are mapped to it. */

import { requestLocally } from '@fourtwelve/http/local-request'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { serve } from '../../../../../test/kit/serve.ts'

const MAPPED = 'vault.test:18200'

async function startMapped(...flags: readonly string[]) {
  const { ready } = await serve({}, '--one-port', '--root-token', 'root', ...flags)
  const send = async (path: string, body?: Record<string, string>, host = MAPPED) => {
    const options = { method: body === undefined ? 'GET' : 'POST', headers: { host, 'X-Vault-Token': 'root' } }
    const reply = await requestLocally(`${ready.vault_addr}${path}`, options, body)
    return { status: reply.statusCode, location: reply.headers.location, body: await text(reply) }
  }
  return { ready, send }
}

test.each([
  ['http', []],
  ['http', ['--balancer', 'worst-case']],
  ['https', ['--tls', '--balancer', 'perfstandbyok']],
])('addresses have the Host of the request: %s %j', async (scheme, flags) => {
  const { ready, send } = await startMapped(...flags)
  const active = `${scheme}://${MAPPED}/n0`
  expect(ready.addresses['n1']).toBe(`${ready.vault_addr}/n1`)
  expect((await send('/n0/v1/sys/health')).status).toBe(200)
  expect((await send('/n1/v1/sys/health')).status).toBe(473)
  expect((await send('/n7/v1/sys/health')).status).toBe(404)
  expect((await send('/n1/v1/sys/storage/raft/snapshot?a=b')).location).toBe(
    `${active}/v1/sys/storage/raft/snapshot?a=b`,
  )
  expect((await send('/n1/v1/sys//leader')).location).toBe('/n1/v1/sys/leader')
  for (const path of ['/v1/sys/leader', '/n2/v1/sys/leader', '/v1/sys/ha-status', '/n0/v1/sys/config/state/sanitized'])
    expect((await send(path)).body).toContain(`"${active}"`)
})

test('an invalid Host is not repeated, and a secret keeps an address that it contains', async () => {
  const { send } = await startMapped()
  const { leader_address: inner } = JSON.parse((await send('/v1/sys/leader', undefined, 'a"b')).body)
  expect(inner).toMatch(/^https?:\/\/127\.0\.0\.1:\d+$/)
  const secret = { inner, outer: `http://${MAPPED}/n0` }
  await send('/v1/cubbyhole/sys/leader', secret)
  expect(JSON.parse((await send('/v1/cubbyhole/sys/leader')).body).data).toEqual(secret)
})

test('a secondary names its primary by the mapped address, and accepts that address', async () => {
  const { send } = await startMapped('--clusters', '2', '--standbys', '0')
  const primary = `http://${MAPPED}/east/n0`
  await expect.poll(async () => (await send('/west/n0/v1/sys/replication/status')).body).toContain(`"${primary}"`)
  const path = '/west/n0/v1/sys/replication/performance/secondary/update-primary'
  const updated = await send(path, { update_primary_addrs: primary })
  expect(updated.status, updated.body).toBeLessThan(300)
})

test('--balancer-port is refused', async () => {
  await expect(serve({}, '--one-port', '--balancer-port', '0')).rejects.toThrow(/exited with 4: .*listens on --port/)
})
