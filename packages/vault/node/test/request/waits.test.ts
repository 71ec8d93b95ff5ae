/** Responses that wait on a standby (docs/vault/replication.md#wait-warning), and calls without a reply. */

import { micros, milliseconds, nodeId, seconds, walIndex } from '@fourtwelve/protocol'
import { describe, expect, test } from 'vitest'
import { errorsIn, givenUser, login, NodeGroup, tokenIn, withConfig } from '../node-group.ts'

const WARNING =
  "Timeout hit while waiting for local replicated cluster to apply primary's write; this client may encounter stale reads of values written during this operation."
const BY_HEADER = { allow_forwarding_via_header: true } as const

const write = (group: NodeGroup): number =>
  group.begin(1, group.request('POST', 'secret/data/a', { json: { data: { n: 1 } } }))
const create = (group: NodeGroup): number =>
  group.begin(1, group.request('POST', 'auth/token/create', { json: { policies: ['default'] } }))
const forwardedRead = (group: NodeGroup): number =>
  group.begin(1, group.request('GET', 'secret/data/none', { forward: 'active-node' }))

describe('a write through a standby', () => {
  test('gets its response when the standby has applied its last entry, not before', () => {
    const group = new NodeGroup()
    const id = write(group)
    group.settle()
    const { lastIndex } = group.active.raft.log
    group.apply(1, walIndex(lastIndex - 1))
    expect(group.responseTo(id)).toBeNull()
    group.apply(1, lastIndex)
    expect(group.responseTo(id)?.reply.status).toBe(200)
    expect(group.responseTo(id)?.served).toMatchObject({
      node: 'n1',
      servedBy: 'n0',
      forwarded: 'write',
      lastWritten: lastIndex,
      waitTimedOut: false,
    })
  })

  test('does not wait for later writes of others', () => {
    const group = new NodeGroup()
    const id = write(group)
    group.settle()
    const own = group.active.raft.log.lastIndex
    group.ask(0, 'POST', 'secret/data/b', { json: { data: {} } })
    group.settle()
    group.apply(1, own)
    expect(group.responseTo(id)?.reply.status).toBe(200)
  })

  test('gets its response immediately if the standby has applied it before the reply arrives', () => {
    const group = new NodeGroup()
    const id = write(group)
    group.deliver(1, 0)
    group.flush(0)
    group.deliver(0, 1, 1)
    group.flush(1)
    group.apply(1, group.active.raft.log.lastIndex)
    group.deliver(1, 0)
    expect(group.underWay(0, 1).map(({ kind }) => kind)).toEqual(['reply', 'commit'])
    group.deliver(0, 1)
    expect(group.responseTo(id)?.reply.status).toBe(200)
  })

  test('waits two seconds at most, and then returns a warning', () => {
    const group = new NodeGroup()
    const id = write(group)
    group.settle()
    group.pass(micros(seconds(2) - 1))
    expect(group.responseTo(id)).toBeNull()
    group.pass(micros(1))
    const response = group.responseTo(id)
    expect(response?.reply.status).toBe(200)
    expect(response?.reply.body?.['warnings']).toEqual([WARNING])
    expect(response?.reply.index).not.toBeNull()
    expect(response?.served.waitTimedOut).toBe(true)
    // The write succeeded, and applying it later sends no second response.
    group.catchUp()
    expect(group.ask(1, 'GET', 'secret/data/a').reply.status).toBe(200)
  })

  test('a response without a body gets one for its warning, and 200 in place of 204', () => {
    const group = new NodeGroup()
    const id = group.begin(1, group.request('POST', 'cubbyhole/a', { json: { n: 1 } }))
    group.settle()
    group.pass(seconds(2))
    expect(group.responseTo(id)?.reply).toMatchObject({ status: 200, body: { warnings: [WARNING] } })
  })

  test('a rejected write wrote nothing and does not wait', () => {
    const group = new NodeGroup()
    group.ask(0, 'POST', 'secret/data/other', { json: { data: {} } })
    const id = group.begin(1, group.request('POST', 'sys/mounts/secret', { json: { type: 'kv' } }))
    group.settle()
    expect(group.responseTo(id)?.reply.status).toBe(400)
  })
})

// The rule is docs/vault/replication.md#forwarded-reply-wait.
describe('a forwarded request', () => {
  test('waits for the log head of the active node, even for a read', () => {
    const group = new NodeGroup({ config: withConfig({}, BY_HEADER) })
    group.ask(0, 'POST', 'secret/data/a', { json: { data: {} } })
    const id = forwardedRead(group)
    group.settle()
    group.apply(1, walIndex(group.active.raft.log.lastIndex - 1))
    expect(group.responseTo(id)).toBeNull()
    group.apply(1)
    expect(group.responseTo(id)?.reply.status).toBe(404)
    expect(group.responseTo(id)?.served.waitTimedOut).toBe(false)
  })

  test('returns no warning when the wait times out', () => {
    const group = new NodeGroup({ config: withConfig({}, BY_HEADER) })
    group.ask(0, 'POST', 'secret/data/a', { json: { data: {} } })
    const id = group.begin(1, group.request('GET', 'secret/data/a', { forward: 'active-node' }))
    group.settle()
    group.pass(seconds(2))
    const response = group.responseTo(id)
    expect(response?.reply.status).toBe(200)
    expect(response?.reply.body?.['warnings']).toBeNull()
    expect(response?.served.waitTimedOut).toBe(true)
  })

  test('does not wait with forwarded_reply_wait: off, but a write through a standby still does', () => {
    const group = new NodeGroup({ config: withConfig({ forwarded_reply_wait: 'off' }, BY_HEADER) })
    group.ask(0, 'POST', 'secret/data/b', { json: { data: {} } })
    const read = forwardedRead(group)
    const logical = write(group)
    group.settle()
    expect(group.responseTo(read)?.reply.status).toBe(404)
    expect(group.responseTo(logical)).toBeNull()
  })
})

describe('a call', () => {
  test('waits for its own writes, and returns a warning on a timeout', () => {
    const group = new NodeGroup()
    const id = create(group)
    group.settle()
    expect(group.responseTo(id)).toBeNull()
    group.pass(seconds(2))
    const response = group.responseTo(id)
    expect(response?.reply.body?.['warnings']).toEqual([WARNING])
    expect(response?.served).toMatchObject({ servedBy: 'n1', forwarded: 'rpc', waitTimedOut: true })
  })

  test('a token from it is valid on the standby, unless the response has a warning: then it returns 412', () => {
    const group = new NodeGroup()
    const [patient, hasty] = [new NodeGroup(), group].map((one) => ({ one, id: create(one) }))
    patient?.one.catchUp()
    hasty?.one.settle()
    hasty?.one.pass(seconds(2))
    const lookup = ({ one, id }: { readonly one: NodeGroup; readonly id: number }): number => {
      const response = one.responseTo(id)
      if (response === null) throw new Error('no token yet')
      return one.ask(1, 'GET', 'auth/token/lookup-self', { token: tokenIn(response) }).reply.status
    }
    expect([patient, hasty].map((each) => (each === undefined ? null : lookup(each)))).toEqual([200, 412])
  })

  test('returns the error of the active node', () => {
    const group = new NodeGroup()
    const parent = tokenIn(group.ask(0, 'POST', 'auth/token/create', { json: { policies: ['root'], id: 'parent' } }))
    group.catchUp()
    group.ask(0, 'POST', 'auth/token/revoke', { json: { token: parent } })
    const response = group.ask(1, 'POST', 'auth/token/create', { token: parent, json: {} })
    expect([response.reply.status, errorsIn(response)]).toEqual([400, ['parent token lookup failed: no parent found']])
  })

  test('token_create: forward forwards the whole request instead', () => {
    const group = new NodeGroup({ config: withConfig({ token_create: 'forward' }) })
    const id = create(group)
    expect(group.underWay(1, 0).map(({ kind }) => kind)).toEqual(['forward'])
    group.catchUp()
    expect(group.responseTo(id)?.served.servedBy).toBe('n0')
  })
})

describe('a maximum wait of 0', () => {
  const config = withConfig({}, { ...BY_HEADER, best_effort_wal_wait_duration: micros(0) })

  test('responds immediately: with a warning for writes, without one for reads', () => {
    const group = new NodeGroup({ config })
    const ids = [write(group), create(group), forwardedRead(group)]
    group.settle()
    const responses = ids.map((id) => group.responseTo(id))
    expect(responses.map((response) => response?.served.waitTimedOut)).toEqual([true, true, true])
    expect(responses.slice(0, 2).map((response) => response?.reply.body?.['warnings'])).toEqual([[WARNING], [WARNING]])
    expect(responses[2]?.reply.status).toBe(404)
  })
})

describe('many waits', () => {
  test('end in the order of their indexes, whichever started first, and each at its own deadline', () => {
    const group = new NodeGroup({ config: withConfig({}, BY_HEADER) })
    const first = write(group)
    group.settle()
    const own = group.active.raft.log.lastIndex
    group.pass(milliseconds(500))
    group.ask(0, 'POST', 'secret/data/b', { json: { data: {} } })
    const far = forwardedRead(group)
    group.settle()
    group.pass(milliseconds(500))
    const near = group.begin(1, group.request('POST', 'auth/token/lookup', { forward: 'active-node', json: {} }))
    group.settle()
    group.apply(1, own)
    expect([first, far, near].map((id) => group.responseTo(id)?.reply.status)).toEqual([200, undefined, undefined])
    group.pass(milliseconds(1_500))
    expect([far, near].map((id) => group.responseTo(id)?.reply.status)).toEqual([404, undefined])
    group.pass(milliseconds(500))
    expect(group.responseTo(near)?.served.waitTimedOut).toBe(true)
  })
})

// The rule is docs/vault/requests.md#forwarding-failure.
describe('a lost connection', () => {
  test('redirects the client of a forwarded request to the active node', () => {
    const group = new NodeGroup()
    const id = write(group)
    group.cut(0, 1)
    expect(group.responseTo(id)?.reply).toEqual({ status: 307, index: null, body: null, redirectTo: 'n0' })
    expect(group.responseTo(id)?.served).toMatchObject({ node: 'n1', servedBy: 'n1', lastWritten: 0 })
  })

  test('causes an internal error for a call', () => {
    const group = new NodeGroup({ given: givenUser() })
    const ids = [create(group), group.begin(1, login())]
    group.cut(0, 1)
    for (const id of ids) {
      const response = group.responseTo(id)
      expect([response?.reply.status, response === null ? null : errorsIn(response)]).toEqual([
        500,
        ['1 error occurred:\n\t* internal error\n\n'],
      ])
    }
  })

  test('has the same effect on later requests, immediately', () => {
    const group = new NodeGroup()
    group.cut(0, 1)
    expect(group.responseTo(write(group))?.reply.status).toBe(307)
    expect(group.responseTo(create(group))?.reply.status).toBe(500)
    expect(group.ask(1, 'GET', 'auth/token/lookup-self').reply.status).toBe(200)
  })

  test('does not end the wait for a write that the standby has yet to apply', () => {
    const group = new NodeGroup()
    const id = write(group)
    group.settle()
    group.cut(0, 1)
    expect(group.responseTo(id)).toBeNull()
    group.apply(1)
    expect(group.responseTo(id)?.reply.status).toBe(200)
  })

  test('a reply that arrives after the request has failed is ignored', () => {
    const group = new NodeGroup()
    const id = write(group)
    group.deliver(1, 0)
    group.cut(0, 1)
    group.heal(0, 1)
    group.flush(0)
    group.catchUp()
    expect(group.responseTo(id)?.reply.status).toBe(307)
    expect(group.ask(1, 'GET', 'secret/data/a').reply.status).toBe(200)
  })

  test('to another standby has no effect', () => {
    const group = new NodeGroup({ standbys: 2 })
    const id = write(group)
    group.cut(1, 2)
    group.catchUp()
    expect(group.responseTo(id)?.reply.status).toBe(200)
  })

  test('a single lost call fails alone', () => {
    const group = new NodeGroup()
    const [lost, kept] = [write(group), create(group)]
    const [message] = group.underWay(1, 0)
    if (message?.kind !== 'forward') throw new Error('nothing was forwarded')
    group.happen(1, { kind: 'call-lost', call: message.call })
    expect(group.responseTo(lost)?.reply.status).toBe(307)
    expect(group.happen(1, { kind: 'call-lost', call: message.call }).filter(({ kind }) => kind === 'reply')).toEqual(
      [],
    )
    group.catchUp()
    expect(group.responseTo(kept)?.reply.status).toBe(200)
  })
})

// The rule is docs/vault/requests.md#forwarding-failure.
describe('timeouts', () => {
  const config = withConfig({}, {}, { max_request_duration: seconds(5) })

  test('a call or a forwarded request without a reply returns an error', () => {
    const group = new NodeGroup({ config })
    const ids = [write(group), create(group)]
    group.pass(micros(seconds(5) - 1))
    expect(ids.map((id) => group.responseTo(id))).toEqual([null, null])
    group.pass(micros(1))
    for (const id of ids) {
      const response = group.responseTo(id)
      expect([response?.reply.status, response === null ? null : errorsIn(response)]).toEqual([
        500,
        ['context deadline exceeded'],
      ])
    }
    // The reply arrives late, and is ignored.
    group.catchUp()
  })

  test('if the active node times out first, the standby returns its error for calls and forwarded requests', () => {
    const group = new NodeGroup({ config, given: givenUser() })
    const ids = [write(group), create(group), group.begin(1, login())]
    group.deliver(1, 0)
    // The clock of the standby is a second behind.
    for (const wait of group.node(1).waiting.calls.values()) {
      Object.assign(wait, { deadline: micros(wait.deadline + seconds(1)) })
    }
    group.pass(seconds(5))
    group.deliver(0, 1)
    for (const id of ids) {
      const response = group.responseTo(id)
      expect([response?.reply.status, response === null ? null : errorsIn(response)]).toEqual([
        500,
        ['context deadline exceeded'],
      ])
    }
  })
})

// The rule is docs/vault/requests.md#forwarding-failure.
test('without an active node every request to a standby returns 500', () => {
  const group = new NodeGroup()
  group.node(1).raft.leader = null
  const response = group.responseTo(write(group))
  expect([response?.reply.status, response === null ? null : errorsIn(response)]).toEqual([
    500,
    ['local node not active but active cluster node not found'],
  ])
  expect(group.responseTo(create(group))?.reply.status).toBe(500)
  expect(group.ask(1, 'GET', 'auth/token/lookup-self').reply.status).toBe(500)
})

describe('a node that is not active', () => {
  test('returns an error to forwarded requests, and does not forward them again', () => {
    const group = new NodeGroup({ standbys: 2 })
    const requests = [group.request('GET', 'secret/data/a'), group.request('POST', 'auth/token/create', { json: {} })]
    for (const request of requests) {
      const message = { kind: 'forward', call: 3, id: 7, request } as const
      const effects = group.happen(2, { kind: 'message', from: nodeId(1), message })
      const reply = { status: 500, body: { errors: ['local node not active but active cluster node not found'] } }
      expect(effects).toMatchObject([
        { kind: 'send', to: 'n1', message: { kind: 'reply', call: 3, reply: { servedBy: 'n2', result: { reply } } } },
      ])
    }
  })

  test('rejects a call', () => {
    const group = new NodeGroup({ standbys: 2 })
    create(group)
    const [message] = group.underWay(1, 0)
    if (message?.kind !== 'call') throw new Error('no call is under way')
    expect(group.happen(2, { kind: 'message', from: nodeId(1), message })).toMatchObject([
      { kind: 'send', to: 'n1', message: { reply: { result: { kind: 'error', status: 500 }, lastWritten: 0 } } },
    ])
  })
})
