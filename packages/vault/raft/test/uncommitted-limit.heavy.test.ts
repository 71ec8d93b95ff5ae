/** UNCOMMITTED_MAX: a leader without a quorum writes no more than that. */

import { micros, nodeId, NO_INDEX, seconds, type Epoch, type JsonObject, type Method } from '@fourtwelve/protocol'
import { describe, expect, it } from 'vitest'
import { UNCOMMITTED_MAX } from '../dist/propose.js'
import { WAITING_MAX } from '../../node/dist/response/respond.js'
import { alone, crypto, NOW, repliesIn, type Alone } from '../../node/test/isolated-active-node.ts'
import { givenUser } from '../../node/test/node-group.ts'

const REFUSED = {
  status: 503,
  body: { errors: [`storage takes no more writes: ${UNCOMMITTED_MAX} entries wait for a majority of the nodes`] },
}

/** An active node at the limit, with a user, a limited-use token and one that expires soon. */
function atLimit(): Alone {
  const nodes = alone(2, undefined, givenUser())
  nodes.begin('POST', 'auth/token/create', { id: 'few', num_uses: 5, policies: ['default'] })
  nodes.begin('POST', 'auth/token/create', { id: 'short', ttl: '10s', policies: ['default'] })
  nodes.commit()
  nodes.fill(UNCOMMITTED_MAX)
  return nodes
}

const WRITES: readonly (readonly [string, Method, string, JsonObject | undefined])[] = [
  ['a secret', 'POST', 'secret/data/a', { data: {} }],
  ['a policy', 'POST', 'sys/policies/acl/p', { policy: '' }],
  ['disabling a mount', 'DELETE', 'sys/mounts/secret', undefined],
  ['a child token', 'POST', 'auth/token/create', {}],
  ['an orphan', 'POST', 'auth/token/create-orphan', {}],
  ['a login', 'POST', 'auth/userpass/login/ann', { password: 'pw' }],
  ['a revocation', 'POST', 'auth/token/revoke', { token: 'few' }],
  ['a renewal', 'POST', 'auth/token/renew', { token: 'short' }],
]

describe('at the limit of uncommitted entries', () => {
  it.each(WRITES)('%s is rejected, and nothing is written', (_, method, path, json) => {
    const nodes = atLimit()
    const { lastIndex } = nodes.node.raft.log
    expect(repliesIn(nodes.begin(method, path, json))).toMatchObject([{ reply: REFUSED, served: { lastWritten: 0 } }])
    expect(nodes.node.raft.log.lastIndex).toBe(lastIndex)
  })

  it('a read with a limited-use token is rejected, and others wait for the commit', () => {
    const nodes = atLimit()
    const { lastIndex } = nodes.node.raft.log
    expect(repliesIn(nodes.begin('GET', 'auth/token/lookup-self', undefined, { token: 'few' }))).toMatchObject([
      { reply: REFUSED },
    ])
    expect(repliesIn(nodes.begin('GET', 'auth/token/lookup-self'))).toEqual([])
    expect([nodes.node.raft.log.lastIndex, nodes.node.waiting.commits.length]).toEqual([lastIndex, 1])
    expect(repliesIn(nodes.commit()).map(({ reply }) => reply.status)).toEqual([200])
  })

  it('a call from a standby is rejected', () => {
    const nodes = atLimit()
    const { lastIndex } = nodes.node.raft.log
    const what = {
      kind: 'ensure-entity',
      alias: { mountAccessor: 'm', name: 'new' },
      groups: null,
    } as const
    const effects = nodes.happen({ kind: 'message', from: nodeId(1), message: { kind: 'call', call: 1, id: 9, what } })
    expect(effects).toMatchObject([
      { kind: 'send', to: 'n1', message: { kind: 'reply', reply: { result: { kind: 'error', status: 503 } } } },
    ])
    expect(nodes.node.raft.log.lastIndex).toBe(lastIndex)
  })

  it('a commit makes room for more', () => {
    const nodes = alone(2)
    nodes.fill(UNCOMMITTED_MAX - 1)
    expect(repliesIn(nodes.begin('POST', 'secret/data/a', { data: {} }))).toEqual([])
    expect(nodes.node.raft.log.lastIndex - nodes.node.raft.log.committed).toBe(UNCOMMITTED_MAX + 1)
    expect(repliesIn(nodes.begin('POST', 'secret/data/b', { data: {} }))).toMatchObject([{ reply: REFUSED }])
    expect(repliesIn(nodes.commit())).toMatchObject([{ reply: { status: 200 } }])
    nodes.begin('POST', 'secret/data/b', { data: {} })
    expect(repliesIn(nodes.commit())).toMatchObject([{ reply: { status: 200 } }])
  })
})

describe('revocations at the limit', () => {
  it('of expired tokens wait for the next commit, without a timer', () => {
    const nodes = atLimit()
    const { lastIndex } = nodes.node.raft.log
    const later = micros(NOW + seconds(10))
    const effects = nodes.happen({ kind: 'timer' }, later)
    // Heartbeats continue.
    const rings = effects.flatMap((effect) =>
      effect.kind === 'wake' && effect.at <= NOW + seconds(3600) ? [effect.at] : [],
    )
    expect([rings, nodes.node.raft.log.lastIndex]).toEqual([[], lastIndex])
    const wakes = nodes.commit(later).filter(({ kind }) => kind === 'wake')
    expect(wakes).toMatchObject([{ at: later }])
    nodes.happen({ kind: 'timer' }, later)
    expect(nodes.node.store.has(`sys/token/id/${crypto.saltedId('short')}`)).toBe(false)
  })

  it('pause, and continue with the next commit', () => {
    const nodes = alone(2)
    nodes.begin('POST', 'auth/token/create', { id: 'parent', policies: ['root'] })
    for (let at = 0; at < 40; at++) nodes.begin('POST', 'auth/token/create', {}, { token: 'parent' })
    nodes.commit()
    expect(nodes.begin('POST', 'auth/token/revoke', { token: 'parent' }).map(({ kind }) => kind)).toContain('continue')
    nodes.fill(UNCOMMITTED_MAX)
    const { lastIndex } = nodes.node.raft.log
    expect([nodes.happen({ kind: 'continue' }), nodes.node.raft.log.lastIndex]).toEqual([[], lastIndex])
    let effects = nodes.commit()
    for (let slice = 0; effects.some(({ kind }) => kind === 'continue'); slice++) {
      if (slice > 10) throw new Error('the revocation does not end')
      effects = nodes.happen({ kind: 'continue' })
    }
    expect(repliesIn(nodes.commit())).toMatchObject([{ reply: { status: 204 } }])
  })
})

describe('responses that wait', () => {
  it('beyond their limit fail for reads, and not for writes', () => {
    const nodes = alone(2)
    nodes.fill(1)
    const { commits } = nodes.node.waiting
    const { lastIndex } = nodes.node.raft.log
    const facts = { servedBy: nodeId(0), applied: lastIndex, epoch: 0 as Epoch, lastWritten: NO_INDEX, head: lastIndex }
    const reply = { result: { kind: 'done' }, ...facts } as const
    for (let at = 0; at < WAITING_MAX; at++) {
      commits.push({
        head: lastIndex,
        deadline: micros(NOW + seconds(90)),
        ready: { kind: 'peer', to: nodeId(1), call: at, reply },
      })
    }
    expect(repliesIn(nodes.begin('GET', 'auth/token/lookup-self'))).toMatchObject([{ reply: { status: 503 } }])
    expect(repliesIn(nodes.begin('POST', 'secret/data/a', { data: {} }))).toEqual([])
    expect(repliesIn(nodes.commit()).at(-1)).toMatchObject({
      reply: { status: 200 },
      served: { lastWritten: nodes.node.raft.log.lastIndex },
    })
  })
})
