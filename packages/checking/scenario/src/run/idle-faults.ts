/** Recognizes a fault that can have no effect, because its target has the wrong role, or there is nothing to undo. */

import { clusterOf, linkEnds } from '@fourtwelve/protocol'
import { activeNode, hasNoEffect, type ActiveFaults, type Fault, type NodeStatus } from '@fourtwelve/runtime-contract'
import type { IdleFault } from '../evaluate/measurements.ts'

/** Returns why a fault has no effect if it is injected now, or null if it may have one. */
export function findIdleFault(fault: Fault, statuses: readonly NodeStatus[], faults: ActiveFaults): IdleFault | null {
  if (fault.kind === 'restore' && !faults.hasBackup) return { reason: 'there was no backup' }
  if (fault.kind === 'release' || fault.kind === 'heal' || fault.kind === 'resume')
    return faults.isEndedBy(fault) ? null : { reason: 'its target had no such fault to end' }
  const reason = hasNoEffect(fault) ? null : explainWrongRole(fault, statuses)
  return reason === null ? null : { reason, holdsUntilElection: fault.kind !== 'step-down' }
}

function explainWrongRole(fault: Fault, statuses: readonly NodeStatus[]): string | null {
  const [name] = 'link' in fault ? linkEnds(fault.link) : 'node' in fault ? [fault.node] : []
  const status = statuses.find(({ node }) => node === name)
  const active = status === undefined ? null : activeNode(statuses, clusterOf(status.node))
  if (status === undefined || active === null) return null
  const { kind } = fault
  if (name === active) {
    // A secondary's active node forwards to the primary, and copies its log.
    const needsStandby = status.primary === undefined && (kind === 'forwarding' || kind === 'slow-apply')
    return needsStandby ? `${name} was the active node` : null
  }
  if (kind === 'lag' || kind === 'spike' || kind === 'hold') return `the standbys replicated from ${active}`
  const needsActive =
    kind === 'condition' ? fault.condition === 'overloaded' : kind === 'step-down' || kind === 'shipper-buffer'
  return needsActive && status.role !== 'active' ? `${name} was a standby` : null
}
