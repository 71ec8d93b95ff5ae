/**
 * Elections under random messages, flushes, partitions, restarts, clocks and time. The group's `RaftChecker` throws
 * when Raft is violated: two leaders in a term, a lost write, logs that differ, a stale read. This test adds that the
 * cluster recovers.
 */

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { leaveRunsToCi } from '../../../../test/kit/random-runs.ts'
import { NodeGroup } from '../../node/test/node-group.ts'
import { configs, plans, runCommand, recover } from './random-plans.ts'

const contents = (group: NodeGroup, at: number): unknown => new Map(group.node(at).store.entries())

function checkWhole(group: NodeGroup): void {
  const nodes = group.ids.map((_, at) => group.node(at))
  expect(nodes.filter(({ role }) => role === 'active').length).toBe(1)
  const { raft } = group.active
  expect(raft.log.committed).toBe(raft.log.lastIndex)
  for (const [at, node] of nodes.entries()) {
    expect([node.id, node.active, node.raft.term, node.raft.log.applied, node.raft.log.chain]).toEqual([
      node.id,
      group.active.id,
      raft.term,
      raft.log.lastIndex,
      raft.log.chain,
    ])
    if (node !== group.active) expect([node.id, node.role]).toEqual([node.id, 'performance-standby'])
    expect(contents(group, at)).toEqual(contents(group, group.activeOrdinal ?? 0))
    const { applies, calls, commits } = node.waiting
    expect([applies.length, calls.size, commits.length]).toEqual([0, 0, 0])
  }
  for (const at of nodes.keys()) expect(group.ask(at, 'GET', 'auth/token/lookup-self').reply.status).toBe(200)
}

describe.each([1, 2, 3, 5])('in a cluster of %i nodes', (nodes) => {
  test('Raft holds under random faults, and the cluster recovers from them', () => {
    fc.assert(
      fc.property(configs, plans, (config, plan) => {
        const group = new NodeGroup({ standbys: nodes - 1, config })
        for (const command of plan) runCommand(group, command)
        recover(group)
        checkWhole(group)
      }),
      { numRuns: leaveRunsToCi(40) },
    )
  })
})
