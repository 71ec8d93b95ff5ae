/**
 * Remembers what wrapped calls of Terraform have left in the files that were first copied at a call. A test may have
 * moved the user's state aside by then, and the state that it puts back afterwards must not be taken for Terraform's.
 */

import { statSync } from 'node:fs'
import { listChanges, resolveLinks, takeSnapshot, type FileSnapshot, type SavedEntry } from './file-snapshot.ts'
import { computeDigest } from './saved-copies.ts'
import { listWithBackups } from './state-files.ts'
import { findKind } from './user-commands.ts'

/** The content is undefined if the file is missing. */
type Content = SavedEntry | undefined

/**
 * Returns an id made of a file's digest and its real path. Such ids are stored on disk, so increase `FORMAT` in
 * `saved-copies.ts` if you change how they are built.
 */
export const identifyContent = (path: string, entry: Content): string =>
  `${typeof entry === 'object' ? computeDigest(entry.bytes) : entry} ${resolveLinks(path)}`

export class CallResults {
  readonly #started = new Date()
  readonly #late = new Set<string>()
  /** The ID of each content that calls have left. */
  readonly #left = new Set<string>()
  /** Holds the paths of each call that has not reported its end, because it still runs or was killed. */
  readonly #unfinished = new Set<readonly string[]>()

  /** Notes a copy that was made at a call. */
  addLateCopy(path: string): void {
    this.#late.add(path).add(resolveLinks(path))
  }

  hasLateCopy(path: string): boolean {
    return this.#late.has(path) || this.#late.has(resolveLinks(path))
  }

  /** Notes the start of a call. Returns a function that notes its end, and lists the paths that have changed. */
  watch(paths: readonly string[]): () => readonly string[] {
    const read = (): FileSnapshot => takeSnapshot(paths.flatMap(listWithBackups))
    const before = read()
    const targets = paths.flatMap(listWithBackups).map(resolveLinks)
    this.#unfinished.add(targets)
    return () => {
      const after = read()
      const changed = listChanges(before, after)
      for (const path of changed) this.#left.add(identifyContent(path, after.get(path)))
      this.#unfinished.delete(targets)
      return changed
    }
  }

  /** Returns whether a file with a late copy has content that no call has left in it. */
  isReplaced(path: string, entry: Content): boolean {
    if (typeof entry !== 'object' || entry.bytes.length === 0 || !this.hasLateCopy(path)) return false
    if (this.#left.has(identifyContent(path, entry))) return false
    // An unfinished call may have written anything, except a file that is older than this run.
    return entry.modified < this.#started || ![...this.#unfinished].flat().includes(resolveLinks(path))
  }

  /** Returns whether a file was written during this run. Its `ctime` also shows a move, or a copy with old times. */
  wasTouched(path: string): boolean {
    return findKind(path) === 'file' && Math.floor(statSync(path).ctimeMs) > this.#started.getTime()
  }
}
