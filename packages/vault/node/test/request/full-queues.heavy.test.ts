/** A node returns 503 when one of its queues is full. The tests fill a queue with copies of one real item. */

import { seconds, type JsonObject, type Method, type NodeId } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { UNCOMMITTED_MAX } from '../../../raft/dist/propose.js'
import { WAITING_MAX } from '../../dist/response/respond.js'
import { createRevokeJob, REVOCATIONS_MAX } from '../../dist/state/revoke-job.js'
import { alone, repliesIn } from '../isolated-active-node.ts'
import { givenUser, NodeGroup, post, withConfig } from '../node-group.ts'
import { TwoClusters } from '../replication/two-clusters.ts'
import { summarize } from '../tables.ts'

const WRITE = { data: { a: 1 } }

function fillMap<Value>(map: Map<number, Value>): void {
  const [first] = map.values()
  if (first === undefined) throw new Error('the map has nothing to copy')
  while (map.size < WAITING_MAX) map.set(-map.size, first)
}

function fillQueue<Item>(queue: { readonly length: number; peek(): Item | undefined; push(item: Item): void }): void {
  const first = queue.peek()
  if (first === undefined) throw new Error('the queue has nothing to copy')
  while (queue.length < WAITING_MAX) queue.push(first)
}

test('a standby limits the requests that wait for the active node', () => {
  const group = new NodeGroup()
  const forward = () => group.responseTo(group.begin(1, group.request('POST', 'secret/data/a', { json: WRITE })))
  expect(forward()).toBeNull()
  fillMap(group.node(1).waiting.calls)
  expect(forward()?.reply).toMatchObject({
    status: 503,
    body: { errors: ['too many requests wait for the active node'] },
  })
})

test('a secondary limits the requests that wait for its primary', () => {
  const clusters = new TwoClusters()
  clusters.cut()
  clusters.send('west/n0', 'POST', 'secret/data/a', { body: WRITE })
  fillMap(clusters.node('west/n0').waiting.primaryCalls)
  const { reply } = clusters.ask('west/n0', 'POST', 'secret/data/a', { body: WRITE })
  expect(summarize(reply)).toEqual([503, 'too many requests wait for the primary cluster'])
})

test('a node limits the reads that wait for a commit, but lets a write wait, which has been executed', () => {
  const active = alone(3)
  active.begin('POST', 'secret/data/a', WRITE)
  fillQueue(active.node.waiting.commits)
  const read = repliesIn(active.begin('GET', 'secret/data/a'))
  expect(read.map(({ reply }) => summarize(reply))).toEqual([[503, 'too many requests wait for storage']])
  expect(repliesIn(active.begin('POST', 'secret/data/a', WRITE))).toEqual([])
})

test('a node limits the requests that it holds while it steps down', () => {
  const group = new NodeGroup({ standbys: 2, config: withConfig({ failover: 'real' }) })
  group.happen(0, { kind: 'step-down' })
  const read = () => group.responseTo(group.begin(0, group.request('GET', 'sys/mounts')))
  expect(read()).toBeNull()
  fillQueue(group.node(0).failover.held)
  expect(read()?.reply.body).toEqual({ errors: ['too many requests wait for the end of a failover'] })
})

describe('a node with too many uncommitted entries', () => {
  const limited = post('auth/token/create', { id: 'limited', num_uses: 5 })
  const active = alone(3, withConfig({}), [...givenUser(), limited])
  active.fill(UNCOMMITTED_MAX)
  const full = [503, `storage takes no more writes: ${UNCOMMITTED_MAX} entries wait for a majority of the nodes`]

  test.each<[Method, string, JsonObject, string | null]>([
    ['POST', 'secret/data/a', WRITE, 'root'],
    ['POST', 'auth/token/create', {}, 'root'],
    ['POST', 'auth/userpass/login/ann', { password: 'pw' }, null],
    ['GET', 'sys/mounts', {}, 'limited'],
  ])('refuses %s %s at once', (method, path, body, token) => {
    const replies = repliesIn(active.begin(method, path, body, { token }))
    expect(replies.map(({ reply }) => summarize(reply))).toEqual([full])
  })

  test("refuses a standby's call at once", () => {
    const user = { mountAccessor: 'none', name: 'ann' }
    const what = { kind: 'lock-user', user, failures: { count: 5, last: seconds(1) } } as const
    const message = { kind: 'call', call: 1, id: 1, what } as const
    expect(active.happen({ kind: 'message', from: 'n1' as NodeId, message })).toMatchObject([
      { kind: 'send', message: { reply: { result: { status: full[0], error: full[1] } } } },
    ])
  })
})

test.each<[Method, string, JsonObject?]>([
  ['DELETE', 'sys/namespaces/a'],
  ['DELETE', 'auth/approle/role/a'],
  ['POST', 'sys/leases/revoke-prefix/auth'],
  ['POST', 'sys/remount', { from: 'secret', to: 'other' }],
])('a node with too many revocations refuses %s %s', (method, path, body) => {
  const given = [post('sys/auth/approle', { type: 'approle' }), post('auth/approle/role/a', {})]
  const active = alone(1, withConfig({}), [post('sys/namespaces/a', {}), ...given])
  const job = createRevokeJob('none', false, null)
  while (active.node.revocations.length < REVOCATIONS_MAX) active.node.revocations.push(job)
  const replies = repliesIn(active.begin(method, path, body))
  expect(replies.map(({ reply }) => summarize(reply))).toEqual([[503, `${REVOCATIONS_MAX} revocations are under way`]])
})
