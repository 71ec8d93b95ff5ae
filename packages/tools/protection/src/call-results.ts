/**
 * Remembers what wrapped calls of Terraform have left in the files that were first copied at a call. Such a late copy
 * may already be a test's fixture, so it must not be restored over the state that the test has put back afterwards.
 */

import { listChanges, resolveLinks, takeSnapshot, type FileSnapshot, type SavedEntry } from './file-snapshot.ts'
import { computeDigest } from './saved-copies.ts'
import { listWithBackups } from './state-files.ts'

const identifyContent = (path: string, bytes: Buffer): string => `${computeDigest(bytes)} ${resolveLinks(path)}`

export class CallResults {
  readonly #started = new Date()
  readonly #late = new Set<string>()
  readonly #contents = new Set<string>()
  /** The paths of each call that has not reported its end, because it still runs or was killed. */
  readonly #unfinished = new Set<readonly string[]>()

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
      for (const path of changed) {
        const entry = after.get(path)
        if (typeof entry === 'object') this.#contents.add(identifyContent(path, entry.bytes))
      }
      this.#unfinished.delete(targets)
      return changed
    }
  }

  /** Returns whether a file with a late copy has content that no call has left in it. */
  isReplaced(path: string, entry: SavedEntry | undefined): boolean {
    if (typeof entry !== 'object' || entry.bytes.length === 0 || !this.hasLateCopy(path)) return false
    if (this.#contents.has(identifyContent(path, entry.bytes))) return false
    // An unfinished call may have written anything, except a file that is older than this run.
    const target = resolveLinks(path)
    return entry.modified < this.#started || ![...this.#unfinished].some((paths) => paths.includes(target))
  }
}
