/** Two nodes in one thread, with real links and storage in memory. */

import { MessageChannel } from 'node:worker_threads'
import type { SendResult } from '@fourtwelve/runtime-contract'
import {
  DEFAULT_SERVER_CONFIG,
  micros,
  nodeId,
  ONLY_CLUSTER,
  seconds,
  vaultRequest,
  type Micros,
  type NodeId,
  type ServerConfig,
  type VaultRequest,
  type WalIndex,
} from '@fourtwelve/protocol'
import { afterEach, expect, test } from 'vitest'
import { extendTimeout } from '../../../../test/kit/timeouts.ts'
import { until } from '../../../../test/kit/waiting.ts'
import { FIRST_TERM, createClusters } from '../src/create-cluster.ts'
import { createLiveNode } from '../src/node/live-node.ts'
import type { LiveNode } from '../src/node/node-operations.ts'
import { createMemoryStorage, type NodeStorage } from '../src/storage/node-storage.ts'
import { createPauseTimes } from '../src/node/snapshot-pause.ts'
import { loadNode } from '../src/setup/node-disk.ts'
import { createNodeLinks, type NodeLinks } from '../src/node/node-links.ts'
import type { NodeSetup } from '../src/setup/node-setup.ts'
import { createRealCrypto } from '../src/machine/real-crypto.ts'
import { clockFrom, createSharedClock } from '../src/machine/wall-clock.ts'

const NODES = [nodeId(0), nodeId(1)] as const
const [n0, n1] = NODES
const realClock = clockFrom(createSharedClock())
/** Added to the time of both nodes. */
let elapsed = 0
const clock = (): Micros => micros(realClock() + elapsed)
const readMoment = () => ({ now: clock(), stalled: micros(0) })
/** Both nodes share a thread, so handling the queue of one must not end the lease of the other on a slow machine. */
const config: ServerConfig = { ...DEFAULT_SERVER_CONFIG, election_timeout: seconds(120) }
/** As many requests as a paused node queues. */
const EVENTS = 100_000

interface Host {
  readonly node: LiveNode
  readonly links: NodeLinks
  /** The first index of each row that was written to its disk. */
  readonly rows: WalIndex[]
}

const hosts: Host[] = []
afterEach(() => {
  for (const { node, links } of hosts.splice(0)) {
    node.stop('the test is over')
    for (const id of NODES) links.leave(id)
  }
})

async function twoNodes(
  awaitsStart = false,
  election_timeout = config.election_timeout,
): Promise<readonly [Host, Host]> {
  const [founded] = createClusters(
    [{ name: ONLY_CLUSTER, nodes: NODES, others: [] }],
    { config, rootToken: 'root', given: [] },
    clock,
  )
  if (founded === undefined) throw new Error('no cluster was created')
  const pauseTimes = createPauseTimes()
  const made = async (id: NodeId): Promise<Host> => {
    const setup: NodeSetup = {
      id,
      nodes: NODES,
      others: [],
      active: n0,
      firstRequest: 1,
      term: FIRST_TERM,
      config: { ...config, election_timeout },
      addresses: {},
      identity: founded.identity,
      folder: null,
      storage: 'memory',
      lag: { default: { kind: 'raft' }, links: [] },
      seed: 1,
      sharedClock: createSharedClock(),
      checkpointEvery: null,
      bootstrapRow: founded.row,
      awaitsStart,
      isClusterStart: true,
      pauseTimes,
      recording: 'off',
    }
    const crypto = createRealCrypto(founded.identity.keys)
    const memory = createMemoryStorage((through) => node.flushed(through))
    const rows: WalIndex[] = []
    const storage: NodeStorage = {
      ...memory,
      append(row) {
        rows.push(row.first)
        memory.append(row)
      },
    }
    const links = createNodeLinks(() => node)
    const { state } = await loadNode(storage, setup, clock, crypto)
    const node: LiveNode = createLiveNode({
      onRelease: () => undefined,
      ...setup,
      state,
      crypto,
      storage,
      links,
      clock,
      readMoment,
      loadedAt: readMoment(),
      record: () => undefined,
      recordEntries: () => undefined,
    })
    const host = { node, links, rows }
    hosts.push(host)
    return host
  }
  const [a, b] = [await made(n0), await made(n1)]
  const { port1, port2 } = new MessageChannel()
  a.links.join(n1, port1)
  b.links.join(n0, port2)
  a.node.begin()
  b.node.begin()
  return [a, b]
}

const ask = ({ node }: Host, request: VaultRequest): Promise<SendResult> =>
  new Promise((answered) => node.serve(0, request, answered))

test('a paused node rejects requests beyond its queue, is unreachable, and catches up after resume', async () => {
  const [a, b] = await twoNodes()
  b.node.pause()
  const health = vaultRequest('GET', 'sys/health')
  let answered = 0
  for (let at = 0; at < EVENTS; at++) b.node.serve(0, health, () => (answered += 1))
  expect(answered).toBe(0)
  expect(await ask(b, health)).toMatchObject({ kind: 'lost', reason: expect.stringContaining('n1 is paused') })

  const write = ask(
    a,
    vaultRequest('POST', 'secret/data/x', { token: 'root', body: { kind: 'json', value: { data: { a: 1 } } } }),
  )
  await until(() => a.node.state.raft.peers.get(n1)?.isConnected !== true, { interval: 1 })
  b.node.resume()
  expect(answered).toBe(EVENTS)
  expect(await write).toMatchObject({ kind: 'reply', value: { reply: { status: 200 } } })
  await until(() => b.node.state.raft.log.applied >= a.node.state.raft.log.applied)
  expect(b.node.state.raft.log.chain).toBe(a.node.state.raft.log.chain)
})

test('the nodes of a new cluster hold no election, however long it takes until all of them run', async () => {
  const [a, b] = await twoNodes(true)
  elapsed += 10 * config.election_timeout
  const startedAt = clock()
  for (const { node } of [a, b]) node.start(startedAt)
  expect(await ask(b, vaultRequest('POST', 'auth/token/create', { token: 'root' }))).toMatchObject({
    value: { reply: { status: 200 } },
  })
  expect([a, b].map(({ node: { state } }) => [state.role, state.raft.term])).toEqual([
    ['active', FIRST_TERM],
    ['performance-standby', FIRST_TERM],
  ])
})

test('the entries of requests that arrive together are one row on each disk', async () => {
  const [a, b] = await twoNodes()
  const create = vaultRequest('POST', 'auth/token/create', { token: 'root' })
  await ask(a, create)
  for (const { rows } of [a, b]) rows.length = 0
  await Promise.all(Array.from({ length: 64 }, () => ask(a, create)))
  expect([a.rows.length, b.rows.length]).toEqual([1, 1])
})

test('the active node serves other requests while RSA keys are generated, also for a standby', async () => {
  const [a, b] = await twoNodes()
  const rotate = vaultRequest('POST', 'identity/oidc/key/default/rotate', { token: 'root' })
  const listKeys = () => ask(a, vaultRequest('GET', 'identity/oidc/.well-known/keys'))
  const before = a.node.state.raft.log.applied
  const role = { kind: 'json', value: { key: 'default' } } as const
  const writes = [ask(a, vaultRequest('PUT', 'identity/oidc/role/r', { token: 'root', body: role })), ask(b, rotate)]
  expect(a.node.state.raft.log.applied).toBe(before)
  expect(await listKeys()).toMatchObject({ value: { reply: { status: 200 } } })
  for (const write of writes) expect(await write).toMatchObject({ value: { reply: { status: 204 } } })
  expect(new Set(JSON.stringify(await listKeys()).match(/[\w-]{342}/g)).size).toBe(3)
})

test(
  'a transit request waits for primes of its size only if it generates an RSA key',
  async () => {
    const [a, b] = await twoNodes()
    const post = (node: typeof a, path: string, value: object) =>
      ask(node, vaultRequest('POST', path, { token: 'root', body: { kind: 'json', value } }))
    const waits = async (path: string, value: object): Promise<boolean> => {
      const before = a.node.state.raft.log.applied
      const write = post(a, path, value)
      const isWaiting = a.node.state.raft.log.applied === before
      expect(await write).toMatchObject({ value: { reply: { status: 200 } } })
      return isWaiting
    }
    await post(a, 'sys/mounts/keys', { type: 'transit' })
    expect([
      await waits('keys/keys/aes', {}),
      await waits('keys/keys/aes/rotate', {}),
      await waits('keys/keys/rsa', { type: 'rsa-2048' }),
      await waits('keys/keys/rsa/rotate', {}),
      await waits('keys/encrypt/large', { type: 'rsa-3072', plaintext: '' }),
    ]).toEqual([false, false, true, true, true])
    const { ciphertext } = (await post(b, 'keys/encrypt/large', { plaintext: 'YQ==' })).value.reply.body.data
    expect(Buffer.from(ciphertext.split(':')[2], 'base64')).toHaveLength(3072 / 8)
    expect(await post(a, 'keys/decrypt/large', { ciphertext })).toMatchObject({
      value: { reply: { body: { data: { plaintext: 'YQ==' } } } },
    })
  },
  extendTimeout(120_000),
)

test('a request for RSA keys is lost if too many wait, or if the node stops', async () => {
  const [a] = await twoNodes()
  const rotate = () => ask(a, vaultRequest('POST', 'identity/oidc/key/default/rotate', { token: 'root' }))
  const waiting = Array.from({ length: 1_000 }, rotate)
  expect(await rotate()).toEqual({ kind: 'lost', reason: 'too many requests wait for keys' })
  a.node.stop('stopped')
  expect(await Promise.all(waiting)).toEqual(waiting.map(() => ({ kind: 'lost', reason: 'stopped' })))
})

const SNAPSHOT = 'sys/storage/raft/snapshot'

test('only the active node admits a snapshot, for a token that may restore it, and counts no use', async () => {
  const [a, b] = await twoNodes()
  for (const value of [
    { id: 'weak', policies: ['default'] },
    { id: 'once', num_uses: 1 },
  ])
    await ask(a, vaultRequest('POST', 'auth/token/create', { token: 'root', body: { kind: 'json', value } }))
  const listAdmitted = ({ node }: Host) =>
    [null, '', 'unknown', 'weak', 'once', 'once', 'root'].filter((token) =>
      node.isPermitted(vaultRequest('POST', SNAPSHOT, { token })),
    )
  expect(listAdmitted(a)).toEqual(['once', 'once', 'root'])
  expect(listAdmitted(b)).toEqual([])
})

test('a restore that outlasts the election timeout succeeds, and the timeouts run again afterward', async () => {
  const [a, b] = await twoNodes(false, seconds(20))
  const saved = await ask(a, vaultRequest('GET', SNAPSHOT, { token: 'root' }))
  const unpack = () => {
    elapsed += seconds(60)
    b.node.handle({ kind: 'timer' })
    return JSON.parse(saved.value.reply.text.body)
  }
  const restored = await ask(a, vaultRequest('POST', SNAPSHOT, { token: 'root', body: { kind: 'snapshot', unpack } }))
  expect(restored).toMatchObject({ value: { reply: { status: 204 } } })
  expect([a.node.state.role, b.node.state.raft.leader, b.node.state.raft.term]).toEqual(['active', n0, FIRST_TERM])
  elapsed += seconds(120)
  a.node.handle({ kind: 'timer' })
  expect(a.node.state.raft.role).toBe('follower')
})
