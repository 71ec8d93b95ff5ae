/** What the active nodes of replicating clusters know of each other. It is lost in a failover. */

import { micros, NO_INDEX, type Micros, type NodeId, type StoredValue, type WalIndex } from '@fourtwelve/protocol'
import type { ReplicatedEntry } from '../messages/peer-message.ts'
import type { PrimaryPosition } from '../records/replication-role.ts'

/** What a secondary knows about its primary, and the entries that it has yet to copy. See `follow-primary.ts`. */
export interface PrimaryFeed {
  /** When the secondary next polls the primary, in monotonic time. */
  askAt: Micros
  /** The active node of the primary; null if none answers. */
  active: NodeId | null
  /** When the primary last answered, in running time. */
  heardAt: Micros
  /** The position of the last entry that has arrived. If it is null, the stored position applies. */
  received: PrimaryPosition | null
  /** The lag has passed for everything up to here. */
  released: WalIndex
  waiting: readonly Received[]
}

export type Received =
  | ({ readonly kind: 'entry' } & ReplicatedEntry)
  | { readonly kind: 'snapshot'; readonly index: WalIndex; readonly at: Micros; readonly values: Values }
export type Values = readonly (readonly [string, StoredValue])[]

export const createPrimaryFeed = (): PrimaryFeed => ({
  askAt: micros(0),
  active: null,
  heardAt: micros(0),
  received: null,
  released: NO_INDEX,
  waiting: [],
})

/** What a primary knows about the node that copies its log, at most one for each other cluster. See `ship-log.ts`. */
export interface Secondary {
  readonly log: string
  /** The last index that the secondary had received when it last polled. */
  readonly receivedIndex: WalIndex
  sentIndex: WalIndex
  /** The last index that the secondary has room for. */
  readonly limit: WalIndex
  /** When the secondary last polled, in running time. */
  readonly askedAt: Micros
}
