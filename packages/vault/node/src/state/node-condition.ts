/**
 * How a node appears to its clients: sealed, in a DR secondary, or as its role says.
 *
 * Invariants:
 * - A node takes part in Raft in every condition, so it keeps receiving the log.
 * - What was started before (a revocation, a response that waits) is finished.
 */

import type { NodeId } from '@fourtwelve/protocol'
import { UNCOMMITTED_MAX } from '@fourtwelve/raft'
import { errorOutcome, type ErrorResult } from '@fourtwelve/vault-sdk'
import type { PathTraits } from '../messages/resolved-request.ts'
import { SEAL_KEY } from '../storage/keys.ts'
import type { NodeCondition, NodeState, Role } from './node-state.ts'

export const firstCondition = ({ config, store }: NodeState): NodeCondition =>
  config.starts_uninitialized && store.get(SEAL_KEY) === undefined ? 'uninitialized' : 'normal'

const ACTS_AS_STANDBY: Readonly<Record<NodeCondition, boolean>> = {
  normal: false,
  overloaded: false,
  'dr-secondary': false,
  sealed: true,
  uninitialized: true,
  'plain-standby': true,
}

/** The role as clients see it. */
export const effectiveRole = ({ role, condition }: NodeState): Role => (ACTS_AS_STANDBY[condition] ? 'standby' : role)

/**
 * A node campaigns only if it would act as the active node. A cluster that is not initialized yet is the exception,
 * because `sys/init` needs a leader.
 */
export const canCampaign = (node: NodeState): boolean =>
  !ACTS_AS_STANDBY[node.condition] || node.condition === firstCondition(node)

/**
 * Returns the node to which clients are redirected, or null. An active node that acts as a standby does not name
 * itself.
 */
export function knownActive(node: NodeState): NodeId | null {
  const active = node.config.switches.failover === 'quick' ? node.active : node.failover.advertised
  return active === node.id && effectiveRole(node) !== 'active' ? null : active
}

/** The role for a status. A leader does not count as active before its setup has ended, nor after a step-down began. */
export const reportedRole = ({ role, failover }: NodeState): Role => (failover.transition === null ? role : 'standby')

/** Returns whether the node does the active node's background work, such as revoking expired leases. */
export const isActiveAndNormal = ({ role, condition }: NodeState): boolean =>
  role === 'active' && (condition === 'normal' || condition === 'overloaded')

export const isSealed = ({ condition }: NodeState): boolean => condition === 'sealed' || condition === 'uninitialized'

export const VAULT_IS_SEALED: ErrorResult = errorOutcome(503, 'Vault is sealed')
const SEALED_AT_TOKEN_CHECK: ErrorResult = errorOutcome(503, 'error performing token check: Vault is sealed')
export const DR_SECONDARY: ErrorResult = errorOutcome(400, 'path disabled in replication DR secondary mode')

export const UNCOMMITTED_LIMIT_REACHED: ErrorResult = errorOutcome(
  503,
  `storage takes no more writes: ${UNCOMMITTED_MAX} entries wait for a majority of the nodes`,
)

/** Why the node rejects every request to this path; null when it does not. */
export function conditionError(node: NodeState, spec: PathTraits | null): ErrorResult | null {
  if (isSealed(node)) return spec?.neverForward === true ? SEALED_AT_TOKEN_CHECK : VAULT_IS_SEALED
  return node.condition === 'dr-secondary' && spec?.onDrSecondary !== true ? DR_SECONDARY : null
}
