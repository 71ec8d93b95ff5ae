/** Prepares a data directory for its nodes: finishes what a crash has interrupted, checks it, and migrates it. */

import { dialectOf, DIALECTS, type Dialect, type Micros, type NodeId } from '@fourtwelve/protocol'
import {
  databaseFile,
  DataDirError,
  FORMAT,
  markFinished,
  readClusterDir,
  requireNoData,
  type StoredClusters,
} from './cluster-dir.ts'
import type { ClusterIdentity } from './node-setup.ts'
import { adoptStagedDisks, stageDisks } from './staged-disks.ts'
import { describeMissingRoom } from '../storage/disk-room.ts'
import { checkDisks } from './disk-check.ts'

/**
 * Returns the directory's clusters, or null if new clusters may be created in it. Throws DataDirError if it is
 * unusable.
 */
export async function openClusterDir(
  folder: string,
  nodes: readonly NodeId[],
  now: Micros,
  onNotice?: (notice: string) => void,
  dialect: Dialect = DIALECTS.vault,
): Promise<readonly ClusterIdentity[] | null> {
  // Ignore staged disks while the directory has an older format, because an older release may have written to it since
  // they were staged.
  if ((readClusterDir(folder, nodes)?.format ?? FORMAT) === FORMAT) adoptStagedDisks(folder, nodes)
  const stored = readClusterDir(folder, nodes)
  if (stored === null) {
    requireNoData(folder)
    return null
  }
  const { name, product } = dialectOf(stored.identities[0] ?? {})
  if (name !== dialect.name)
    throw new DataDirError(
      `${folder} has a cluster of ${product}: start it with --dialect ${name}, or use another data directory`,
    )
  requireRoom(folder, nodes.length)
  await checkDisks(listDisks(folder, nodes), stored.format)
  if (stored.format !== FORMAT) {
    onNotice?.(`migrating ${folder} from format ${stored.format} to ${FORMAT}, which earlier releases cannot open`)
    await migrate(folder, nodes, stored, now)
  }
  markFinished(folder)
  return stored.identities
}

/** Throws DataDirError unless the directory has room for `disks` nodes, each with an initial state of `stateBytes`. */
export function requireRoom(folder: string, disks: number, stateBytes?: number): void {
  const missing = describeMissingRoom(folder, disks, stateBytes)
  if (missing !== null) throw new DataDirError(missing)
}

const listDisks = (folder: string, nodes: readonly NodeId[]): readonly string[] =>
  nodes.map((node) => databaseFile(folder, node))

async function migrate(folder: string, nodes: readonly NodeId[], stored: StoredClusters, now: Micros): Promise<void> {
  const { migrateDisks } = await import('./migrate-disks.ts')
  try {
    await stageDisks(folder, nodes, stored.identities, async (staging) => {
      await migrateDisks({ format: stored.format, from: folder, to: staging, nodes, now })
      await checkDisks(listDisks(staging, nodes), FORMAT)
    })
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new DataDirError(
      `${folder} cannot be migrated (${reason}), and is unchanged: check that its disk has room for a copy of it`,
    )
  }
  adoptStagedDisks(folder, nodes)
}
