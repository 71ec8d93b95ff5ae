/**
 * Decides whether lag caused the 403 of a standby, by serving the same request on a temporary copy of the active node.
 * Invariant: the active node does not change. It writes nothing, counts no use of a token, and logs nothing.
 */

import { isBehind, micros, type CryptoPort, type Micros, type VaultRequest, type WalIndex } from '@fourtwelve/protocol'
import { appliedPosition, bootstrap, startAfter } from '@fourtwelve/raft'
import { isPermitted } from './is-permitted.ts'
import { NO_REQUEST } from './messages/resolved-request.ts'
import { performAlone } from './perform-alone.ts'
import { isSecondary } from './records/replication-role.ts'
import { findNewRsaBits } from './router/new-rsa-bits.ts'
import { NodeState } from './state/node-state.ts'
import { beginTurn, step } from './step.ts'

/** A denial is a request to which a standby has returned 403. */
export interface Denial {
  readonly request: VaultRequest
  /** The standby had applied the log up to this index. */
  readonly applied: WalIndex
  /** `at` is the time of the 403, without the skew of any node's clock. */
  readonly at: Micros
  /** The standby's clock was ahead by this much. */
  readonly clockSkew: Micros
}

/** The cause of a 403 is `unknown` if the node is not active, or may itself lack a write of its primary cluster. */
export type DenialCause = 'lag' | 'other' | 'unknown'

/** Finds the cause of a 403. Call this on the active node, before it handles any event that came after the 403. */
export function judgeDenial(node: NodeState, denial: Denial, crypto: CryptoPort): DenialCause {
  if (node.role !== 'active') return 'unknown'
  // The request must pass by both clocks, because a token that has expired by either one is not denied for lag.
  const skews = new Set([node.clockSkew, denial.clockSkew])
  const isDueToLag =
    denial.applied < node.raft.log.applied &&
    [...skews].every((skew) => wouldAllow(node, denial.request, micros(denial.at + skew), crypto))
  if (isDueToLag) return 'lag'
  return isSecondary(node) ? 'unknown' : 'other'
}

function wouldAllow(node: NodeState, request: VaultRequest, now: Micros, crypto: CryptoPort): boolean {
  const copy = copyAlone(node, now, crypto)
  // A request that generates an RSA key is only authorized and not served, because that takes seconds.
  if (findNewRsaBits(copy, request, now) > 0) return isPermitted(copy, request, now, crypto)
  const effects = step(copy, { kind: 'request', id: NO_REQUEST, request }, now, crypto)
  const [served] = performAlone(copy, effects, now, crypto).replies
  return served !== undefined && served.reply.status !== 403 && served.reply.status < 500 && !isBehind(served.reply)
}

/** Creates an active node without peers that has the state and the log position of `node`. */
function copyAlone(node: NodeState, now: Micros, crypto: CryptoPort): NodeState {
  const { id, cluster, clusterName, config, catalog, others, raft } = node
  const alone = { id, nodes: [id], active: id, term: raft.term, parsedPolicies: node.aclCache.parsed }
  const copy = new NodeState({ ...alone, cluster, clusterName, config, catalog, others })
  copy.store.copyFrom(node.store)
  copy.activeSince = node.activeSince
  for (const [user, failures] of node.loginFailures) copy.loginFailures.set(user, failures)
  startAfter(copy.raft.log, appliedPosition(raft.log))
  bootstrap(beginTurn(copy, now, crypto), [])
  return copy
}
