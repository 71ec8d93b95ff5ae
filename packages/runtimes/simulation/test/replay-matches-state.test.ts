/**
 * The state of a node is its log replayed, at any time and under any faults. A checkpoint and the entries after it give
 * the state at a later index. `packages/runtimes/live/test/plans-on-disk.test.ts` tests the same on LMDB.
 */

import type { WalEntry } from '@fourtwelve/protocol'
import { committedState, recoverNode, type NodeState } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { expect, test, vi } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { createKnownLogs, stateDifference, type KnownLogs, type Prefix } from './model/known-logs.ts'
import { observeNodes, type NodeObserver } from './model/node-observer.ts'
import type { Plan } from './plan.ts'
import { simulatePlan } from './simulate-plan.ts'
import { plansWithNodeFaults } from './random-plans.ts'
import * as fc from 'fast-check'

vi.mock(import('@fourtwelve/vault-node'), async (real) =>
  (await import('./model/node-observer.ts')).observable(await real()),
)

type Checkpoint = ReturnType<typeof committedState>

/** The entries between two indexes of a log; null if the logs differ, as after a promotion. */
function entriesBetween(early: Prefix, late: Prefix): readonly WalEntry[] | null {
  const entries: WalEntry[] = []
  for (let at: Prefix | null = late; at !== null && at !== early; at = at.before) {
    if (at.index <= early.index) return null
    if (at.entry !== null) entries.push(at.entry)
  }
  return entries.toReversed()
}

/** Checks a node after every `every` steps of the cluster. Resteps how many checkpoints were replayed. */
function checkStates(plan: Plan, every: number): number {
  const logs = createKnownLogs()
  const checkpoints: Checkpoint[] = []
  let steps = 0
  let replayed = 0
  const observer: NodeObserver = {
    started: logs.started,
    stepped(node, _event, now, crypto, run) {
      const effects = run()
      logs.stepped(node.id, effects)
      if (++steps % every > 0) return effects
      expect(stateDifference(node.store.entries(), logs.stateOf(logs.at(node.raft.log.chain)))).toBeNull()
      const here = committedState(node.raft, node.store.entries())
      for (const checkpoint of checkpoints) {
        const entries = entriesBetween(logs.at(checkpoint.chain), logs.at(here.chain))
        if (entries === null) continue
        const recovered = { ...checkpoint, entries, committed: here.index, hardState: null }
        expectSame(
          recoverNode(
            {
              id: node.id,
              cluster: node.cluster,
              clusterName: node.clusterName,
              catalog: CATALOG,
              nodes: node.raft.voters,
              term: node.raft.term,
              electionSeed: 1,
              config: node.config,
              addresses: node.addresses,
            },
            recovered,
            now,
            crypto,
          ),
          here,
          logs,
        )
        replayed += 1
      }
      checkpoints.push(here)
      if (checkpoints.length > CHECKPOINTS_KEPT) checkpoints.splice(steps % checkpoints.length, 1)
      return effects
    },
  }
  observeNodes(observer)
  try {
    simulatePlan(plan, { stopWhenAnswered: true, watch: logs.observe })
  } finally {
    observeNodes(null)
  }
  return replayed
}

/** Of all nodes together: any node can start from the checkpoint of another. */
const CHECKPOINTS_KEPT = 5

function expectSame(back: NodeState, here: Checkpoint, logs: KnownLogs): void {
  const { raft, store } = back
  expect([raft.log.applied, raft.log.chain, raft.log.lastIndex, back.localIndex]).toEqual([
    here.index,
    here.chain,
    here.index,
    here.index,
  ])
  expect(committedState(raft, store.entries())).toMatchObject({ index: here.index, term: here.term, chain: here.chain })
  expect(stateDifference(store.entries(), new Map(here.values))).toBeNull()
  expect(stateDifference(store.entries(), logs.stateOf(logs.at(here.chain)))).toBeNull()
  // The index of folders is derived from the store.
  expect(store.list('core/mounts/')).toEqual([...new Set(namesIn(here, 'core/mounts/'))].sort())
}

const namesIn = ({ values }: Checkpoint, folder: string): readonly string[] =>
  values.filter(([key]) => key.startsWith(folder)).map(([key]) => key.slice(folder.length))

test('the state is the log replayed, also from a checkpoint', () => {
  let replayed = 0
  fc.assert(
    fc.property(plansWithNodeFaults, fc.integer({ min: 7, max: 60 }), (plan, every) => {
      replayed += checkStates(plan, every)
    }),
    { numRuns: leaveRunsToCi(15) },
  )
  if (process.env['FOURTWELVE_PROPERTY'] === undefined) expect(replayed).toBeGreaterThan(0)
})

test('a value that is not in the log is detected', () => {
  const plan: Plan = { seed: 1, standbys: 1, actions: [{ at: 5, node: 0, request: 'write', token: 0 }] }
  const logs = createKnownLogs()
  const differences: (string | null)[] = []
  observeNodes({
    started: logs.started,
    stepped(node, _event, _now, _crypto, run) {
      const effects = run()
      logs.stepped(node.id, effects)
      if (effects.some(({ kind }) => kind === 'append')) node.store.applyChange({ key: 'never/written', value: {} })
      differences.push(stateDifference(node.store.entries(), logs.stateOf(logs.at(node.raft.log.chain))))
      return effects
    },
  })
  try {
    simulatePlan(plan, { stopWhenAnswered: true, watch: logs.observe })
  } finally {
    observeNodes(null)
  }
  expect(differences).toContain('never/written is {} and undefined')
})
