/** What a Vault node does when its Raft log moves, and when its role changes. */

import { NO_INDEX, walIndex } from '@fourtwelve/protocol'
import type { StateMachine } from '@fourtwelve/raft'
import { publishEvents } from './events/publish.ts'
import { NO_REQUEST } from './messages/resolved-request.ts'
import { failCalls } from './peers/calls.ts'
import { restartEchoes } from './peers/echo.ts'
import { abandonTransition, beginSetup, continueSetup, findActive, leadAsStandby } from './peers/failover.ts'
import { isNonExpiringRoot, REVOCATION_PENDING, type TokenEntry } from './records/token-entry.ts'
import { copyReleased, restartFeed } from './replication/follow-primary.ts'
import { shipLog } from './replication/ship-log.ts'
import { failCommitWaits, releaseApplyWaits, releaseCommitWaits } from './response/respond.ts'
import { applyChange, rebuildDerived, replaceStore } from './state/apply-change.ts'
import { createKeyOperations } from './state/key-operations.ts'
import { canCampaign } from './state/node-condition.ts'
import type { NodeState } from './state/node-state.ts'
import { queueRevocation } from './state/revoke-job.ts'
import type { Turn } from './state/turn.ts'
import { noteUpgrade } from './state/upgrading-mounts.ts'
import { TOKEN_PREFIX, leasePrefix } from './storage/keys.ts'
import { abandonRevocations } from './tokens/revoke-tree.ts'

export const VAULT_STATE_MACHINE: StateMachine<Turn> = {
  apply(turn, change) {
    noteUpgrade(turn, change)
    return applyChange(turn.node, change)
  },
  entries: ({ node }) => node.store.entries(),
  restore: ({ node }, values) => replaceStore(node, values),
  canCampaign: ({ node }) => canCampaign(node),
  onApplied(turn, entries) {
    const { node } = turn
    const { term, log } = node.raft
    if (node.role !== 'active') findActive(turn)
    if (node.isLocalIndexUnknown) {
      const isKnown = entries.some((entry) => entry.term === term && entry.request !== String(NO_REQUEST))
      if (!isKnown && node.raft.role !== 'leader') return
      node.isLocalIndexUnknown = false
    }
    const index = walIndex(Math.min(log.released, log.applied))
    const hasRisen = index > node.localIndex
    node.localIndex = index
    if (hasRisen) releaseApplyWaits(turn, index)
  },
  onCommitted(turn, through) {
    releaseCommitWaits(turn, through)
    publishEvents(turn, through)
    shipLog(turn)
    copyReleased(turn)
    continueSetup(turn)
  },
  onBecameLeader: (turn) => (turn.node.role === 'active' ? becomeActive(turn) : leadAsStandby(turn)),
  onSteppedDown(turn) {
    const { node } = turn
    node.activeSince = null
    abandonTransition(turn)
    abandonRevocations(turn)
    failCommitWaits(turn)
    node.events.uncommitted.clear()
    restartFeed(turn)
    node.secondaries.clear()
    node.expiries.clear()
  },
  onLeaderFound(turn) {
    const { node } = turn
    findActive(turn)
    restartEchoes(node)
    if (node.config.switches.index_after_election !== 'unknown') return
    node.isLocalIndexUnknown = true
    node.localIndex = NO_INDEX
  },
  onLeaderLost: failCalls,
}

/** Ends the sleep after a step-down when its time has come. A node that was elected meanwhile then becomes active. */
export function endSleepIfDue(turn: Turn): void {
  const { node, raft, monotonicNow } = turn
  const { sleepsUntil } = node.failover
  if (sleepsUntil === null || monotonicNow < sleepsUntil) return
  node.failover.sleepsUntil = null
  if (raft.role === 'leader') becomeActive(turn)
}

function becomeActive(turn: Turn): void {
  const { node, now } = turn
  node.activeSince = now
  restartEchoes(node)
  restartFeed(turn)
  node.keyOperations = createKeyOperations()
  node.upgradingMounts.clear()
  rebuildDerived(node)
  resumeRevocations(node)
  beginSetup(turn)
}

/**
 * Continues what the former active node had begun to revoke. Also revokes tokens whose lease was lost in the failover:
 * no client has received them, and without a lease they would never expire.
 */
function resumeRevocations(node: NodeState): void {
  const leasesByPath = new Map<string, (saltedId: string) => boolean>()
  for (const { value: entry } of node.store.itemsUnder<TokenEntry>(TOKEN_PREFIX)) {
    const hasLease = leasesByPath.get(entry.path) ?? node.store.searchInOrder(leasePrefix(entry.path))
    leasesByPath.set(entry.path, hasLease)
    if (!(hasLease(entry.saltedId) || isNonExpiringRoot(entry)) || entry.numUses === REVOCATION_PENDING)
      queueRevocation(node, entry.saltedId)
  }
}
