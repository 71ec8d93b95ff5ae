/**
 * Overwrites and deletes the user's files. All restoring goes through this class, so replaced content has a copy.
 */

import { getOrCreate } from '@fourtwelve/protocol'
import { UserError } from '@fourtwelve/text'
import { isSame, readEntry, restoreEntry, type FileSnapshot, type SavedEntry } from './file-snapshot.ts'
import { describeError } from './messages.ts'
import { DISCARDED, type SavedCopies } from './saved-copies.ts'
import { isLocked, waitForLocks } from './state-locks.ts'
import { isOutside, readState } from './state-resources.ts'
import { setEntry } from './tracked-files.ts'

export class Replacer {
  /** The files that have been overwritten, created again or deleted. */
  readonly replaced: Set<string> = new Set()
  /** The first resource outside Vault that a copied state contains. */
  outsideResource: string | undefined
  /** Maps each copied file to the folders that have a version of it. */
  readonly versions: Map<string, string[]> = new Map()
  readonly #current: Map<string, SavedEntry>
  readonly #copies: SavedCopies
  /** The content that each file had when it was last copied. */
  readonly #copied = new Map<string, SavedEntry>()
  #folders = 0

  /** `current` has the content that the files are known to have, and is updated when a file is replaced. */
  constructor(current: Map<string, SavedEntry>, copies: SavedCopies) {
    this.#current = current
    this.#copies = copies
  }

  /** Copies the files into a new folder of discarded files, except those that are unchanged since their last copy. */
  copy(paths: readonly string[]): void {
    if (paths.length > 0) this.#folders += 1
    for (const path of paths) this.#copyFile(path)
  }

  /**
   * Replaces each path with its content in `target`, after making a copy unless the path is in `worthless`. Returns the
   * reason for each path that could not be replaced.
   */
  replace(
    paths: readonly string[],
    target: FileSnapshot,
    worthless: readonly string[] = [],
  ): ReadonlyMap<string, string> {
    const failures = new Map<string, string>()
    if (paths.length > 0) this.#folders += 1
    waitForLocks(paths)
    for (const path of paths) {
      try {
        if (!worthless.includes(path)) this.#copyFile(path)
        this.#replaceFile(path, target.get(path))
      } catch (error) {
        failures.set(path, describeError(error))
      }
    }
    return failures
  }

  #replaceFile(path: string, target: SavedEntry | undefined): void {
    if (isLocked(path)) throw new UserError('another process has locked it')
    const found = readEntry(path)
    // A file already has its target content if it was restored through a symbolic link.
    const isKnown = isSame(found, this.#current.get(path)) || isSame(found, target)
    if (typeof found === 'object' && !isKnown) throw new UserError('another process has just changed it')
    restoreEntry(path, target)
    if (typeof found === 'object' || typeof target === 'object') this.replaced.add(path)
    setEntry(this.#current, path, readEntry(path))
  }

  #copyFile(path: string): void {
    const entry = this.#current.get(path)
    if (typeof entry !== 'object' || isSame(entry, this.#copied.get(path))) return
    const folder = `${DISCARDED}${this.#folders}`
    this.#copies.write(folder, this.#current, [path])
    getOrCreate(this.versions, path, () => []).push(folder)
    this.#copied.set(path, entry)
    this.outsideResource ??= readState(entry)
      .resources?.map(({ address }) => address)
      .find(isOutside)
  }
}
