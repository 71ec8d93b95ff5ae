/** A subscription on a standby recovers from lost messages between that standby and the active node. */

import { seconds } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { NodeGroup } from '../node-group.ts'

const beginSubscription = (group: NodeGroup): number =>
  group.begin(1, group.request('GET', 'sys/events/subscribe/kv*', { isWebSocket: true, query: { json: 'true' } }))

function listNoticesOfWrite(group: NodeGroup): string[] {
  group.ask(0, 'POST', 'secret/data/a', { json: { data: {} } })
  return group.notices.map(({ notice }) => notice.kind)
}

test('a subscription gets its response if the link breaks and returns during the handshake', () => {
  const group = new NodeGroup()
  group.live(seconds(0.5))
  const id = beginSubscription(group)
  group.cut(0, 1)
  group.heal(0, 1)
  group.live(seconds(2))
  expect(group.responseTo(id)?.reply.status).toBe(101)
  expect(listNoticesOfWrite(group)).toEqual(['event'])
})

test('a subscription gets events if the standby learns before the active node that their link is back', () => {
  const group = new NodeGroup()
  group.cut(0, 1)
  expect(group.responseTo(beginSubscription(group))?.reply.status).toBe(101)
  group.healEnd(1, 0)
  group.deliver(1, 0)
  group.healEnd(0, 1)
  group.live(seconds(2))
  expect(listNoticesOfWrite(group)).toEqual(['event'])
})
