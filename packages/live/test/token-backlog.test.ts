/** A node whose tokens are still in its backlog answers and writes the same as one that has loaded them. */

import { createRealCrypto, generateKeys } from '@fourtwelve/live'
import { DEFAULT_SERVER_CONFIG, micros, nodeId, term, vaultRequest } from '@fourtwelve/protocol'
import {
  appliedPosition,
  bootstrapCluster,
  bootstrapNode,
  continueLoading,
  countTokenKeys,
  findCreatedToken,
  listTokenChanges,
  recoverNode,
  step,
} from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import fc from 'fast-check'
import { expect, test } from 'vitest'

const NOW = 1_780_000_000_000_000
const N0 = nodeId(0)
const KEYS = generateKeys()
const CLUSTER = { cluster: 'c1', clusterName: 'c', catalog: CATALOG, term: term(1), config: DEFAULT_SERVER_CONFIG }
const NODE = { ...CLUSTER, id: N0, nodes: [N0], active: N0, compactsTokens: true, electionSeed: 1 }

/** Its random bytes are the same each time. */
function createCrypto(state: number) {
  const next = () => (state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0) >>> 24
  return createRealCrypto(KEYS, (length) => Uint8Array.from({ length }, next))
}

const post = (path: string, value = {}, token = 'root') =>
  vaultRequest('POST', path, { token, body: { kind: 'json', value } })
const ask = (method: string, path: string) => vaultRequest(method, path, { token: 'root' })
const DUPLICATE = post('auth/token/create', { id: 'child' })
const LOGIN = post('auth/userpass/login/ci', { password: 'pw' })
const { entries: ENTRIES } = bootstrapCluster(
  CLUSTER,
  'root',
  [
    post('auth/token/create', { id: 'parent', ttl: '1h' }),
    post('auth/token/create', { id: 'child', ttl: '1h' }, 'parent'),
    post('auth/token/create', { id: 'grandchild', ttl: '1h' }, 'child'),
    post('auth/token/create', { id: 'once', ttl: '1h', num_uses: 1 }),
    post('auth/token/create-orphan', { id: 'brief', ttl: '1m' }),
    post('sys/auth/userpass', { type: 'userpass' }),
    post('auth/userpass/users/ci', { password: 'pw' }),
    LOGIN,
    LOGIN,
    post('sys/namespaces/team'),
    post('team/auth/token/create', { policies: ['default'], ttl: '1h' }),
  ],
  micros(NOW),
  createCrypto(1),
)
const END = appliedPosition(bootstrapNode(NODE, ENTRIES, micros(NOW), createCrypto(1)).raft.log)
const ACCESSOR = ENTRIES.flatMap(({ changes }) => changes).find(({ value }) => value?.numUses === 1).value.accessor

function load(loader) {
  for (let at = 0; at < ENTRIES.length;) {
    const token = findCreatedToken(ENTRIES, at, null)
    if (token === null) for (const change of ENTRIES[at].changes) loader.change(change)
    else loader.addTokens([token], () => [token])
    at += token === null ? 1 : countTokenKeys(token)
  }
  return { ...END, entries: [], committed: END.index, hardState: null }
}

/** Restarts a node, sends it the request, and lets the shortest token expire. */
function play(request, isLoaded: boolean) {
  const crypto = createCrypto(2)
  const node = recoverNode(NODE, load, micros(NOW), crypto)
  const replies = []
  const handle = (first, seconds: number) => {
    const events = [first]
    for (const event of events)
      for (const effect of step(node, event, micros(NOW + seconds * 1e6), crypto)) {
        if (effect.kind === 'reply') replies.push(effect.response)
        if (effect.kind === 'continue') events.push(effect)
        if (effect.kind === 'append') events.push({ kind: 'persisted', through: effect.entries.at(-1).index })
      }
  }
  if (isLoaded) continueLoading(node)
  for (const seconds of [0, 10]) handle({ kind: 'timer' }, seconds)
  const waiting = node.store.backlog?.size ?? 0
  handle({ kind: 'request', id: 1, request }, 10)
  continueLoading(node)
  handle({ kind: 'timer' }, 100)
  return { waiting, replies, values: new Map(node.store.entries()), expiries: node.expiries.size }
}

test.each([
  post('auth/token/revoke', { token: 'parent' }),
  post('auth/token/revoke-orphan', { token: 'parent' }),
  post('auth/token/revoke-accessor', { accessor: ACCESSOR }),
  post('auth/token/renew', { token: 'brief', increment: '1h' }),
  post('auth/token/lookup', { token: 'child' }, 'once'),
  DUPLICATE,
  post('auth/token/tidy'),
  post('sys/leases/revoke-prefix/auth/userpass'),
  ask('DELETE', 'sys/auth/userpass'),
  ask('DELETE', 'sys/namespaces/team'),
  ask('LIST', 'auth/token/accessors'),
  ask('LIST', 'sys/leases/lookup/auth/'),
  ask('GET', 'sys/internal/counters/tokens'),
  ask('GET', 'sys/metrics'),
])('$method $path', (request) => {
  const { waiting, ...early } = play(request, false)
  expect(waiting).toBeGreaterThan(20)
  expect(early.replies).toHaveLength(1)
  expect(early.replies[0].reply.status < 300).toBe(request !== DUPLICATE)
  expect({ ...early, waiting: 0 }).toEqual(play(request, true))
})

const MODEL = ENTRIES.map((_, at) => findCreatedToken(ENTRIES, at, null)).find((token) => token !== null)
/** Ids with the same end have the same hash in the backlog. */
const TOKENS = ['a', 'b', 'c'].flatMap((start) =>
  ['0', '1', '2', '3'].map((end) => ({ ...MODEL, saltedId: start + end.repeat(40), accessor: start + end })),
)

test('groups of tokens that share a hash, repeat each other or are revoked give the store of their changes', () => {
  const steps = fc.array(
    fc.oneof(
      fc.record({ added: fc.shuffledSubarray(TOKENS, { maxLength: 3 }) }),
      fc.record({ revoked: fc.constantFrom(...TOKENS) }),
    ),
    { maxLength: 8 },
  )
  const recover = (played, isGrouped: boolean) => {
    const loadSteps = (loader) => {
      for (const { added = [], revoked } of played) {
        if (isGrouped) loader.addTokens(added, () => structuredClone(added))
        else for (const change of added.flatMap(listTokenChanges)) loader.change(change)
        for (const { key } of revoked === undefined ? [] : listTokenChanges(revoked))
          loader.change({ key, value: null })
      }
      return { ...END, entries: [], committed: END.index, hardState: null }
    }
    return recoverNode(NODE, loadSteps, micros(NOW), createCrypto(2)).store
  }
  fc.assert(
    fc.property(steps, fc.constantFrom(...TOKENS.flatMap(listTokenChanges)), (played, { key }) => {
      const [grouped, plain] = [recover(played, true), recover(played, false)]
      expect([grouped.size, grouped.count('sys/token/id/')]).toEqual([plain.size, plain.count('sys/token/id/')])
      expect(grouped.get(key)).toEqual(plain.get(key))
      expect(new Map(grouped.entries())).toEqual(new Map(plain.entries()))
    }),
  )
})
