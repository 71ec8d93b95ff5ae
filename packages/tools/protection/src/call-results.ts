/**
 * Remembers what wrapped calls of Terraform have left in the files that were first copied at a call. Such a late copy
 * may already be a test's fixture, so it must not be restored over the state that the test has put back afterwards.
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
  /** These files were written or moved during this run before their late copy, which may therefore be a fixture. */
  readonly #doubtful = new Set<string>()
  /** Maps each content that calls have left to its origin, which is what the file held before those calls. */
  readonly #origins = new Map<string, Content>()
  /** Holds the origins, by path, for each call that has not reported its end because it still runs or was killed. */
  readonly #unfinished = new Set<ReadonlyMap<string, Content>>()

  /** Notes a copy that was made at a call. `isFromFile` is false if its content comes from another run's copies. */
  addLateCopy(path: string, isFromFile: boolean): void {
    this.#late.add(path).add(resolveLinks(path))
    if (isFromFile && this.#wasTouched(path)) this.#doubtful.add(path)
  }

  hasLateCopy(path: string): boolean {
    return this.#late.has(path) || this.#late.has(resolveLinks(path))
  }

  /** Returns the paths whose late copy may be a fixture, and forgets them. */
  takeDoubtful(): readonly string[] {
    const paths = [...this.#doubtful]
    this.#doubtful.clear()
    return paths
  }

  /** Notes the start of a call. Returns a function that notes its end, and lists the paths that have changed. */
  watch(paths: readonly string[]): () => readonly string[] {
    const read = (): FileSnapshot => takeSnapshot(paths.flatMap(listWithBackups))
    const before = read()
    const origins = new Map(
      paths.flatMap(listWithBackups).map((path) => [resolveLinks(path), this.findOrigin(path, before.get(path))]),
    )
    this.#unfinished.add(origins)
    return () => {
      const after = read()
      const changed = listChanges(before, after)
      for (const path of changed)
        this.#origins.set(identifyContent(path, after.get(path)), origins.get(resolveLinks(path)))
      this.#unfinished.delete(origins)
      return changed
    }
  }

  /** Returns what a file held before the calls that led to its content, or that content if no call has left it. */
  findOrigin(path: string, entry: Content): Content {
    const id = identifyContent(path, entry)
    if (this.#origins.has(id)) return this.#origins.get(id)
    // An unfinished call may have written anything, except a file that is older than this run.
    if (this.predatesRun(entry)) return entry
    const target = resolveLinks(path)
    const call = [...this.#unfinished].findLast((origins) => origins.has(target))
    return call === undefined ? entry : call.get(target)
  }

  /** Returns whether a file with a late copy has content that no call has left in it. */
  isReplaced(path: string, entry: Content): boolean {
    if (typeof entry !== 'object' || entry.bytes.length === 0 || !this.hasLateCopy(path)) return false
    return this.findOrigin(path, entry) === entry
  }

  predatesRun(entry: Content): boolean {
    return typeof entry === 'object' && entry.modified < this.#started
  }

  /** Unlike the time of the last write, a file's `ctime` also shows that it was moved or copied with its times. */
  #wasTouched(path: string): boolean {
    return findKind(path) === 'file' && Math.floor(statSync(path).ctimeMs) > this.#started.getTime()
  }
}
