/**
 * Measures the replication lag of each node: the time from a commit to its apply. Between clusters, it is the time from
 * a commit in the primary to its copy. At most one commit is kept for each interval of SAMPLED_EVERY, so that a burst
 * of writes does not dominate the samples.
 */

import {
  clusterLink,
  clusterOf,
  countLeading,
  getOrCreate,
  micros,
  milliseconds,
  NO_INDEX,
  type ClusterName,
  type HistoryRecord,
  type LinkId,
  type Micros,
  type NodeId,
  type WalIndex,
} from '@fourtwelve/protocol'
import { Latencies } from './latencies.ts'

export interface MeasuredLag {
  readonly lags: Latencies
  /**
   * How often the lag dropped by at least FALL_REPORTED_FROM, because the node applied a backlog of commits at once.
   */
  readonly falls: number
  /** The largest of the drops that `falls` counts, and when it ended. It is null if `falls` is 0. */
  readonly longestFall: { readonly by: Micros; readonly at: Micros } | null
}

/**
 * Only the last commit in each interval of this length is kept for sampling. With the lag `raft`, the other commits are
 * applied early, when the next entry arrives.
 */
const SAMPLED_EVERY = milliseconds(10)
/**
 * A smaller drop of the lag is not counted, because with the lag `raft`, a standby normally applies up to 100 ms of
 * writes together.
 */
const FALL_REPORTED_FROM = milliseconds(101)
/** The maximum number of sampled commits for each cluster. Beyond that, the older half is dropped. */
const SAMPLES_MAX = 200_000

interface Commit {
  readonly index: WalIndex
  readonly t: Micros
}

interface Measuring {
  readonly lags: Latencies
  falls: number
  longestFall: MeasuredLag['longestFall']
}

export class ReplicationLag {
  /** The sampled commits of each cluster, in log order. The first cluster to commit is the primary. */
  readonly #commits = new Map<ClusterName, Commit[]>()
  readonly #measured = new Map<NodeId | LinkId, Measuring>()
  /** How far each secondary has copied the log of its primary. */
  readonly #copied = new Map<ClusterName, WalIndex>()

  observe(record: HistoryRecord): void {
    if (record.kind === 'commit') this.#commit(clusterOf(record.node), record)
    // An active node applies before the commit, and so has no lag.
    else if (record.kind === 'apply') this.#measure(record.node, clusterOf(record.node), record)
    else if (record.kind === 'entry' && record.primaryIndex !== undefined)
      this.#copy(clusterOf(record.node), { index: record.primaryIndex, t: record.t })
    else if (record.kind === 'renumber') for (const name of this.#commits.keys()) this.#commits.set(name, [])
  }

  /**
   * Returns the measured lag of a node or of a link between clusters. Returns null if there is no sample, as for a node
   * that was always active.
   */
  of(target: NodeId | LinkId): MeasuredLag | null {
    return this.#measured.get(target) ?? null
  }

  #commit(cluster: ClusterName, { index, t }: Commit): void {
    const commits = this.#commits.get(cluster) ?? []
    const last = commits.at(-1)
    if (last !== undefined && index <= last.index) return
    if (last !== undefined && slotOf(t) === slotOf(last.t)) commits.pop()
    commits.push({ index, t })
    this.#commits.set(cluster, commits.length > SAMPLES_MAX ? commits.slice(SAMPLES_MAX / 2) : commits)
  }

  /**
   * Measures the lag between clusters. This stops once the primary changes, because a history does not say which
   * cluster a copy came from.
   */
  #copy(secondary: ClusterName, { index, t }: Commit): void {
    const from = this.#copied.get(secondary) ?? NO_INDEX
    this.#copied.set(secondary, index)
    const [primary] = this.#commits.keys()
    if (primary !== undefined && !this.#copied.has(primary))
      this.#measure(clusterLink(primary, secondary), primary, { from, index, t })
  }

  /**
   * Samples the lag of the entries after `from` and up to `index`, which `cluster` committed and which reached `target`
   * at `t`.
   */
  #measure(
    target: NodeId | LinkId,
    cluster: ClusterName,
    { from, index, t }: Commit & { readonly from: WalIndex },
  ): void {
    const commits = this.#commits.get(cluster) ?? []
    const first = firstAfter(commits, from)
    let last = first
    for (let commit = commits[last]; commit !== undefined && commit.index <= index; commit = commits[last]) {
      this.#measuring(target).lags.add(micros(t - commit.t))
      last += 1
    }
    const by = micros((commits[last - 1]?.t ?? 0) - (commits[first]?.t ?? 0))
    if (last === first || by < FALL_REPORTED_FROM) return
    const measuring = this.#measuring(target)
    measuring.falls += 1
    if (by > (measuring.longestFall?.by ?? 0)) measuring.longestFall = { by, at: t }
  }

  #measuring(target: NodeId | LinkId): Measuring {
    return getOrCreate(this.#measured, target, () => ({ lags: new Latencies(), falls: 0, longestFall: null }))
  }
}

/** The position of the first commit with a higher index. */
function firstAfter(commits: readonly Commit[], index: WalIndex): number {
  return countLeading(commits, (commit) => commit.index <= index)
}

const slotOf = (t: Micros): number => Math.floor(t / SAMPLED_EVERY)
