/**
 * Replaces the disks of several nodes atomically, so that a crash leaves either all old disks or all new ones. The new
 * disks are written to a staging directory, and become valid when that directory has a `cluster.json`.
 */

import { existsSync, mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { NodeId } from '@fourtwelve/protocol'
import { databaseFile, nodeDir, readClusterDir, removeClusterFile, writeClusterDir } from './cluster-dir.ts'
import { flushDirectory, removeClosed, renameClosed } from '../storage/file-system.ts'
import type { ClusterIdentity } from './node-setup.ts'

const stagingDir = (folder: string): string => join(folder, 'fourtwelve-staged')

/** `write` creates the disks of some or all nodes in the data directory that it is given, and closes them. */
export async function stageDisks(
  folder: string,
  nodes: readonly NodeId[],
  identities: readonly ClusterIdentity[],
  write: (staging: string) => Promise<void>,
): Promise<void> {
  const staging = stagingDir(folder)
  discardStagedDisks(folder)
  try {
    await write(staging)
    for (const node of listStaged(staging, nodes)) {
      flushDirectory(nodeDir(staging, node))
      flushDirectory(dirname(nodeDir(staging, node)))
    }
    writeClusterDir(staging, nodes, identities)
    flushDirectory(folder)
  } catch (error) {
    discardStagedDisks(folder)
    throw error
  }
}

const listStaged = (staging: string, nodes: readonly NodeId[]): readonly NodeId[] =>
  nodes.filter((node) => existsSync(databaseFile(staging, node)))

/** Moves complete disks into place, and discards incomplete ones. After a crash, another call continues. */
export function adoptStagedDisks(folder: string, nodes: readonly NodeId[]): void {
  const staging = stagingDir(folder)
  const staged = readClusterDir(staging, nodes)
  if (staged !== null) {
    // Write `cluster.json` first, so that an older release refuses the directory before any disk in it has a newer
    // format.
    writeClusterDir(folder, nodes, staged.identities)
    for (const node of listStaged(staging, nodes)) {
      mkdirSync(nodeDir(folder, node), { recursive: true, mode: 0o700 })
      renameClosed(databaseFile(staging, node), databaseFile(folder, node))
      flushDirectory(nodeDir(folder, node))
    }
  }
  discardStagedDisks(folder)
}

export function discardStagedDisks(folder: string): void {
  const staging = stagingDir(folder)
  if (!existsSync(staging)) return
  // Remove `cluster.json` first. Otherwise, a crash could leave only some of the disks, which would count as a complete
  // set.
  removeClusterFile(staging)
  removeClosed(staging, { recursive: true })
}
