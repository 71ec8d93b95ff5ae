/** What happens to requests while the active node steps down, with the timing of a real failover. */

import { milliseconds, seconds } from '@fourtwelve/protocol'
import { expect, test } from 'vitest'
import { NodeGroup, withConfig } from '../node-group.ts'

function stepDown() {
  const config = withConfig({ failover: 'real' }, {}, { election_timeout: seconds(5) })
  const group = new NodeGroup({ standbys: 2, config })
  const write = (node: number): number =>
    group.begin(node, group.request('POST', 'secret/data/a', { json: { data: {} } }))
  group.live(seconds(1))
  group.happen(0, { kind: 'step-down' })
  return { group, write }
}

test('requests wait for half a second, and a forwarded one is then redirected', () => {
  const { group, write } = stepDown()
  const [own, forwarded] = [group.begin(0, group.request('GET', 'sys/health')), write(1)]
  group.live(milliseconds(499))
  // A second request to step down does not extend the wait.
  group.happen(0, { kind: 'step-down' })
  expect([group.responseTo(own), group.responseTo(forwarded), group.leads]).toEqual([null, null, []])
  group.live(milliseconds(1))
  expect(group.responseTo(own)?.reply.body).toMatchObject({ standby: true })
  expect(group.responseTo(forwarded)?.reply.status).toBe(307)
})

test('the next active node writes four entries and loads for 10 ms, and then serves in the order of arrival', () => {
  const { group, write } = stepDown()
  const { lastIndex } = group.active.raft.log
  group.live(milliseconds(500))
  const next = group.activeOrdinal ?? 0
  expect([next > 0, group.active.raft.log.lastIndex]).toEqual([true, lastIndex + 4])
  const requests = [write(next), write(next)]
  group.live(milliseconds(9))
  expect(requests.map((id) => group.responseTo(id))).toEqual([null, null])
  group.pass(milliseconds(1))
  requests.push(write(next))
  group.settle()
  const bodies = requests.map((id) => group.responseTo(id)?.reply.body)
  expect(bodies).toMatchObject([1, 2, 3].map((version) => ({ data: { version } })))
})
