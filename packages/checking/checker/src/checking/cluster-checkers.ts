/**
 * Checks each cluster of a history on its own log. A record belongs to the cluster of its node.
 *
 * What a request to one cluster changes in another (docs/vault/replication.md#performance-replication):
 * - A secondary sends writes to its primary. Such a request is in the primary's log, and counts there, too.
 * - Any write may delete a secret that other clusters have a copy of. So every cluster knows of it.
 */

import {
  clusterOf,
  type CallRecord,
  type ClusterName,
  type HistoryRecord,
  type ReplicatedCluster,
  type ReplyRecord,
} from '@fourtwelve/protocol'
import { OpenCalls } from '../calls/open-calls.ts'
import { isRead, type OutcomeCounts } from '../facts/outcome.ts'
import { RunFacts } from '../facts/run-facts.ts'
import type { ClusterChecker } from './cluster-checker.ts'
import { callFromOutside, replyToOutside, runOf, withoutPrimary } from '../clusters/views.ts'

export class ClusterCheckers {
  readonly #checkers: ReadonlyMap<ClusterName, ClusterChecker>
  readonly #first: ClusterChecker | undefined
  readonly #clusters: readonly ReplicatedCluster[]
  readonly #open = new OpenCalls<{ readonly call: CallRecord }>()
  #unknownCalls = 0

  constructor(clusters: readonly ReplicatedCluster[], create: (facts: RunFacts) => ClusterChecker) {
    this.#clusters = clusters
    const all = clusters.map(({ name }) => new RunFacts(name))
    for (const facts of all) {
      const others = all.filter((other) => other !== facts)
      // The first cluster starts as the primary. With exactly two clusters, each can only ever replicate from the
      // other.
      facts.replication.connect(others, others.length === 1 || facts !== all[0] ? (others[0] ?? null) : null)
    }
    this.#checkers = new Map(all.map((facts) => [facts.cluster, create(facts)]))
    this.#first = this.#checkers.values().next().value
  }

  observe(record: HistoryRecord): void {
    switch (record.kind) {
      case 'run':
        for (const cluster of this.#clusters) this.#checkers.get(cluster.name)?.observe(runOf(record, cluster))
        return
      case 'call':
        return this.#call(record)
      case 'reply':
        return this.#reply(record)
      case 'fault':
        for (const checker of this.#checkers.values()) checker.observe(record)
        return
      case 'renumber':
        // DR promotions and restores always apply to the first cluster.
        for (const checker of this.#checkers.values())
          if (checker === this.#first) checker.observe(record)
          else checker.facts.calls.loseSecrets()
        return
      case 'entry':
      case 'commit':
      case 'apply':
      case 'lead':
      case 'resign':
      case 'recover':
      case 'final-state':
        this.#checkers.get(clusterOf(record.node))?.observe(record)
    }
  }

  #call(call: CallRecord): void {
    this.#open.add({ call })
    const cluster = clusterOf(call.node)
    for (const [name, checker] of this.#checkers) {
      if (name === cluster) checker.observe(call)
      else if (!isRead(call)) checker.observe(callFromOutside(call))
    }
  }

  #reply(reply: ReplyRecord): void {
    const call = this.#open.take(reply.id)?.call
    if (call === undefined) {
      this.#unknownCalls++
      return
    }
    const cluster = clusterOf(call.node)
    const writer = clusterOf(reply.servedBy ?? call.node)
    for (const [name, checker] of this.#checkers) {
      if (name === cluster) checker.observe(writer === name ? reply : withoutPrimary(reply), writer === name)
      else if (name === writer) checker.observe(replyToOutside(reply))
      else checker.facts.calls.close(reply.id)
    }
  }

  /** Returns the number of replies that no invariant has seen, because their call is unknown. */
  unknownCalls(): number {
    return [...this.#checkers.values()].reduce((sum, checker) => sum + checker.unknownCalls(), this.#unknownCalls)
  }

  outcomes(): OutcomeCounts {
    const counts = { ok: 0, failed: 0, unknown: 0, committed: 0 }
    for (const checker of this.#checkers.values()) {
      const { ok, failed, unknown, committed } = checker.outcomes()
      counts.ok += ok
      counts.failed += failed
      counts.unknown += unknown
      counts.committed += committed
    }
    return counts
  }
}
