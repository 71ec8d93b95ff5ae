/**
 * Random plans whose nodes use the storage of the live runtime: log writer, rows, checkpoints, LMDB. A crash between
 * any two writes leaves a checkpoint and entries that give exactly the state at some index.
 */

import { oneCluster } from '@fourtwelve/runtime-contract'
import { micros, milliseconds, mixNumber, vaultRequest, walIndex, type VaultRequest } from '@fourtwelve/protocol'
import { createRandomStreams, createSimulation, createFakeCrypto } from '@fourtwelve/simulation'
import { appliedPosition, knownCommitted, recoverNode, type Effect, type NodeState } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { createKnownLogs, stateDifference, type KnownLogs } from '../../simulation/test/model/known-logs.ts'
import { observeNodes } from '../../simulation/test/model/node-observer.ts'
import { configOf, constant, GIVEN, lagOf, type Plan } from '../../simulation/test/plan.ts'
import { runActions } from '../../simulation/test/run-actions.ts'
import { plans, plansWithNodeFaults } from '../../simulation/test/random-plans.ts'
import { createLogWriter, type LogWriter } from '../dist/storage/log-writer.js'
import { packRow } from '../dist/storage/rows.js'
import { createJournaledDisk, type JournaledDisk } from './journaled-disk.ts'
import * as fc from 'fast-check'

vi.mock(import('@fourtwelve/vault-node'), async (real) =>
  (await import('../../simulation/test/model/node-observer.ts')).observable(await real()),
)

const root = mkdtempSync(join(tmpdir(), 'fourtwelve-plans-'))
afterAll(() => rmSync(root, { recursive: true }))
afterEach(() => observeNodes(null))
let dirs = 0

/** A node from its start to its end, with its disk. */
interface StoredNode {
  readonly state: NodeState
  readonly disk: JournaledDisk
  readonly log: LogWriter
  isTurnEnding: boolean
}

/** More keys than one slice of a checkpoint, so that entries are written between slices. */
const SECRETS = 260
const SECRETS_GIVEN: readonly VaultRequest[] = Array.from({ length: SECRETS }, (_, n) =>
  vaultRequest('POST', `secret/data/given/${n}`, { body: { kind: 'json', value: { data: { n } } } }),
)

const crypto = createFakeCrypto('disks', createRandomStreams(1).stream('disks'))

function begin(state: NodeState, checkpointEvery: number): StoredNode {
  const disk = createJournaledDisk()
  const { raft } = state
  void disk.storage.install(appliedPosition(raft.log), state.store.entries())
  const unapplied = raft.log.entries.slice(raft.log.start).filter(({ index }) => index > raft.log.applied)
  if (unapplied.length > 0) disk.storage.append(packRow(unapplied))
  disk.storage.saveCommitIndex(knownCommitted(raft.log))
  return {
    state,
    disk,
    log: createLogWriter(state, disk.storage, checkpointEvery, () => undefined),
    isTurnEnding: false,
  }
}

/** Performs the effects on storage like `live-node.ts`. */
function perform(stored: StoredNode, effect: Effect): void {
  const { log, disk, state } = stored
  switch (effect.kind) {
    case 'append':
      log.append(effect.entries)
      if (stored.isTurnEnding) return
      stored.isTurnEnding = true
      setImmediate(() => {
        stored.isTurnEnding = false
        log.endTurn()
      })
      return
    case 'truncate':
      return log.truncate(effect.after)
    case 'install':
      return log.install(effect.snapshot)
    case 'hard-state':
      return disk.storage.saveHardState(effect.hardState)
    case 'resign':
      return log.checkpoints.abort()
    case 'committed':
    case 'commit-known':
      log.checkpoints.committed()
      // The live node saves it once a second.
      if (effect.through % 5 === 0) disk.storage.saveCommitIndex(knownCommitted(state.raft.log))
      return
    default:
  }
}

/** Simulated time for each turn of the event loop. */
const TURN = milliseconds(2)
/** For one plan. */
const TURNS_MAX = 5_000

async function runOnDisks(
  plan: Plan,
  every: number,
): Promise<{ readonly nodes: readonly StoredNode[]; readonly logs: KnownLogs }> {
  const logs = createKnownLogs()
  const nodes = new Map<NodeState, StoredNode>()
  observeNodes({
    started: logs.started,
    stepped(node, _event, _now, _crypto, run) {
      const stored = nodes.get(node) ?? begin(node, every)
      nodes.set(node, stored)
      const effects = run()
      logs.stepped(node.id, effects)
      for (const effect of effects) perform(stored, effect)
      return effects
    },
  })
  const simulation = createSimulation({
    scenario: 'disks',
    seed: plan.seed,
    topology: oneCluster(plan.standbys),
    config: configOf(plan),
    lag: { default: plan.lag ?? lagOf(20), links: [] },
    network: {
      client: constant(0),
      replication: plan.delivery ?? constant(200),
      forwarding: plan.forward ?? constant(500),
    },
    flush: plan.flush ?? constant(100),
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
    given: [...GIVEN, ...SECRETS_GIVEN],
    rootToken: null,
    crypto: (random) => createFakeCrypto('disks', random),
    observe: logs.observe,
  })
  const actions = runActions(plan, simulation)
  for (let turn = 0; turn < TURNS_MAX; turn++) {
    if (simulation.now() > actions.last && actions.results.size === actions.sent()) break
    simulation.run(micros(simulation.now() + TURN), () => false)
    await new Promise((resolve) => setImmediate(resolve))
  }
  observeNodes(null)
  await new Promise((resolve) => setImmediate(resolve))
  for (const { log } of nodes.values()) log.checkpoints.stop()
  return { nodes: [...nodes.values()], logs }
}

/** Restarts a node from its disk after `writes` writes, and checks its log and state. */
async function checkRecovery(
  { state, disk }: StoredNode,
  writes: number,
  logs: KnownLogs,
  isOvertaken = false,
): Promise<NodeState> {
  const folder = join(root, String(++dirs))
  const loaded = await disk.crashed(folder, writes, isOvertaken)
  rmSync(folder, { recursive: true })
  if (loaded === null) throw new Error(`after ${writes} writes there is no checkpoint`)
  const expected = disk.after(writes)
  const { id, cluster, clusterName, raft, config } = state
  const options = {
    id,
    cluster,
    clusterName,
    catalog: CATALOG,
    nodes: raft.voters,
    config,
    term: loaded.term,
    electionSeed: 1,
  }
  const recovered = recoverNode(options, { ...loaded, values: loaded.pairs }, micros(0), crypto)
  expect(recovered.raft.log.lastIndex).toBe(expected.head)
  expect(recovered.raft.log.applied).toBeGreaterThanOrEqual(Math.min(expected.committed, expected.head))
  const applied = logs.at(recovered.raft.log.chain)
  expect(applied.index).toBe(recovered.raft.log.applied)
  expect(stateDifference(recovered.store.entries(), logs.stateOf(applied))).toBeNull()
  // The entries that are not applied belong to a known log too.
  const rest = [...loaded.entries].filter(({ index }) => index > recovered.raft.log.applied)
  const end = rest.reduce((chain, { digest }) => mixNumber(chain, digest), recovered.raft.log.chain)
  expect(logs.at(end).index).toBe(recovered.raft.log.lastIndex)
  return recovered
}

/** Enough writes for several checkpoints, at one every four entries. */
const WRITES: Plan = {
  seed: 1,
  standbys: 1,
  actions: Array.from(
    { length: 30 },
    (_, n) => ({ at: n * 5, node: 0, request: 'write elsewhere', token: 0 }) as const,
  ),
}

test('a crash between any two writes leaves exactly the state at some index', async () => {
  let checkpoints = 0
  await fc.assert(
    fc.asyncProperty(
      fc.oneof(plans, plansWithNodeFaults),
      fc.integer({ min: 4, max: 40 }),
      fc.array(fc.nat(), { minLength: 2, maxLength: 2 }),
      async (plan, every, crashes) => {
        const { nodes, logs } = await runOnDisks(plan, every)
        for (const crash of crashes) {
          const stored = nodes[crash % nodes.length]
          if (stored === undefined) continue
          // The first write creates the disk.
          await checkRecovery(stored, 1 + (crash % stored.disk.writes()), logs)
        }
        for (const stored of nodes.slice(-1)) {
          const { state, disk } = stored
          await checkRecovery(stored, disk.writes(), logs)
          expect(stateDifference(state.store.entries(), logs.stateOf(logs.at(state.raft.log.chain)))).toBeNull()
          checkpoints += disk.checkpoints()
        }
      },
    ),
    { numRuns: leaveRunsToCi(10), examples: [[WRITES, 4, [20, 31]]] },
  )
  if (process.env['FOURTWELVE_PROPERTY'] === undefined) expect(checkpoints).toBeGreaterThan(0)
})

test('a hard state that overtakes queued rows leaves the state at some index, and the last vote', async () => {
  const actions = WRITES.actions.slice(0, 16).with(10, { at: 50, target: 0, nodeFault: 'step-down' })
  const plan: Plan = { ...WRITES, standbys: 2, switches: { failover: 'quick' }, actions }
  const { nodes, logs } = await runOnDisks(plan, 4)
  for (const stored of nodes) {
    const { term, votedFor } = stored.state.raft
    expect(term).toBeGreaterThan(1)
    for (const writes of [1, Math.floor(stored.disk.writes() / 2)]) {
      const { raft } = await checkRecovery(stored, writes, logs, true)
      expect(raft).toMatchObject({ term, votedFor, role: 'follower' })
    }
  }
})

test('a disk that loses one write is detected', async () => {
  const { nodes, logs } = await runOnDisks(WRITES, 1_000)
  const [stored] = nodes
  if (stored === undefined) throw new Error('a cluster must have a node')
  const { disk, state } = stored
  const broken: JournaledDisk = {
    ...disk,
    async crashed(folder, writes) {
      const complete = await disk.crashed(folder, writes, false)
      if (complete === null) return null
      // One entry has the changes of another.
      const [first, second, ...rest] = complete.entries
      if (first === undefined || second === undefined) throw new Error('there must be entries after the checkpoint')
      return {
        ...complete,
        committed: walIndex(state.raft.log.lastIndex),
        entries: [{ ...first, changes: second.changes }, second, ...rest],
      }
    },
  }
  await expect(checkRecovery({ ...stored, disk: broken }, disk.writes(), logs)).rejects.toThrow()
})
