/** Which subscriptions to events a node refuses, which events a subscriber gets, and when its subscription ends. */

import { seconds, type VaultRequest } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { NodeGroup, post, tokenIn } from '../node-group.ts'
import { summarize } from '../tables.ts'

const POLICY = `path "sys/events/subscribe/*" { capabilities = ["read"] }
  path "secret/*" { capabilities = ["subscribe"] subscribe_event_types = ["*"] }`

function start() {
  const inNamespace = [post('sys/namespaces/a', {}), post('a/sys/mounts/secret', { type: 'kv-v2' })]
  const group = new NodeGroup({
    standbys: 2,
    given: [...inNamespace, post('sys/policies/acl/app', { policy: POLICY })],
  })
  const subscribe = (node: number, type = 'kv*', more: Partial<VaultRequest> = {}): number => {
    const given = { isWebSocket: true, query: { json: 'true' }, ...more }
    return group.begin(node, group.request('GET', `sys/events/subscribe/${type}`, given))
  }
  const write = (namespace = '') => group.ask(0, 'POST', `${namespace}secret/data/a`, { json: { data: {} } })
  const listNotices = (id: number) => group.notices.flatMap(({ to, notice }) => (to.includes(id) ? [notice] : []))
  return { group, subscribe, write, listNotices }
}

const USE_KV = expect.stringMatching(/^subscribe to an event type of KV/)

// prettier-ignore
test.each<[string, Partial<VaultRequest>, ...unknown[]]>([
  ['kv*', { query: { json: 'x' } }, 400, 'invalid parameter for JSON: x'],
  ['kv*', { isWebSocket: false }, 426, expect.stringMatching(/need a WebSocket/), 'not simulated: sys/events without a WebSocket'],
  ['database*', {}, 400, USE_KV, 'not simulated: sys/events of other types than those of KV'],
  ['kv*', { query: {} }, 400, USE_KV, 'not simulated: sys/events in the protobuf format (without json=true)'],
])('a subscription to %s with %j gets %i', (type, more, ...expected) => {
  const { group, subscribe } = start()
  const response = group.responseTo(subscribe(0, type, more))
  expect(response && summarize(response.reply)).toEqual(expected)
})

test('a subscriber gets only the types and the namespaces that it names, until it leaves', () => {
  const { group, subscribe, write, listNotices } = start()
  const [all, deletions] = [subscribe(0), subscribe(0, '*-delete')]
  const below = subscribe(0, 'kv*', { query: { json: 'true', namespaces: 'a/' } })
  for (const namespace of ['', 'a/']) write(namespace)
  group.happen(0, { kind: 'unsubscribe', id: all })
  write()
  expect([all, deletions, below].map((id) => listNotices(id).length)).toEqual([1, 0, 3])
  expect(listNotices(below)[1]).toMatchObject({ body: { data: { namespace: 'a/' } } })
  expect(listNotices(below)[0]).not.toHaveProperty('body.data.namespace')
})

test('the active node stops sending events to a standby whose last subscriber has left', () => {
  const { group, subscribe, write, listNotices } = start()
  const id = subscribe(1)
  expect(group.responseTo(id)).toBeNull()
  group.settle()
  write()
  expect([group.responseTo(id)?.reply.status, listNotices(id).length]).toEqual([101, 1])
  group.happen(1, { kind: 'unsubscribe', id })
  write()
  expect(group.node(0).events.wantedBy.size).toBe(0)
})

test('a standby stops waiting for the confirmation of an active node that it cannot reach', () => {
  const { group, subscribe } = start()
  const id = subscribe(1)
  group.pass(seconds(1))
  expect(group.responseTo(id)).toBeNull()
  group.cut(0, 1)
  group.pass(seconds(1))
  expect(group.responseTo(id)?.reply.status).toBe(101)
})

test('a subscription ends when its node is sealed, and gets its response before that', () => {
  const { group, subscribe, listNotices } = start()
  const id = subscribe(1)
  group.happen(1, { kind: 'condition', condition: 'sealed' })
  group.pass(seconds(1))
  expect([group.responseTo(id)?.reply.status, listNotices(id)]).toEqual([
    101,
    [{ kind: 'end', reason: 'Vault is sealed' }],
  ])
})

test('a subscription ends within a second when its policy is deleted', () => {
  const { group, subscribe, listNotices } = start()
  const token = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['app'] } }))
  const id = subscribe(0, 'kv*', { token })
  group.ask(0, 'DELETE', 'sys/policies/acl/app')
  group.pass(seconds(1))
  expect(listNotices(id)).toEqual([{ kind: 'end', reason: 'permission denied' }])
})
