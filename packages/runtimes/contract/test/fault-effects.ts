/**
 * What a client can observe of each fault, on both runtimes. The scripts run one after the other on one cluster, so each
 * ends its faults. A script waits for what must happen, and checks only that a delay is not too short, so a busy
 * machine cannot make it fail.
 */

import {
  constantLag,
  type Cluster,
  type FaultName,
  type NodeStatus,
  type SendResult,
} from '@fourtwelve/runtime-contract'
import {
  linkId,
  micros,
  milliseconds,
  nodeId,
  seconds,
  vaultRequest,
  type Micros,
  type NodeId,
  type ServedReply,
} from '@fourtwelve/protocol'
import { expect } from 'vitest'
import { body, createToken, inject, lookupStatus, send, wait, type Script } from './conformance.ts'

export interface FaultEffect {
  /** The script must fail if any one of these faults is not injected. */
  readonly shows: readonly FaultName[]
  readonly run: (cluster: Cluster) => Script
}

const [N0, N1, N2] = [nodeId(0), nodeId(1), nodeId(2)]
const link = linkId(N0, N1)
const DELAY = milliseconds(200)
const NO_DELAY = micros(0)
const POLL = milliseconds(25)
/** This limit is below that of `runCase` on actions, so that a script without its fault says what it waited for. */
const POLLS_MAX = 2_400

function* until(what: string, isDone: () => Script<boolean> | boolean): Script {
  for (let polls = 0; polls < POLLS_MAX; polls++) {
    const asked = isDone()
    if (typeof asked === 'boolean' ? asked : yield* asked) return
    yield* wait(POLL)
  }
  throw new Error(`this did not happen: ${what}`)
}

const untilAccepted = (node: NodeId, token: string): Script =>
  until(`${node} accepts the token`, function* () {
    return (yield* lookupStatus(node, token)) === 200
  })

/** Returns a token that n1 would have by now without a fault, because n2 has had it for a while. */
function* createReplicatedToken(cluster: Cluster): Script<string> {
  const token = yield* createToken(cluster)
  yield* untilAccepted(N2, token)
  yield* wait(DELAY)
  return token
}

/** A runtime injects earlier faults before it sends a request, so the measurement begins after one. */
function* measureTime(cluster: Cluster, work: () => Script<unknown>): Script<Micros> {
  yield* lookupStatus(N0, cluster.rootToken)
  const began = cluster.now()
  yield* work()
  return micros(cluster.now() - began)
}

const measureReplication = (cluster: Cluster): Script<Micros> =>
  measureTime(cluster, function* () {
    yield* untilAccepted(N1, yield* createToken(cluster))
  })

const write = ({ rootToken: token }: Cluster, node: NodeId, name: string): Script<ServedReply> =>
  send(node, 'PUT', `secret/data/${name}`, { token, body: body({ data: { v: 1 } }) })

function* readStatus({ rootToken: token }: Cluster, name: string): Script<number> {
  return (yield* send(N0, 'GET', `secret/data/${name}`, { token })).reply.status
}

function* healthStatus(node: NodeId): Script<number> {
  return (yield* send(node, 'GET', 'sys/health', {})).reply.status
}

/** No request of `runCase` has this id or a higher one. */
let backgroundId = 1_000_000

/** Sends a request that may get no response. The returned list gets its result. */
function sendInBackground(cluster: Cluster, node: NodeId): readonly SendResult['kind'][] {
  const results: SendResult['kind'][] = []
  cluster.send(node, backgroundId++, vaultRequest('GET', 'sys/health'), ({ kind }) => results.push(kind))
  return results
}

function* findResult(cluster: Cluster, node: NodeId): Script<SendResult['kind'] | undefined> {
  const results = sendInBackground(cluster, node)
  yield* until('the request ends', () => results.length > 0)
  return results[0]
}

function statusOf(cluster: Cluster, node: NodeId): NodeStatus {
  const status = cluster.state().find((each) => each.node === node)
  if (status === undefined) throw new Error(`the cluster has no ${node}`)
  return status
}

/** A live node's timers may fire a millisecond early. */
const expectDelay = (time: Micros): void => expect(time).toBeGreaterThan(DELAY * 0.9)

const effectOf = (shows: readonly FaultName[], run: FaultEffect['run']): FaultEffect => ({ shows, run })

/** The cluster needs two standbys and no lag. The last script leaves another node active. */
export const FAULT_EFFECTS: readonly FaultEffect[] = [
  effectOf(['lag'], function* (cluster) {
    yield* inject({ kind: 'lag', link, lag: constantLag(DELAY) })
    expectDelay(yield* measureReplication(cluster))
    yield* inject({ kind: 'lag', link, lag: constantLag(NO_DELAY) })
  }),

  effectOf(['spike'], function* (cluster) {
    yield* inject({ kind: 'spike', link, add: DELAY })
    expectDelay(yield* measureReplication(cluster))
    yield* inject({ kind: 'spike', link, add: NO_DELAY })
  }),

  effectOf(['slow-apply'], function* (cluster) {
    yield* inject({ kind: 'slow-apply', node: N1, by: DELAY })
    expectDelay(yield* measureReplication(cluster))
    yield* inject({ kind: 'slow-apply', node: N1, by: NO_DELAY })
  }),

  effectOf(['slow-disk'], function* (cluster) {
    for (const node of [N0, N1, N2]) yield* inject({ kind: 'slow-disk', node, by: DELAY })
    expectDelay(yield* measureTime(cluster, () => write(cluster, N0, 'slow')))
    for (const node of [N0, N1, N2]) yield* inject({ kind: 'slow-disk', node, by: NO_DELAY })
  }),

  effectOf(['hold', 'release'], function* (cluster) {
    yield* inject({ kind: 'hold', link, after: null, rejections: null })
    const token = yield* createReplicatedToken(cluster)
    expect(yield* lookupStatus(N1, token)).toBe(412)
    yield* inject({ kind: 'release', link })
    yield* untilAccepted(N1, token)
  }),

  effectOf(['cut', 'heal'], function* (cluster) {
    yield* inject({ kind: 'cut', link, one_way: false })
    const token = yield* createReplicatedToken(cluster)
    expect(yield* lookupStatus(N1, token)).toBeGreaterThanOrEqual(400)
    yield* inject({ kind: 'heal', link })
    yield* untilAccepted(N1, token)
  }),

  effectOf(['forwarding'], function* (cluster) {
    yield* inject({ kind: 'forwarding', node: N1, delay: NO_DELAY, fails: true })
    expect((yield* write(cluster, N1, 'forwarded')).reply.status).toBe(307)
    yield* inject({ kind: 'forwarding', node: N1, delay: NO_DELAY, fails: false })
    expect((yield* write(cluster, N1, 'forwarded')).reply.status).toBe(200)
  }),

  effectOf(['pause', 'resume'], function* (cluster) {
    yield* inject({ kind: 'pause', node: N1 })
    const results = sendInBackground(cluster, N1)
    yield* createReplicatedToken(cluster)
    expect(results).toEqual([])
    yield* inject({ kind: 'resume', node: N1 })
    yield* until('n1 responds', () => results.includes('reply'))
  }),

  effectOf(['clock-skew'], function* (cluster) {
    const token = yield* createToken(cluster, { policies: ['default'], ttl: '1h' })
    yield* untilAccepted(N1, token)
    yield* inject({ kind: 'clock-skew', node: N1, by: seconds(7_200) })
    expect([yield* lookupStatus(N0, token), yield* lookupStatus(N1, token)]).toEqual([200, 403])
    yield* inject({ kind: 'clock-skew', node: N1, by: NO_DELAY })
  }),

  effectOf(['condition'], function* () {
    yield* inject({ kind: 'condition', node: N1, condition: 'sealed' })
    expect(yield* healthStatus(N1)).toBe(503)
    yield* inject({ kind: 'condition', node: N1, condition: 'normal' })
  }),

  // A standby that may apply two more entries does so from the log, but it cannot apply a part of a snapshot.
  effectOf(['shipper-buffer'], function* (cluster) {
    const before = (yield* write(cluster, N0, 'before')).served.lastWritten
    yield* until('n1 applies the write', () => statusOf(cluster, N1).applied === before)
    yield* inject({ kind: 'shipper-buffer', node: N0, entries: 1 })
    yield* inject({ kind: 'cut', link, one_way: false })
    yield* inject({ kind: 'hold', link, after: 2, rejections: null })
    for (const name of ['a', 'b', 'c']) yield* write(cluster, N0, name)
    const token = yield* createToken(cluster)
    yield* inject({ kind: 'heal', link })
    yield* wait(DELAY)
    expect(statusOf(cluster, N1).applied).not.toBe(before + 2)
    yield* inject({ kind: 'release', link })
    yield* inject({ kind: 'shipper-buffer', node: N0, entries: null })
    yield* untilAccepted(N1, token)
  }),

  effectOf(['kill', 'restart'], function* (cluster) {
    yield* inject({ kind: 'kill', node: N2, loses: 'unflushed' })
    expect(yield* findResult(cluster, N2)).toBe('lost')
    const token = yield* createToken(cluster)
    yield* inject({ kind: 'restart', node: N2 })
    yield* untilAccepted(N2, token)
  }),

  effectOf(['backup', 'restore'], function* (cluster) {
    yield* write(cluster, N0, 'kept')
    yield* inject({ kind: 'backup' })
    yield* write(cluster, N0, 'lost')
    yield* inject({ kind: 'restore' })
    expect([yield* readStatus(cluster, 'kept'), yield* readStatus(cluster, 'lost')]).toEqual([200, 404])
  }),

  effectOf(['promote'], function* (cluster) {
    const { epoch } = (yield* write(cluster, N0, 'promoted')).served
    yield* inject({ kind: 'promote' })
    const { reply, served } = yield* send(N0, 'GET', 'secret/data/promoted', { token: cluster.rootToken })
    expect([reply.status, served.epoch]).toEqual([200, epoch + 1])
  }),

  effectOf(['step-down'], function* () {
    yield* inject({ kind: 'step-down', node: N0 })
    yield* until('a standby becomes active', function* () {
      return (yield* healthStatus(N1)) === 200 || (yield* healthStatus(N2)) === 200
    })
  }),
]
