/** How far each standby was behind what the text requires of it: a token, an index header, or the active node. */

import type { Uint64 } from '@fourtwelve/protocol'
import type { NodeStatus } from './find-nodes.ts'

/** An index that a standby needs. Vault counts in its WAL and OpenBao in its Raft log, so the two do not compare. */
export interface Requirement {
  readonly of: 'token' | 'header' | 'active-node'
  readonly log: 'wal' | 'raft'
  readonly index: Uint64
}

export interface Distance {
  /** The position of the standby among the nodes of the text, from 0. */
  readonly node: number
  readonly from: Requirement['of']
  readonly log: Requirement['log']
  readonly required_index: number
  readonly applied_index: number
  /** The number of log entries that the standby lacked, or 0 if it had reached the index. */
  readonly behind: number
  /** Even the active node has not reached the index, so waiting may never help. */
  readonly beyond_active_node: boolean
}

const positionIn = (log: Requirement['log'], node: NodeStatus): number | null =>
  log === 'wal' ? node.wal_index : node.raft_applied_index

/**
 * Among several tokens or headers, only the highest index is used, because a standby that has it has the others too.
 */
export function measureDistances(pasted: readonly Requirement[], nodes: readonly NodeStatus[]): readonly Distance[] {
  const required = [...pasted, ...nodes.flatMap(listPositions)]
  return nodes.flatMap((node, at) => {
    if (node.role !== 'standby' && node.role !== 'performance-standby') return []
    const log = node.wal_index === null ? 'raft' : 'wal'
    const applied = positionIn(log, node)
    const findNewest = (of: Requirement['of']): number =>
      Math.max(...required.filter((one) => one.of === of && one.log === log).map(({ index }) => Number(index)), 0)
    const active = findNewest('active-node')
    return (['token', 'header', 'active-node'] as const).flatMap((from) => {
      const index = findNewest(from)
      if (applied === null || index === 0) return []
      const behind = Math.max(0, index - applied)
      const beyond = active > 0 && index > active && behind > 0
      return [
        { node: at, from, log, required_index: index, applied_index: applied, behind, beyond_active_node: beyond },
      ]
    })
  })
}

const listPositions = (node: NodeStatus): readonly Requirement[] =>
  (['wal', 'raft'] as const).flatMap((log) => {
    const index = node.role === 'active' ? positionIn(log, node) : null
    return index === null ? [] : [{ of: 'active-node', log, index }]
  })
