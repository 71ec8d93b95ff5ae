/**
 * A disk that records its writes, to simulate a crash between any two of them: `crashed` repeats the first ones on a
 * real LMDB database.
 */

import type { WalIndex } from '@fourtwelve/protocol'
import { openLmdbStorage } from '../dist/storage/lmdb-storage.js'
import type { CheckpointWriter, LoadedState, NodeStorage } from '../dist/storage/node-storage.js'

type Write =
  | { readonly kind: 'append'; readonly last: WalIndex; readonly to: (disk: Disk) => unknown }
  | { readonly kind: 'truncate'; readonly after: WalIndex; readonly to: (disk: Disk) => unknown }
  | { readonly kind: 'install'; readonly index: WalIndex; readonly to: (disk: Disk) => unknown }
  | { readonly kind: 'committed'; readonly index: WalIndex; readonly to: (disk: Disk) => unknown }
  | { readonly kind: 'hard-state' | 'other'; readonly to: (disk: Disk) => unknown }

interface Disk {
  readonly storage: NodeStorage
  readonly writers: Map<number, CheckpointWriter>
}

export interface JournaledDisk {
  readonly storage: NodeStorage
  /** The number of writes. A checkpoint takes one for its start, for each slice, and for its end. */
  writes(): number
  /** Finished checkpoints. */
  checkpoints(): number
  /**
   * Returns what a node loads after a crash that follows the first `writes` writes. With `isOvertaken`, the later hard
   * states are on the disk too, because they do not wait for queued writes.
   */
  crashed(folder: string, writes: number, isOvertaken: boolean): Promise<LoadedState | null>
  /** The last index of the log and the saved commit index after these writes. */
  after(writes: number): { readonly head: number; readonly committed: number }
}

export function createJournaledDisk(): JournaledDisk {
  const journal: Write[] = []
  let begun = 0
  let finished = 0
  const storage: NodeStorage = {
    lastCheckpoint: () => null,
    load: () => null,
    append: (row) => void journal.push({ kind: 'append', last: row.last, to: (disk) => disk.storage.append(row) }),
    truncate: (after, last) =>
      void journal.push({ kind: 'truncate', after, to: (disk) => disk.storage.truncate(after, last) }),
    saveHardState: (hardState) =>
      void journal.push({ kind: 'hard-state', to: (disk) => disk.storage.saveHardState(hardState) }),
    saveCommitIndex: (index) =>
      void journal.push({ kind: 'committed', index, to: (disk) => disk.storage.saveCommitIndex(index) }),
    beginCheckpoint(at) {
      const number = ++begun
      journal.push({
        kind: 'other',
        to: (disk) => disk.writers.set(number, disk.storage.beginCheckpoint(at)),
      })
      return {
        slice(pairs) {
          const copy = [...pairs]
          journal.push({ kind: 'other', to: (disk) => disk.writers.get(number)?.slice(copy) })
        },
        finish() {
          finished += 1
          journal.push({ kind: 'other', to: (disk) => disk.writers.get(number)?.finish() })
          return soon()
        },
      }
    },
    install(at, pairs) {
      const copy = [...pairs]
      journal.push({ kind: 'install', index: at.index, to: (disk) => disk.storage.install(at, copy) })
      return soon()
    },
    clear: () => Promise.reject(new Error('a node never clears its own disk while a plan is played')),
    close: () => Promise.resolve(),
  }
  return {
    storage,
    writes: () => journal.length,
    checkpoints: () => finished,
    async crashed(folder, writes, isOvertaken) {
      const disk: Disk = { storage: openLmdbStorage(folder, 'nosync', () => undefined), writers: new Map() }
      for (const write of journal.filter(({ kind }, at) => at < writes || (isOvertaken && kind === 'hard-state'))) {
        const done = write.to(disk)
        // A snapshot is waited for, as the first disk of a node is; a checkpoint is not.
        if (write.kind === 'install') await done
      }
      await disk.storage.close()
      const again = openLmdbStorage(folder, 'nosync', () => undefined)
      const loaded = again.load()
      const held = loaded === null ? null : { ...loaded, pairs: [...loaded.pairs], entries: [...loaded.entries] }
      await again.close()
      return held
    },
    after(writes) {
      let head = 0
      let committed = 0
      for (const write of journal.slice(0, writes)) {
        if (write.kind === 'append') head = write.last
        else if (write.kind === 'truncate') head = Math.min(head, write.after)
        else if (write.kind === 'install') head = write.index
        else if (write.kind === 'committed') committed = write.index
      }
      return { head, committed }
    },
  }
}

/** A disk never finishes in the same turn. */
const soon = (): Promise<void> => new Promise((done) => setImmediate(done))
