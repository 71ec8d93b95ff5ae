/**
 * The state of one Raft node, and what it knows of its peers.
 *
 * Invariant: all times are monotonic, so setting a node's clock shifts no timeout and no lease.
 */

import { micros, NO_INDEX, type Micros, type NodeId, type Term, type WalIndex } from '@fourtwelve/protocol'
import { createLog, type Log, type Snapshot } from './log.ts'

export interface RaftConfig {
  /**
   * A follower campaigns after one to three of these timeouts without a leader. A leader's lease lasts half a timeout.
   */
  readonly electionTimeout: Micros
  /** Elections take only as long as safety requires. Otherwise they have the timers of hashicorp/raft. */
  readonly electsQuickly: boolean
  /** Applies entries when they are committed, and does not wait for `release`. */
  readonly appliesOnCommit: boolean
}

/** The state that must survive a crash, because a node could otherwise vote twice in a term. */
export interface HardState {
  readonly term: Term
  readonly votedFor: NodeId | null
}

export interface RaftState {
  readonly id: NodeId
  /** All nodes of the cluster, this one included. */
  readonly voters: readonly NodeId[]
  readonly config: RaftConfig
  role: 'follower' | 'pre-candidate' | 'candidate' | 'leader'
  /** The leader that this node follows, or itself; null while it knows of none. */
  leader: NodeId | null
  term: Term
  votedFor: NodeId | null
  /** Who has granted this candidate its vote or pre-vote. */
  readonly votes: Set<NodeId>
  readonly log: Log
  readonly peers: ReadonlyMap<NodeId, Progress>
  /**
   * The limit on committed entries that are kept for followers that lag. A follower that lacks older ones gets a
   * snapshot.
   */
  trailingLogs: number
  /**
   * If other clusters copy the log, the leader keeps all `trailingLogs`. After its own failover, such a cluster asks
   * again for entries that it has already received.
   */
  isLogCopied: boolean

  /** When this node last heard from the leader, or reset its election timer. */
  lastContactAt: Micros
  /** This node's random timeout, which is drawn again for each new leader and each vote. */
  electionTimeout: Micros
  /** When the election timer fires next. The node then campaigns, unless it has recently heard from a leader. */
  electionDeadline: Micros
  /** All nodes have started together, and this one has not seen a leader yet. */
  isClusterStart: boolean
  /**
   * The election timer is not set to fire before this time, because the node has handed over its leadership or has
   * restarted.
   */
  noCampaignUntil: Micros
  /**
   * Except in a leadership transfer, the node votes in no newer term until this time, because a leader's lease may rely
   * on its last heartbeat response or vote.
   */
  noVoteUntil: Micros
  campaignStartedAt: Micros
  /** The sum of all postponements. Heartbeats carry their time without it, so those in flight are postponed, too. */
  postponedBy: Micros
  /** The state of the random generator for timeouts. Never 0. */
  random: number

  /** The end of the leader's lease. No other node can be elected before this time, except in a leadership transfer. */
  leaseEnd: Micros
  /** When the leader sends its next heartbeats. */
  nextHeartbeatAt: Micros
  /** The leader's first entry in its term. Earlier entries are committed only together with it (thesis, 3.6.2). */
  firstIndexOfTerm: WalIndex

  /** The node has restarted or lost its leadership, and must not serve reads yet. See `catchUp`. */
  isCatchingUp: boolean
  /**
   * The index at which catching up ends. It is null until the leader is known to have committed an entry of its own
   * term.
   */
  catchUpIndex: WalIndex | null
  /** The last term in which a leader has confirmed where this node's log matches its own. */
  matchedInTerm: Term | null
}

/** What a node knows about a peer. Followers use only the fields about the connection. */
export interface Progress {
  readonly id: NodeId
  isConnected: boolean
  /** When the connection was last made or lost; null when neither has happened. */
  connectionChangedAt: Micros | null
  /** The peer has answered the probe, so the leader knows where to continue. */
  isProbed: boolean
  /** A snapshot that the leader sends before any further entries, once it has persisted the snapshot's index. */
  pendingSnapshot: Snapshot | null
  sentIndex: WalIndex
  /** The last entry that the peer is known to have persisted. */
  matchIndex: WalIndex
  /**
   * When the leader sent the last heartbeat that the peer has answered. Before the first answer, it is the start of the
   * lease.
   */
  lastContactAt: Micros
}

interface RaftOptions {
  readonly id: NodeId
  readonly voters: readonly NodeId[]
  readonly leader: NodeId | null
  readonly term: Term
  readonly config: RaftConfig
  readonly trailingLogs: number
  /** Seeds the random election timeouts. */
  readonly seed: number
}

export function createRaft({ id, voters, leader, term, config, trailingLogs, seed }: RaftOptions): RaftState {
  const never = micros(0)
  return {
    id,
    voters,
    config,
    role: id === leader ? 'leader' : 'follower',
    leader,
    term,
    votedFor: null,
    votes: new Set(),
    log: createLog(),
    peers: new Map(voters.filter((voter) => voter !== id).map((peer) => [peer, createProgress(peer)])),
    trailingLogs,
    isLogCopied: false,
    lastContactAt: never,
    electionTimeout: never,
    electionDeadline: never,
    isClusterStart: false,
    noCampaignUntil: never,
    noVoteUntil: never,
    campaignStartedAt: never,
    postponedBy: micros(0),
    // A xorshift generator that starts at 0 stays there.
    random: seed >>> 0 || 1,
    leaseEnd: never,
    nextHeartbeatAt: never,
    firstIndexOfTerm: NO_INDEX,
    isCatchingUp: false,
    catchUpIndex: null,
    matchedInTerm: null,
  }
}

const createProgress = (id: NodeId): Progress => ({
  id,
  isConnected: true,
  connectionChangedAt: null,
  isProbed: true,
  pendingSnapshot: null,
  sentIndex: NO_INDEX,
  matchIndex: NO_INDEX,
  lastContactAt: micros(0),
})

/** The election that starts a cluster is always quick, because it is no failover. */
export const electsQuickly = ({ config, isClusterStart }: RaftState): boolean => config.electsQuickly || isClusterStart

export const quorum = ({ voters }: RaftState): number => Math.floor(voters.length / 2) + 1

/**
 * Returns the nth highest value, counting from 1, or undefined if there are too few. Sorting would cost more than all
 * the rest of handling an event.
 */
export function nthHighest<T extends number>(nth: number, values: readonly T[]): T | undefined {
  return values.find((value) => {
    let higher = 0
    let equal = 0
    for (const other of values) {
      if (other > value) higher += 1
      else if (other === value) equal += 1
    }
    return higher < nth && nth <= higher + equal
  })
}
