import { expect, test } from 'vitest'
import { errorsIn, NodeGroup, tokenIn, withConfig } from '../node-group.ts'
import { SECOND, TwoClusters } from '../replication/two-clusters.ts'

const WEBSOCKET = { isWebSocket: true, query: { json: 'true' } } as const
const PATH = 'sys/events/subscribe/kv*'

const listMetadata = (group: NodeGroup | TwoClusters): Record<string, string>[] =>
  group.notices.flatMap(({ notice }) =>
    notice.kind === 'event'
      ? [(notice.body as { data: { event: { metadata: Record<string, string> } } }).data.event.metadata]
      : [],
  )

test('a token gets the events that its policy allows, until it is revoked', () => {
  const group = new NodeGroup()
  const policy = `path "sys/events/subscribe/*" { capabilities = ["read"] }
    path "secret/data/a" { capabilities = ["subscribe"] subscribe_event_types = ["*-write"] }`
  group.ask(0, 'PUT', 'sys/policies/acl/cache', { json: { policy } })
  const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['cache'] } }))
  expect(group.ask(0, 'GET', PATH, { ...WEBSOCKET, token }).reply.status).toBe(101)
  for (const name of ['a', 'b']) group.ask(0, 'POST', `secret/data/${name}`, { json: { data: {} } })
  group.ask(0, 'DELETE', 'secret/data/a')
  group.ask(0, 'POST', 'auth/token/revoke', { json: { token } })
  group.ask(0, 'POST', 'secret/data/a', { json: { data: {} } })
  expect(group.notices.map(({ notice }) => notice.kind)).toEqual(['event', 'end'])
  expect(listMetadata(group)[0]).toMatchObject({ path: 'secret/data/a', operation: 'data-write' })
  expect(listMetadata(group)[0]).not.toHaveProperty('vault_index')
})

test('the Community edition has no such path, and a filter is not simulated', () => {
  const community = new NodeGroup({ config: withConfig({ edition: 'community' }) })
  expect(errorsIn(community.ask(0, 'GET', PATH, WEBSOCKET))).toEqual(['1 error occurred:\n\t* unsupported path\n\n'])
  const filtered = new NodeGroup().ask(0, 'GET', PATH, { ...WEBSOCKET, query: { json: 'true', filter: 'a == b' } })
  expect(errorsIn(filtered)).toContain('not simulated: sys/events with a filter')
})

test('a node limits its subscribers, and the namespaces of each', () => {
  const group = new NodeGroup()
  const subscribe = (patterns: number): number => {
    const namespaces = Array.from({ length: patterns }, (_, at) => `team${at}`)
    return group.ask(0, 'GET', PATH, { ...WEBSOCKET, query: { json: 'true', namespaces } }).reply.status
  }
  expect([subscribe(101), subscribe(100)]).toEqual([400, 101])
  expect(new Set(Array.from({ length: 999 }, () => subscribe(0)))).toEqual(new Set([101]))
  expect(subscribe(0)).toBe(503)
})

// The rule is docs/vault/events.md#subscribing.
test.each([
  ['1.16.3+ent', 307],
  ['1.17.6+ent', 307],
  ['1.18.5+ent', 101],
  ['2.0.1+ent', 101],
])('a performance standby of %s answers a subscription with %i', (version, status) => {
  const group = new NodeGroup({ config: withConfig({}, {}, { version }) })
  expect([0, 1].map((node) => group.ask(node, 'GET', PATH, WEBSOCKET).reply.status)).toEqual([101, status])
})

test.each([
  ['1.21.4+ent', 101],
  ['1.21.5+ent', 400],
  ['2.0.1+ent', 400],
])('a secondary of %s answers a subscription with %i', (version, status) => {
  const clusters = new TwoClusters([], withConfig({}, {}, { version }))
  expect(clusters.ask('east/n0', 'GET', PATH, WEBSOCKET).reply.status).toBe(101)
  const { reply, served } = clusters.ask('west/n0', 'GET', PATH, WEBSOCKET)
  expect([reply.status, served.unsupported !== undefined]).toEqual([status, status === 400])
})

// The rule is docs/vault/events.md#subscribing.
test('a plain standby redirects a subscription', () => {
  const group = new NodeGroup({ config: withConfig({}, {}, { disable_performance_standby: true }) })
  expect(group.ask(1, 'GET', PATH, WEBSOCKET).reply).toMatchObject({ status: 307, redirectTo: 'n0' })
})

// The rules are docs/vault/events.md#policies and docs/vault/events.md#delivery.
test('a standby sends an event before it applies the write, and until it applies a revocation', () => {
  const group = new NodeGroup()
  const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: {} }))
  group.catchUp()
  group.ask(1, 'GET', PATH, { ...WEBSOCKET, token })
  group.ask(0, 'POST', 'auth/token/revoke', { json: { token } })
  group.ask(0, 'POST', 'secret/data/a', { json: { data: {} } })
  expect(listMetadata(group)).toMatchObject([{ path: 'secret/data/a' }])
  expect(group.ask(1, 'GET', 'secret/data/a').reply.status).toBe(404)
  group.catchUp()
  group.ask(0, 'POST', 'secret/data/b', { json: { data: {} } })
  expect(group.notices.map(({ notice }) => notice.kind)).toEqual(['event', 'end'])
})

// The rule is docs/vault/events.md#delivery.
test('a secondary sends events only for the writes that stay in its cluster', () => {
  const clusters = new TwoClusters([], withConfig({}))
  clusters.wait(SECOND)
  clusters.ask('west/n0', 'POST', 'sys/mounts/here', { body: { type: 'kv', local: true } })
  clusters.ask('west/n0', 'GET', PATH, WEBSOCKET)
  for (const node of ['east/n0', 'west/n0'])
    expect(clusters.ask(node, 'POST', 'secret/data/a', { body: { data: {} } }).reply.status).toBe(200)
  clusters.ask('west/n0', 'POST', 'here/a', { body: { v: 1 } })
  expect(listMetadata(clusters)).toMatchObject([{ path: 'here/a' }])
})
