/**
 * Writes the disks of nodes that do not run. A thread does that, because LMDB waits for timers, which a test may have
 * faked in its own thread.
 */

import type { NodeSetup } from '../setup/node-setup.ts'
import { borrowThread } from './borrowed-thread.ts'

/** A `DiskOrder` makes a thread initialize disks instead of starting a node. */
export interface DiskOrder {
  readonly disks: readonly NodeSetup[]
}

/** `entry` is the entry point of the nodes' threads. The directory of each node must be empty. */
export async function writeDisks(entry: URL, disks: readonly NodeSetup[]): Promise<void> {
  if (disks.length === 0) return
  const thread = borrowThread<DiskOrder>(entry, () => undefined)
  await thread.ask({ disks }).finally(() => thread.giveBack())
}
