/**
 * The write-ahead log, and the names of the nodes that replicate it.
 *
 * Invariant: indexes start at 1 and have no gaps. One request can write several entries, so a standby can have a token
 * without its lease. Values are absolute, so a checkpoint can be written in parts.
 */

import type { Micros } from './micros.ts'

export type ClusterId = string & { readonly ClusterId: unique symbol }

/** A name such as `east`. If there is only one cluster, its name is empty. */
export type ClusterName = string & { readonly ClusterName: unique symbol }
export const clusterName = (name: string): ClusterName => name as ClusterName
export const ONLY_CLUSTER: ClusterName = clusterName('')

/** `n0`, `n1`, ... or, where there are several clusters, `east/n0`. The name does not depend on the role. */
export type NodeId = string & { readonly NodeId: unique symbol }
export const nodeId = (ordinal: number, cluster: ClusterName = ONLY_CLUSTER): NodeId =>
  (cluster === ONLY_CLUSTER ? `n${ordinal}` : `${cluster}/n${ordinal}`) as NodeId
export const clusterOf = (node: NodeId): ClusterName => clusterName(node.slice(0, Math.max(0, node.indexOf('/'))))

/**
 * The link that replicates the log from one node to another, `n0->n1`, or from a primary cluster to a secondary one,
 * `east->west`.
 */
export type LinkId = `${string}->${string}`
export const linkId = (from: NodeId, to: NodeId): LinkId => `${from}->${to}`
export const clusterLink = (primary: ClusterName, secondary: ClusterName): LinkId => `${primary}->${secondary}`
type LinkEnd = NodeId | ClusterName
export const linkEnds = (link: LinkId): readonly [from: LinkEnd, to: LinkEnd] => link.split('->') as [LinkEnd, LinkEnd]
/** Returns the ends of a link that the caller knows to connect two nodes, and not two clusters. */
export const nodeLinkEnds = (link: LinkId): readonly [from: NodeId, to: NodeId] => link.split('->') as [NodeId, NodeId]

/** A position in the log. 0 is before the first entry. */
export type WalIndex = number & { readonly WalIndex: unique symbol }
export const walIndex = (value: number): WalIndex => value as WalIndex
export const NO_INDEX: WalIndex = walIndex(0)

/** The Raft term: increases with every election. */
export type Term = number & { readonly Term: unique symbol }
export const term = (value: number): Term => value as Term

/**
 * The index epoch of consistent tokens. It increases when a DR secondary is promoted
 * (docs/vault/replication.md#dr-promotion), and by default when a backup is restored.
 */
export type Epoch = number & { readonly Epoch: unique symbol }
export const epoch = (value: number): Epoch => value as Epoch

/** Performance replication between clusters copies what is `replicated`. Tokens and leases are `local`. */
export type StorageScope = 'local' | 'replicated'

/** A stored value is plain data. It is never modified, because all nodes of a simulation share it. */
export type StoredValue = object

export interface Change {
  readonly scope: StorageScope
  readonly namespace: string
  readonly key: string
  /** Null deletes the key. */
  readonly value: StoredValue | null
}

export const WAL_FORMAT = 1

export interface WalEntry {
  readonly format: typeof WAL_FORMAT
  readonly cluster: ClusterId
  readonly term: Term
  readonly index: WalIndex
  /** When the entry was written, by the clock of the active node. */
  readonly time: Micros
  readonly request: string
  readonly changes: readonly Change[]
  /**
   * A 32-bit digest of the index, term, time, keys and values. Nodes chain the digests to compare their logs by one
   * number.
   */
  readonly digest: number
}
