/**
 * The conformance suite: what simulated and live clusters have in common. Cases use only the `Cluster` interface and no
 * exact times, so that they pass on real threads too.
 */

import type { Cluster, Fault } from '@fourtwelve/runtime-contract'
import {
  isJsonObject,
  linkId,
  milliseconds,
  nodeId,
  vaultRequest,
  type JsonObject,
  type JsonValue,
  type Method,
  type Micros,
  type NodeId,
  type ReplicationStanza,
  type ServedReply,
  type Switches,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { expect } from 'vitest'

export interface ConformanceCase {
  readonly name: string
  readonly spec: ClusterSpec
  run(cluster: Cluster): Script
}

/** The cluster that a case needs. */
interface ClusterSpec {
  readonly standbys: number
  /** The same constant lag on every link. */
  readonly lag: Micros
  readonly replication: Partial<ReplicationStanza>
  readonly switches?: Partial<Switches>
  readonly given: readonly VaultRequest[]
}

/** What a case does, one thing after the other. It is given the reply to each request. */
type Action =
  | { readonly kind: 'send'; readonly node: NodeId; readonly request: VaultRequest }
  | { readonly kind: 'wait'; readonly time: Micros }
  | { readonly kind: 'inject'; readonly fault: Fault }
export type Script<Result = void> = Generator<Action, Result, ServedReply | null>

/** More actions than this are a loop in the case. */
const ACTIONS_MAX = 10_000

/** Runs a case. `done` gets what it threw, or null. */
export function runCase(cluster: Cluster, { run }: Pick<ConformanceCase, 'run'>, done: (error: unknown) => void): void {
  const script = run(cluster)
  let actions = 0
  const next = (reply: ServedReply | null): void => {
    let step: IteratorResult<Action, void>
    try {
      step = script.next(reply)
    } catch (error) {
      return done(error)
    }
    if (step.done === true) return done(null)
    actions += 1
    if (actions > ACTIONS_MAX) return done(new Error(`more than ${ACTIONS_MAX} actions`))
    const action = step.value
    switch (action.kind) {
      case 'wait':
        return cluster.after(action.time, () => next(null))
      case 'inject':
        cluster.inject(action.fault)
        return next(null)
      case 'send':
        return cluster.send(action.node, actions, action.request, (result) => {
          if (result.kind === 'reply') next(result.value)
          else done(new Error(`no response to ${action.request.path} from ${action.node}: ${result.reason}`))
        })
    }
  }
  next(null)
}

export function* send(node: NodeId, method: Method, path: string, given: Partial<VaultRequest>): Script<ServedReply> {
  const reply = yield { kind: 'send', node, request: vaultRequest(method, path, given) }
  if (reply === null) throw new Error('runCase returned no reply')
  return reply
}
export function* wait(time: Micros): Script {
  yield { kind: 'wait', time }
}
export function* inject(fault: Fault): Script {
  yield { kind: 'inject', fault }
}

export const body = (value: JsonObject): VaultRequest['body'] => ({ kind: 'json', value })

/** The value at a path in the body of a reply. */
function bodyValue({ reply }: ServedReply, ...path: readonly string[]): JsonValue | undefined {
  let value: JsonValue | undefined = reply.body
  for (const key of path) value = isJsonObject(value) ? value[key] : undefined
  return value
}

function tokenIn(reply: ServedReply): string {
  const token = bodyValue(reply, 'auth', 'client_token')
  if (typeof token !== 'string') throw new Error(`no token in ${JSON.stringify(reply.reply.body)}`)
  return token
}

export function* createToken({ rootToken }: Cluster, given: JsonObject = { policies: ['default'] }): Script<string> {
  return tokenIn(yield* send(N0, 'POST', 'auth/token/create', { token: rootToken, body: body(given) }))
}

export function* lookupStatus(node: NodeId, token: string): Script<number> {
  return (yield* send(node, 'GET', 'auth/token/lookup-self', { token })).reply.status
}

const [N0, N1, N2] = [nodeId(0), nodeId(1), nodeId(2)]
/** Longer than a few requests take on a busy machine. */
const LAG = milliseconds(1_000)
/** Long enough for the lag to pass on a busy machine. */
const LAG_AND_MARGIN: Micros = milliseconds(2_500)
const NO_LAG = milliseconds(0)

const BOB: readonly VaultRequest[] = [
  vaultRequest('POST', 'sys/auth/userpass', { body: body({ type: 'userpass' }) }),
  vaultRequest('POST', 'auth/userpass/users/bob', { body: body({ password: 'pw', policies: ['default'] }) }),
]

const caseOf = (name: string, spec: Partial<ClusterSpec>, run: ConformanceCase['run']): ConformanceCase => ({
  name,
  spec: { standbys: 1, lag: LAG, replication: {}, given: [], ...spec },
  run,
})

export const CONFORMANCE_CASES: readonly ConformanceCase[] = [
  caseOf('a lagging standby returns 412 for a new token, and accepts it later', {}, function* (cluster) {
    const token = yield* createToken(cluster)
    const early = yield* send(N1, 'GET', 'auth/token/lookup-self', { token })
    expect(early.reply.status).toBe(412)
    expect(bodyValue(early, 'errors')).toEqual(['required index state not present'])
    yield* wait(LAG_AND_MARGIN)
    const late = yield* send(N1, 'GET', 'auth/token/lookup-self', { token })
    expect([late.reply.status, late.served.servedBy]).toEqual([200, N1])
  }),

  caseOf(
    'with new_token, a request with a new token is forwarded, and the standby has caught up afterwards',
    { replication: { allow_forwarding_via_token: 'new_token' } },
    function* (cluster) {
      const token = yield* createToken(cluster)
      const first = yield* send(N1, 'GET', 'auth/token/lookup-self', { token })
      expect([first.reply.status, first.served.servedBy, first.served.forwarded]).toEqual([200, N0, 'new-token'])
      const second = yield* send(N1, 'GET', 'auth/token/lookup-self', { token })
      expect([second.reply.status, second.served.servedBy, second.served.forwarded]).toEqual([200, N1, null])
    },
  ),

  caseOf('X-Vault-Index of a write causes a 412 until the write is applied', {}, function* ({ rootToken: token }) {
    const write = yield* send(N0, 'PUT', 'secret/data/a', { token, body: body({ data: { v: 1 } }) })
    const index = [write.reply.index ?? 'none']
    expect((yield* send(N1, 'GET', 'secret/data/a', { token, index })).reply.status).toBe(412)
    expect((yield* send(N1, 'GET', 'secret/data/a', { token })).reply.status).toBe(404)
    yield* wait(LAG_AND_MARGIN)
    expect(bodyValue(yield* send(N1, 'GET', 'secret/data/a', { token, index }), 'data', 'data', 'v')).toBe(1)
  }),

  caseOf(
    'on Consul, a standby sees each acknowledged write at once, although its disk is slow and its index is held',
    { standbys: 2, switches: { storage: 'consul' } },
    function* (cluster) {
      const { rootToken: token } = cluster
      yield* inject({ kind: 'hold', link: linkId(N0, N1), after: null, rejections: null })
      yield* inject({ kind: 'slow-disk', node: N1, by: milliseconds(20) })
      for (let v = 1; v <= 5; v++) {
        const lookup = yield* send(N1, 'GET', 'auth/token/lookup-self', { token: yield* createToken(cluster) })
        expect([lookup.reply.status, lookup.served.servedBy]).toEqual([200, N1])
        const write = yield* send(N0, 'PUT', 'secret/data/a', { token, body: body({ data: { v } }) })
        expect(bodyValue(yield* send(N1, 'GET', 'secret/data/a', { token }), 'data', 'data', 'v')).toBe(v)
        const index = [write.reply.index ?? 'none']
        expect((yield* send(N1, 'GET', 'secret/data/a', { token, index })).reply.status).toBe(412)
      }
    },
  ),

  caseOf(
    'on Consul, a standby that is cut off delays no write, and redirects instead of missing it',
    { standbys: 2, switches: { storage: 'consul' } },
    function* (cluster) {
      yield* inject({ kind: 'cut', link: linkId(N0, N1), one_way: false })
      const token = yield* createToken(cluster)
      const { reply } = yield* send(N1, 'GET', 'auth/token/lookup-self', { token })
      expect([reply.status, reply.redirectTo]).toEqual([307, N0])
      expect(yield* lookupStatus(N2, token)).toBe(200)
    },
  ),

  caseOf('every value of X-Vault-Index must be applied', {}, function* ({ rootToken: token }) {
    const first = yield* send(N0, 'PUT', 'secret/data/a', { token, body: body({ data: { v: 1 } }) })
    yield* wait(LAG_AND_MARGIN)
    const second = yield* send(N0, 'PUT', 'secret/data/b', { token, body: body({ data: { v: 2 } }) })
    const index = [first.reply.index ?? 'none', second.reply.index ?? 'none']
    expect((yield* send(N1, 'GET', 'secret/data/a', { token, index })).reply.status).toBe(412)
  }),

  caseOf(
    'a hold with rejections ends after as many, whatever the lag',
    { lag: milliseconds(60_000) },
    function* (cluster) {
      yield* inject({ kind: 'hold', link: linkId(N0, N1), after: null, rejections: 2 })
      yield* wait(milliseconds(100))
      const token = yield* createToken(cluster)
      yield* wait(milliseconds(300))
      const statuses: number[] = []
      for (const node of [N0, N1, N0, N1, N1, N1]) statuses.push(yield* lookupStatus(node, token))
      expect(statuses).toEqual([200, 412, 200, 412, 200, 200])
      expect(yield* lookupStatus(N1, yield* createToken(cluster))).toBe(412)
    },
  ),

  caseOf('a standby forwards a write, and can read it when it responds', {}, function* ({ rootToken: token }) {
    const write = yield* send(N1, 'PUT', 'secret/data/a', { token, body: body({ data: { v: 7 } }) })
    expect([write.reply.status, write.served.servedBy, write.served.forwarded]).toEqual([200, N0, 'write'])
    expect(bodyValue(yield* send(N1, 'GET', 'secret/data/a', { token }), 'data', 'data', 'v')).toBe(7)
  }),

  caseOf(
    'a standby responds with a warning if it has not applied a write in time',
    { lag: milliseconds(3000), replication: { best_effort_wal_wait_duration: milliseconds(200) } },
    function* ({ rootToken: token }) {
      const write = yield* send(N1, 'PUT', 'secret/data/a', { token, body: body({ data: { v: 7 } }) })
      expect([write.reply.status, write.served.waitTimedOut]).toEqual([200, true])
      expect(JSON.stringify(bodyValue(write, 'warnings'))).toContain('Timeout hit while waiting')
    },
  ),

  caseOf('the token of a login works there immediately, elsewhere later', { standbys: 2, given: BOB }, function* () {
    const login = yield* send(N1, 'POST', 'auth/userpass/login/bob', { body: body({ password: 'pw' }) })
    expect([login.reply.status, login.served.servedBy, login.served.forwarded]).toEqual([200, N1, 'rpc'])
    const token = tokenIn(login)
    expect(yield* lookupStatus(N1, token)).toBe(200)
    yield* wait(LAG_AND_MARGIN)
    expect(yield* lookupStatus(N2, token)).toBe(200)
  }),

  caseOf(
    'a batch token created on a standby works everywhere immediately, and writes nothing',
    { standbys: 2, lag: milliseconds(5000) },
    function* ({ rootToken }) {
      const given = { type: 'batch', policies: ['default'], no_parent: true, ttl: '1h' }
      const created = yield* send(N1, 'POST', 'auth/token/create', { token: rootToken, body: body(given) })
      expect([created.reply.status, created.served.servedBy, created.served.lastWritten]).toEqual([200, N1, 0])
      const token = tokenIn(created)
      for (const node of [N0, N1, N2]) expect([node, yield* lookupStatus(node, token)]).toEqual([node, 200])
    },
  ),

  caseOf('requests with a limited-use token are forwarded, and each counts once', { standbys: 2 }, function* (cluster) {
    const token = yield* createToken(cluster, { policies: ['default'], num_uses: 2 })
    yield* wait(LAG_AND_MARGIN)
    const first = yield* send(N1, 'GET', 'auth/token/lookup-self', { token })
    expect([first.reply.status, first.served.forwarded]).toEqual([200, 'limited-use'])
    expect(yield* lookupStatus(N2, token)).toBe(200)
    yield* wait(LAG_AND_MARGIN)
    expect(yield* lookupStatus(N1, token)).toBe(403)
  }),

  caseOf('a standby accepts a revoked token until it has applied the revocation', {}, function* (cluster) {
    const token = yield* createToken(cluster)
    yield* wait(LAG_AND_MARGIN)
    expect((yield* send(N0, 'POST', 'auth/token/revoke-self', { token })).reply.status).toBe(204)
    expect([yield* lookupStatus(N0, token), yield* lookupStatus(N1, token)]).toEqual([403, 200])
    yield* wait(LAG_AND_MARGIN)
    expect(yield* lookupStatus(N1, token)).toBe(403)
  }),

  caseOf('every node rejects a token after its TTL', { lag: NO_LAG }, function* (cluster) {
    const token = yield* createToken(cluster, { policies: ['default'], ttl: '1s' })
    yield* wait(milliseconds(200))
    expect(yield* lookupStatus(N1, token)).toBe(200)
    yield* wait(milliseconds(1200))
    expect([yield* lookupStatus(N0, token), yield* lookupStatus(N1, token)]).toEqual([403, 403])
  }),

  caseOf(
    'a standby without a link to the active node serves reads but no writes, and catches up when the link heals',
    { standbys: 2, lag: NO_LAG },
    function* ({ rootToken: token }) {
      yield* inject({ kind: 'cut', link: linkId(N0, N1), one_way: false })
      yield* wait(milliseconds(100))
      const elsewhere = yield* send(N0, 'PUT', 'secret/data/a', { token, body: body({ data: { v: 1 } }) })
      expect(elsewhere.reply.status).toBe(200)
      expect((yield* send(N1, 'GET', 'secret/data/a', { token })).reply.status).toBe(404)
      const write = yield* send(N1, 'PUT', 'secret/data/b', { token, body: body({ data: { v: 1 } }) })
      expect(write.reply.status).toBeGreaterThanOrEqual(300)
      yield* inject({ kind: 'heal', link: linkId(N0, N1), after: null, rejections: null })
      yield* wait(milliseconds(500))
      expect((yield* send(N1, 'GET', 'secret/data/a', { token })).reply.status).toBe(200)
    },
  ),

  caseOf('every node returns 400 for a forwarding header that is not allowed', {}, function* ({ rootToken: token }) {
    for (const node of [N0, N1]) {
      const forward = yield* send(node, 'GET', 'sys/mounts', { token, forward: 'active-node' })
      const inconsistent = yield* send(node, 'GET', 'sys/mounts', { token, inconsistent: 'forward-active-node' })
      expect([node, forward.reply.status, inconsistent.reply.status]).toEqual([node, 400, 400])
    }
  }),

  caseOf('a request without a valid token reads nothing', {}, function* () {
    for (const token of [null, 'hvs.nosuchtoken', 'hvb.AAAAAQ'])
      expect([token, (yield* send(N1, 'GET', 'secret/data/a', { token })).reply.status]).toEqual([token, 403])
  }),
]
