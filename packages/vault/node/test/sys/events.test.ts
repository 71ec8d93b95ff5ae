import { expect, test } from 'vitest'
import { errorsIn, NodeGroup, tokenIn, withConfig } from '../node-group.ts'

const WEBSOCKET = { isWebSocket: true, query: { json: 'true' } } as const
const PATH = 'sys/events/subscribe/kv*'

const listMetadata = (group: NodeGroup): Record<string, string>[] =>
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
