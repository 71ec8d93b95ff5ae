/** One live node with many tokens: its memory, its restart, and whether it stalls when many of them end at once. */

import { sendOne, forMs, forRequests, runRound, type Server } from '@fourtwelve/benchmark/measuring/load'
import { countTokens, create, LOOKUP, withNewToken } from '@fourtwelve/benchmark/measuring/requests'
import { figuresOf, rounded, type Row, type Section } from '@fourtwelve/benchmark/measuring/row'
import { takeTurns } from '@fourtwelve/benchmark/measuring/turns'
import { type ClusterProcess } from '@fourtwelve/benchmark/servers/cluster-process'
import { setTimeout as sleep } from 'node:timers/promises'
import { startCluster } from '../clone-cluster.ts'
import { createMemoryProbe, type MemoryProbe } from './memory.ts'
import { showProgress } from '../result.ts'
import type { Version } from './versions.ts'

const POLL_MS = 100
const EXPIRY_MS_MAX = 120_000
const WARM_UP_MS = 2000
/** A node gets its tokens in five parts. The first is a warm-up, two have one parent, and two expire within an hour. */
const PARTS = 5
/** The versions alternate this many times while each part is created. */
const TURNS = 4

interface FilledNode {
  readonly version: Version
  readonly cluster: ClusterProcess
  /** The number of tokens that are children of `parent`. The same number expire within an hour. */
  readonly ending: number
  readonly parent: Server
  /** The CPU time of all threads per created token, with one value for each turn. */
  readonly cpuMicros: number[]
  readonly probe: MemoryProbe
  /** The heap in use after the warm-up. */
  readonly bytesBefore: number
  stored: number
  bytesAfter: number
}

const startNode = ({ bin, env }: Version, data?: string): Promise<ClusterProcess> =>
  startCluster({ bin, env, standbys: 0, ...(data !== undefined && { data }) })

/** Starts a node for each version, fills it with tokens, and stops it. */
async function fill(versions: readonly Version[], tokens: number): Promise<readonly FilledNode[]> {
  const slice = Math.ceil(tokens / PARTS / TURNS)
  const nodes: FilledNode[] = []
  for (const version of versions) {
    const probe = createMemoryProbe()
    const cluster = await startNode({ ...version, env: { ...version.env, ...probe.env } })
    const parent = await withNewToken(cluster.active, create({ policies: ['root'] }))
    // After this warm-up, the code is compiled and the history is full, so only tokens add to the memory.
    await runRound(cluster.active, create({ ttl: '24h' }), forRequests(TURNS * slice))
    const bytesBefore = await probe.measure(cluster)
    const ending = 2 * TURNS * slice
    nodes.push({ version, cluster, parent, ending, cpuMicros: [], probe, bytesBefore, stored: 0, bytesAfter: 0 })
  }
  for (const isChild of [true, false])
    await takeTurns(2 * TURNS, nodes, async ({ cluster, parent, cpuMicros }) => {
      const request = create({ ttl: isChild ? '24h' : '1h' })
      cpuMicros.push((await runRound(isChild ? parent : cluster.active, request, forRequests(slice))).cpuMicros)
    })
  for (const node of nodes) {
    node.bytesAfter = await node.probe.measure(node.cluster)
    node.stored = await countTokens(node.cluster.active)
    await node.cluster.stop()
  }
  return nodes
}

/**
 * Measures one node for each version, and compares the first with the second. Stalls are measured only for a single
 * version.
 */
export async function measureManyTokens(
  versions: readonly Version[],
  tokens: number,
  rounds: number,
): Promise<Section> {
  showProgress(`creating ${rounded(tokens)} tokens`)
  const nodes = await fill(versions, tokens)
  showProgress('restarting')
  const restarts = await takeTurns(rounds, nodes, timeRestart)
  const bytesEach = nodes.map(({ bytesBefore, bytesAfter, ending }) => [(bytesAfter - bytesBefore) / (2 * ending)])
  const rows: Row[] = [
    { name: 'CPU time of a durable token', unit: 'µs', ...figuresOf(...nodes.map(({ cpuMicros }) => cpuMicros)) },
    { name: 'heap for each token', unit: 'bytes', ...figuresOf(...bytesEach) },
    { name: 'restart', unit: 'ms', ...figuresOf(...restarts) },
  ]
  const [own, rival] = nodes
  if (own !== undefined && rival === undefined) rows.push(...(await measureStalls(own)))
  const title = `One node with ${rounded(tokens)} service tokens.${rival ? ` Rival: ${rival.version.name}.` : ''}`
  return { title, rows }
}

/** Returns the milliseconds from a restart until the node reports all its tokens and accepts one of them. */
async function timeRestart({ version, cluster: { data }, stored, parent }: FilledNode): Promise<number> {
  const began = performance.now()
  const cluster = await startNode(version, data)
  await expectTokens(cluster.active, stored)
  await sendOne({ ...cluster.active, token: parent.token }, LOOKUP)
  const ms = performance.now() - began
  await cluster.stop()
  return ms
}

/**
 * Measures stalls during mass revocation and expiry. It restarts the node first, to include work that a restart defers.
 */
async function measureStalls({ version, cluster: { data }, stored, ending, parent }: FilledNode): Promise<Row[]> {
  showProgress('revoking')
  const cluster = await startNode(version, data)
  const { active } = cluster
  await runRound(active, LOOKUP, forMs(WARM_UP_MS), 1)
  const revoke = { path: 'auth/token/revoke', body: { token: parent.token } }
  const revokeMs = await slowestDuring(active, sendOne(active, revoke))
  await expectTokens(active, stored - ending - 1)
  const expireMs = await slowestDuring(active, expireDownTo(cluster, stored - 2 * ending - 1))
  await cluster.stop()
  return [
    { name: `stall: ${rounded(ending)} revoked`, unit: 'ms', value: revokeMs },
    { name: `stall: ${rounded(ending)} expire`, unit: 'ms', value: expireMs },
  ]
}

/** Sends one lookup after another while `work` runs, and returns the highest latency in milliseconds. */
async function slowestDuring(server: Server, work: Promise<unknown>): Promise<number> {
  let isDone = false
  const [{ maxMs }] = await Promise.all([
    runRound(server, LOOKUP, () => !isDone, 1),
    work.finally(() => (isDone = true)),
  ])
  return maxMs
}

/** Moves the clock forward so that all one-hour tokens expire at once, and waits until only `left` tokens remain. */
async function expireDownTo(cluster: ClusterProcess, left: number): Promise<void> {
  await cluster.inject('clock-skew', { node: 'n0', by: '2h' })
  const hasTime = forMs(EXPIRY_MS_MAX)
  while (hasTime() && (await countTokens(cluster.active)) > left) await sleep(POLL_MS)
  await expectTokens(cluster.active, left)
}

async function expectTokens(server: Server, expected: number): Promise<void> {
  const found = await countTokens(server)
  if (found !== expected) throw new Error(`the node has ${found} tokens instead of ${expected}`)
}
