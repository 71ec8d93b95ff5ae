/** What a WebSocket client gets from `sys/events/subscribe`, and when its subscription ends (docs/vault/events.md). */

import { simulate } from 'fourtwelve'
import { once } from 'node:events'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { createFolder } from '../kit/folders.ts'
import { send } from '../kit/requests.ts'
import { serve } from '../kit/serve.ts'
import { serveForEvents, TOKEN_HEADER } from './events-cluster.ts'

const ALL = 'kv*?json=true'

interface EventData {
  readonly event_type: string
  readonly namespace?: string
  readonly event: { readonly metadata: Readonly<Record<string, string>> }
}

function connect(address: string, target: string, headers: Record<string, string>): WebSocket {
  const socket = new WebSocket(`${address}/v1/sys/events/subscribe/${target}`, { headers })
  onTestFinished(() => socket.on('error', () => undefined).terminate())
  return socket
}

async function subscribe(address: string, target = ALL, headers: Record<string, string> = TOKEN_HEADER) {
  const socket = connect(address, target, headers)
  const events: EventData[] = []
  socket.on('message', (json: Buffer) => events.push((JSON.parse(json.toString()) as { data: EventData }).data))
  const closed = new Promise<string>((resolve) =>
    socket.on('close', (code, why) => resolve(`${code} ${why.toString()}`)),
  )
  await once(socket, 'open')
  const list = () =>
    events.map(({ namespace = '', event_type, event }) => `${event_type} ${namespace}${event.metadata['path']}`)
  return { socket, events, closed, list }
}

const readRefusal = (address: string, target: string, headers: Record<string, string> = TOKEN_HEADER) =>
  new Promise<string>((resolve) =>
    connect(address, target, headers).on('unexpected-response', (_, reply) =>
      resolve(text(reply).then((body) => `${reply.statusCode} ${body}`)),
    ),
  )

test('every write of KV 1 and 2 has its event, and a pattern selects among them', async () => {
  const cluster = await serveForEvents('--standbys=1')
  const all = await subscribe(cluster.address('n1'))
  const deletions = await subscribe(cluster.address('n0'), '*/delete?json=true')
  await cluster.send('POST', 'sys/mounts/one', { type: 'kv' })
  const writes = [
    ['POST', 'one/a', { a: 'b' }, 'kv-v1/write'],
    ['DELETE', 'one/a', undefined, 'kv-v1/delete'],
    ['POST', 'secret/config', { max_versions: 5 }, 'kv-v2/config-write'],
    ['POST', 'secret/data/a', { data: {} }, 'kv-v2/data-write'],
    ['DELETE', 'secret/data/a', undefined, 'kv-v2/data-delete'],
    ['POST', 'secret/undelete/a', { versions: [1] }, 'kv-v2/undelete'],
    ['POST', 'secret/delete/a', { versions: [1] }, 'kv-v2/delete'],
    ['POST', 'secret/destroy/a', { versions: [1] }, 'kv-v2/destroy'],
    ['POST', 'secret/metadata/a', { max_versions: 2 }, 'kv-v2/metadata-write'],
    ['DELETE', 'secret/metadata/a', undefined, 'kv-v2/metadata-delete'],
  ] as const
  for (const [method, path, body] of writes) await cluster.send(method, path, body)
  await expect.poll(all.list).toEqual(writes.map(([, path, , type]) => `${type} ${path}`))
  await expect.poll(deletions.list).toEqual(['kv-v1/delete one/a', 'kv-v2/delete secret/delete/a'])
  expect(all.events[0]?.event.metadata).toEqual({
    data_path: 'one/a',
    modified: 'true',
    operation: 'write',
    path: 'one/a',
  })
})

test('a subscription covers its own namespace and those that it names', async () => {
  const cluster = await serveForEvents('--standbys=0')
  for (const name of ['red', 'blue']) {
    await cluster.send('POST', `sys/namespaces/${name}`, {})
    await cluster.send('POST', `${name}/sys/mounts/one`, { type: 'kv' })
  }
  await cluster.send('POST', 'sys/mounts/one', { type: 'kv' })
  const subscribers = [
    await subscribe(cluster.url),
    await subscribe(cluster.url, `${ALL}&namespaces=red`),
    await subscribe(cluster.url, `${ALL}&namespaces=*`),
    await subscribe(cluster.url, ALL, { ...TOKEN_HEADER, 'X-Vault-Namespace': 'blue' }),
  ]
  for (const prefix of ['red/', '', 'blue/']) await cluster.send('POST', `${prefix}one/a`, { a: 'b' })
  await expect
    .poll(() => subscribers.map(({ events }) => events.map(({ namespace = '' }) => namespace)))
    .toEqual([[''], ['red/', ''], ['red/', '', 'blue/'], ['blue/']])
})

test('a filter, protobuf and other types are not simulated, also through the load balancer', async () => {
  const { url } = await serveForEvents('--standbys=1', '--balancer=worst-case')
  expect(await readRefusal(url, `${ALL}&filter=a==b`)).toMatch(/^400 .*not simulated: sys\/events with a filter/)
  expect(await readRefusal(url, 'kv*')).toMatch(/^400 .*not simulated: sys\/events in the protobuf format/)
  expect(await readRefusal(url, 'database/*?json=true')).toMatch(/^400 .*not simulated: sys\/events of other types/)
  expect(await readRefusal(url, ALL, {})).toMatch(/^403 .*permission denied/)
})

test('OpenBao has no such path', async () => {
  const { url } = await serveForEvents('--standbys=0', '--dialect=openbao')
  expect(await readRefusal(url, ALL)).toMatch(/^404 .*unsupported path/)
  expect(await readRefusal(url, ALL, {})).toMatch(/^403 .*permission denied/)
})

test('`simulate` says that it carries no WebSocket', async () => {
  let refusal = ''
  const run = simulate({}, async ({ url, token }) => {
    refusal = await readRefusal(url, ALL, { 'X-Vault-Token': token })
  })
  await run.catch(() => undefined)
  expect(refusal).toMatch(/^426 .*need a WebSocket/)
})

test('a subscription ends with its token, its node or the cluster', async () => {
  const cluster = await serveForEvents('--balancer=plain')
  const created = await cluster.send('POST', 'auth/token/create', { ttl: '1h' })
  const token = (JSON.parse(created) as { auth: { client_token: string } }).auth.client_token
  const ofToken = await subscribe(cluster.address('n0'), ALL, { 'X-Vault-Token': token })
  const ofNode = await subscribe(cluster.address('n2'))
  const others = [await subscribe(cluster.address('n1')), await subscribe(cluster.url)]
  await cluster.send('POST', 'auth/token/revoke', { token })
  expect(await ofToken.closed).toBe('1000 the token has expired or was revoked')
  await cluster.control('kill', { node: 'n2' })
  await ofNode.closed
  expect(others.map(({ socket }) => socket.readyState)).toEqual([WebSocket.OPEN, WebSocket.OPEN])

  // A subscriber that does not read never answers the closing handshake, and must not delay the shutdown.
  for (const { socket } of others) socket.pause()
  // The library `ws` would give up the handshake after 30 s, so the limit must be shorter than that.
  expect(await Promise.race([cluster.stop(), sleep(25_000, 'still running', { ref: false })])).toBe(0)
})

test('an unfinished restore says so, and ends a subscription with as much of its error as a close frame holds', async () => {
  const folder = join(createFolder('fourtwelve-events-'), 'data')
  const { ready } = await serve({}, '--root-token=root', '--standbys=0', `--data-dir=${folder}`)
  const { closed } = await subscribe(ready.vault_addr)
  await send(ready.control, '/backup', { body: {} })
  // A directory with this name keeps the restore from writing its marker file.
  mkdirSync(join(folder, 'fourtwelve-unfinished'))
  expect((await send(ready.control, '/restore', { body: {} })).text).toContain('The next start completes the restore')
  expect(await closed).toMatch(/^1000 the restore is unfinished.*The next start completes the restore.*\.\.\.$/)
})

test('a subscriber that does not read is disconnected, and writes and other subscribers continue', async () => {
  const cluster = await serveForEvents('--standbys=0', '--no-history')
  await cluster.send('POST', 'sys/mounts/one', { type: 'kv' })
  const slow = await subscribe(cluster.url)
  const quick = await subscribe(cluster.url)
  slow.socket.pause()
  // Each event has its path twice, so these events have 24 MB, which is more than the operating system buffers.
  const writes = 400
  for (let at = 0; at < writes; at++) await cluster.send('POST', `one/${'a'.repeat(30_000)}`, { at })
  await expect.poll(() => quick.events.length).toBe(writes)
  slow.socket.resume()
  expect(await slow.closed).toBe('1006 ')
  expect(slow.events.length).toBeLessThan(writes)

  quick.socket.send('a'.repeat(1025))
  expect(await quick.closed).toMatch(/^100[69] /)
})

test.each([
  ['ws', ['--one-port']],
  ['wss', ['--tls']],
])('a standby of 1.17 redirects to %s:// with %j', async (scheme, flags) => {
  const cluster = await serveForEvents('--standbys=1', '--set=version=1.17.6+ent', ...flags)
  const path = `/v1/sys/events/subscribe/${ALL}`
  const ca = scheme === 'wss' ? readFileSync(cluster.caFile) : undefined
  const socket = new WebSocket(cluster.address('n1') + path, { headers: TOKEN_HEADER, followRedirects: true, ca })
  onTestFinished(() => socket.terminate())
  const [[location]] = await Promise.all([once(socket, 'redirect'), once(socket, 'open')])
  expect(decodeURIComponent(location)).toBe(cluster.address('n0').replace(/^\w+/, scheme) + path)
})
