/** Loads the state of a node from its disk, or initializes both. */

import { sumBy, type CryptoPort } from '@fourtwelve/protocol'
import {
  appliedPosition,
  bootstrapNode,
  recoverNode,
  startSealed,
  type NodeOptions,
  type NodeState,
} from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { randomBytes } from 'node:crypto'
import { describeMissingRestoreRoom } from '../storage/disk-room.ts'
import { openLmdbStorage } from '../storage/lmdb-storage.ts'
import type { NodeSetup } from './node-setup.ts'
import type { NodeStorage } from '../storage/node-storage.ts'
import { createRealCrypto, encodeKeys } from '../machine/real-crypto.ts'
import { unpackRow } from '../storage/rows.ts'
import type { Clock } from '../machine/wall-clock.ts'

export interface LoadedNode {
  readonly state: NodeState
  /** Whether the state was loaded from the disk, instead of being newly created. */
  readonly isRecovered: boolean
}

/**
 * Loads the node from its disk. If the disk is empty, this creates the node from `bootstrapRow` and waits until its
 * state is written, or throws if there is no such row.
 */
export async function loadNode(
  storage: NodeStorage,
  { id, nodes, others, active, term, config, addresses, identity, bootstrapRow, isClusterStart }: NodeSetup,
  clock: Clock,
  crypto: CryptoPort,
): Promise<LoadedNode> {
  const options: NodeOptions = {
    id,
    nodes,
    others,
    active,
    term,
    config,
    addresses,
    compactsTokens: true,
    electionSeed: randomBytes(4).readUInt32BE(),
    cluster: identity.cluster,
    clusterName: identity.clusterName,
    keys: encodeKeys(identity.keys),
    catalog: CATALOG,
  }
  const loaded = storage.load()
  if (loaded !== null) {
    // Leave the newest entries in the in-memory log, because followers and other clusters may still need them.
    const isAlone = nodes.length === 1 && others.length === 0
    const through = loaded.committed - (isAlone ? 0 : config.replication.logshipper_buffer_length)
    const state = recoverNode(
      { ...options, isClusterStart },
      (loader) => loaded.loadInto(loader, through),
      clock(),
      crypto,
    )
    return { state, isRecovered: true }
  }
  if (bootstrapRow === null) throw new Error(`${id} has an empty disk: start it with a bootstrap row`)
  const state = bootstrapNode(options, unpackRow(bootstrapRow), clock(), crypto)
  if (active === null) startSealed(state)
  await storage.install(appliedPosition(state.raft.log), state.store.entries())
  return { state, isRecovered: false }
}

/**
 * Returns a function that checks whether the disk has room for a restore that is written as one log entry. Every node
 * of every cluster stores a copy of that entry on the same disk.
 */
export const createRoomCheck =
  ({ folder, nodes, others }: NodeSetup) =>
  (changes: readonly object[]): string | null => {
    if (folder === null) return null
    const copies = nodes.length + sumBy(others, (other) => other.nodes.length)
    const bytes = sumBy(changes, (change) => Buffer.byteLength(JSON.stringify(change)))
    return describeMissingRestoreRoom(folder, copies, bytes)
  }

/** Initializes the disk of a node that does not run. Its directory must be empty. */
export async function initDisk(setup: NodeSetup, clock: Clock): Promise<void> {
  const { folder, storage: mode, identity } = setup
  if (folder === null || mode === 'memory') return
  const storage = openLmdbStorage(folder, mode, () => undefined)
  try {
    await loadNode(storage, setup, clock, createRealCrypto(identity.keys))
  } finally {
    await storage.close()
  }
}
