/** Copies the files that a call of Terraform can write, while the call waits in its wrapper. */

import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { resolveLinks, takeSnapshot, type FileSnapshot } from './file-snapshot.ts'
import type { SavedCopies } from './saved-copies.ts'
import { listWithBackups, type StateSearch } from './state-files.ts'
import type { TrackedFiles } from './tracked-files.ts'

export class CallCopier {
  readonly #search: StateSearch
  readonly #copies: SavedCopies
  /** The paths that calls could write. Their backups are protected too. */
  readonly #reached = new Set<string>()
  /** The paths that are protected under another name, to which a symbolic link leads. */
  readonly #aliases = new Set<string>()
  /** The added files in directories that are newer than this run, such as a test's copy of a configuration. */
  readonly #temporary = new Set<string>()
  /** The number of `before-call` folders. */
  #folders = 0

  constructor(search: StateSearch, copies: SavedCopies) {
    this.#search = search
    this.#copies = copies
  }

  /** Lists all protected paths of Terraform: those that the search finds, and those that calls have added. */
  listPaths(): readonly string[] {
    const added = [...this.#reached].flatMap(listWithBackups).filter((path) => !this.#aliases.has(path))
    return [...new Set([...this.#search.listPaths(), ...added])]
  }

  hasIntermediateCopies(): boolean {
    return this.#folders > 0
  }

  /**
   * Makes the first copy of each path that is not protected yet, and returns those paths. If copying fails, this method
   * throws UserError and adds no path, so that the next call tries again.
   */
  addPaths(paths: readonly string[], files: TrackedFiles): readonly string[] {
    const unreached = paths.filter((path) => !this.#reached.has(path))
    if (unreached.length === 0) return []
    const known = new Set([...this.listPaths(), ...files.original.keys(), ...files.current.keys()])
    const targets = new Set([...known].map(resolveLinks))
    const unknown = [...new Set(unreached.flatMap(listWithBackups))].filter((path) => !known.has(path))
    const added = unknown.filter((path) => !targets.has(resolveLinks(path)))
    files.track(added)
    for (const path of unreached) this.#reached.add(path)
    for (const path of unknown) if (!added.includes(path)) this.#aliases.add(path)
    for (const path of added) if (files.original.has(path) && this.isNew(dirname(path))) this.#temporary.add(path)
    return added
  }

  /**
   * Copies the files whose present content has no copy. Such content usually comes from an earlier call of ours, but it
   * can also be the only record of the user's real apply.
   */
  copyChanges(paths: readonly string[]): void {
    const now = takeSnapshot(paths.flatMap(listWithBackups))
    const changed = [...now].flatMap(([path, entry]) =>
      typeof entry === 'object' && entry.bytes.length > 0 && !this.#copies.hasCopyOf(entry.bytes) ? [path] : [],
    )
    this.#copyIntermediate(now, changed)
  }

  /**
   * Stops restoring the files whose directory was both created and removed during the run, and returns their paths.
   * Their content is kept.
   */
  releaseTemporary(files: TrackedFiles): readonly string[] {
    const removed = [...this.#temporary].filter((path) => !existsSync(dirname(path)))
    this.#copyIntermediate(files.original, removed)
    for (const path of removed) {
      this.#temporary.delete(path)
      files.forget(path)
    }
    return removed
  }

  #copyIntermediate(snapshot: FileSnapshot, paths: readonly string[]): void {
    if (paths.length === 0) return
    this.#copies.write(`before-call-${this.#folders + 1}`, snapshot, paths)
    this.#folders += 1
  }

  /**
   * Returns whether a file or directory was created during this run. It is false if the file system records no such
   * times.
   */
  isNew(entry: string): boolean {
    const [created = 0, started = 0] = [entry, this.#copies.directory].map(
      (path) => statSync(path, { throwIfNoEntry: false })?.birthtimeMs,
    )
    return started > 0 && created > started
  }
}
