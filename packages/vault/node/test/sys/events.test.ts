import type { JsonObject } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { dataIn, errorsIn, NodeGroup, tokenIn, withConfig } from '../node-group.ts'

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

test('an event follows the commit of its write, and a read with its index never misses the write', () => {
  const actions = fc.array(fc.constantFrom('write', 'write', 'settle', 'step-down'), { maxLength: 12 })
  fc.assert(
    fc.property(actions, (plan) => {
      const group = new NodeGroup({ standbys: 2, config: withConfig({}, {}, { version: '1.20.0+ent' }) })
      for (const node of [0, 1, 2]) expect(group.ask(node, 'GET', PATH, WEBSOCKET).reply.status).toBe(101)
      for (const action of ['write', 'settle', ...plan, 'settle']) {
        const active = group.activeOrdinal ?? 0
        if (action === 'write') group.begin(active, group.request('POST', 'secret/data/a', { json: { data: {} } }))
        else if (action === 'settle') group.settle()
        else group.happen(active, { kind: 'step-down' })
        for (const { vault_index = '' } of listMetadata(group))
          expect(Number(atob(vault_index).split(':')[2])).toBeLessThanOrEqual(group.committedThrough)
      }
      expect(listMetadata(group).length).toBeGreaterThanOrEqual(3)
      for (const { vault_index = '', current_version } of listMetadata(group))
        for (const node of [0, 1, 2]) {
          const read = group.ask(node, 'GET', 'secret/data/a', { index: [vault_index] })
          if (read.reply.status === 412) continue
          const { version } = dataIn(read)['metadata'] as JsonObject
          expect(version).toBeGreaterThanOrEqual(Number(current_version))
        }
    }),
    { numRuns: 25 },
  )
})
