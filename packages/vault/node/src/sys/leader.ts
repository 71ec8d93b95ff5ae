/** `sys/leader`: who is active, and how far this node's log is (docs/vault/system.md#leader). */

import type { JsonObject } from '@fourtwelve/protocol'
import { rfc3339Nano } from '@fourtwelve/vault-sdk/formats'
import type { RequestContext } from '../backend/context.ts'
import type { PathSpec } from '../backend/path-spec.ts'
import type { Outcome } from '../messages/outcome.ts'
import { effectiveRole, isSealed, knownActive, VAULT_IS_SEALED } from '../state/node-condition.ts'
import { addressOf } from '../state/node-state.ts'

export const LEADER: PathSpec = { path: 'leader', operations: { read: { on: 'any', handle: readLeader } } }

/** A node that is not active reports Go's zero time as its `active_time`. */
const NEVER = '0001-01-01T00:00:00Z'

const ONLY_VAULT = new Set(['performance_standby', 'performance_standby_last_remote_wal', 'last_wal'])

function readLeader({ turn }: RequestContext): Outcome {
  const { node } = turn
  if (isSealed(node)) return VAULT_IS_SEALED
  const { raft, config } = node
  const role = effectiveRole(node)
  const isSelf = role === 'active'
  const leader = knownActive(node)
  const address = leader === null ? null : addressOf(node, leader)
  const body: JsonObject = {
    ha_enabled: true,
    is_self: isSelf,
    active_time: isSelf && node.activeSince !== null ? rfc3339Nano(node.activeSince) : NEVER,
    leader_address: address?.api ?? '',
    leader_cluster_address: address?.cluster ?? '',
    performance_standby: role === 'performance-standby',
    performance_standby_last_remote_wal: role === 'performance-standby' ? node.localIndex : 0,
    ...(isSelf && config.switches.edition === 'enterprise' ? { last_wal: raft.log.lastIndex } : {}),
    ...(config.switches.storage === 'raft'
      ? { raft_committed_index: raft.log.committed, raft_applied_index: raft.log.applied }
      : {}),
  }
  if (config.dialect !== 'openbao') return { kind: 'plain', status: 200, body }
  const isShown = (key: string): boolean => !ONLY_VAULT.has(key) && (isSelf || key !== 'active_time')
  return { kind: 'plain', status: 200, body: Object.fromEntries(Object.entries(body).filter(([key]) => isShown(key))) }
}
