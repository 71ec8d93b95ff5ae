/**
 * Decides who has changed a protected file. The files are examined after the setup, between the runs of `grade`, and at
 * the end. A change is ours only if there is evidence from the same interval. A change that no other run accounts for
 * is the user's, and its content becomes the content to restore.
 */

import type { Evidence } from './evidence.ts'
import { isSame, listChanges, readEntry, takeSnapshot, type FileSnapshot, type SavedEntry } from './file-snapshot.ts'
import type { OtherRun } from './other-runs.ts'
import { isLocked } from './state-locks.ts'

interface Sources {
  readonly listPaths: () => readonly string[]
  readonly listOtherRuns: () => readonly OtherRun[]
  readonly evidence: Evidence
  /** Writes the first copies of newly tracked paths to the disk, or throws. */
  readonly saveOriginals: (paths: readonly string[], originals: FileSnapshot) => void
}

export class TrackedFiles {
  /** The user's content of each file when it was first tracked. */
  readonly original: Map<string, SavedEntry> = new Map()
  /** For each file, the newest content that came from the user and not from a run of fourtwelve. */
  readonly users: Map<string, SavedEntry> = new Map()
  /** The content of each file when it was last examined or replaced. */
  readonly current: Map<string, SavedEntry> = new Map()
  /** The paths that our commands have changed since the user last did. */
  readonly ours: Set<string> = new Set()
  /** The paths that somebody else has changed while they held what our commands had written. */
  readonly mixed: Set<string> = new Set()
  readonly #sources: Sources
  /** The states that the user's Terraform had locked at the start of the interval, and may therefore have written. */
  #locked: ReadonlySet<string> = new Set()

  constructor(sources: Sources) {
    this.#sources = sources
  }

  /**
   * Reads and saves the paths that were not tracked before. If saving throws, they stay untracked. `earlier` has the
   * user's content of the paths that our commands may have overwritten already.
   */
  track(paths: readonly string[], earlier?: FileSnapshot): void {
    // Another run can start or end while the snapshot is taken, so the runs are listed both before and after it.
    const earlierRuns = this.#sources.listOtherRuns()
    const snapshot = takeSnapshot(paths, this.current)
    const runs = [...this.#sources.listOtherRuns(), ...earlierRuns]
    const originals = new Map<string, SavedEntry>()
    try {
      for (const path of paths) {
        setEntry(this.current, path, snapshot.get(path))
        setEntry(this.users, path, earlier?.get(path) ?? snapshot.get(path))
        this.#learnFromOtherRun(path, runs)
        for (const files of [this.original, originals]) setEntry(files, path, this.users.get(path))
      }
      this.#sources.saveOriginals(paths, originals)
    } catch (error) {
      for (const path of paths) this.forget(path)
      throw error
    }
    this.#locked = new Set([...this.#locked, ...listLocked(paths, runs)])
  }

  /** Treats a path as if it had never existed. */
  forget(path: string): void {
    for (const files of [this.original, this.users, this.current]) files.delete(path)
  }

  /** Reads the files again, and returns the paths whose content to restore may have changed. */
  examine(): readonly string[] {
    const paths = this.#sources.listPaths()
    const now = takeSnapshot(paths)
    const runs = this.#sources.listOtherRuns()
    const hasWritten = this.#sources.evidence.takeNew()
    const changedByOthers: string[] = []
    for (const path of new Set([...listChanges(this.current, now), ...listChanges(this.users, now)])) {
      const entry = now.get(path)
      const hasChanged = !isSame(this.current.get(path), entry)
      setEntry(this.current, path, entry)
      if (hasWritten(path, entry) && !this.#locked.has(path)) this.ours.add(path)
      else if (hasChanged) changedByOthers.push(path)
    }
    for (const path of changedByOthers) {
      if (this.#learnFromOtherRun(path, runs)) continue
      if (this.ours.delete(path)) this.mixed.add(path)
      setEntry(this.users, path, now.get(path))
    }
    // A new lock on a state that our commands write is theirs, as when a Terraform that we have killed is still
    // exiting.
    const candidates = paths.filter((path) => this.#locked.has(path) || !hasWritten(path, undefined))
    this.#locked = listLocked(candidates, runs)
    return changedByOthers
  }

  /** Returns why a file keeps content that counts as the user's, or null if our commands have not written the file. */
  explainKeptChange(path: string): string | null {
    if (this.mixed.has(path)) return 'another process changed the file afterwards, so compare it with the copy'
    const { evidence } = this.#sources
    const entry = this.users.get(path)
    const isReplaced = evidence.isReplaced(path, entry) && evidence.readAll()(path, entry)
    return isReplaced
      ? 'the file was replaced after Terraform had run, so it may already be your own state again'
      : null
  }

  /** If another run has written the path, takes the user's content from that run's copies, and returns true. */
  #learnFromOtherRun(path: string, runs: readonly OtherRun[]): boolean {
    const run = runs.find(({ uses }) => uses(path, this.current.get(path)))
    if (run === undefined) return false
    const copy = run.readUsersEntry(path, this.users.get(path))
    // A run that has just ended has restored the file.
    setEntry(this.users, path, copy === null ? readEntry(path) : copy)
    return true
  }
}

const listLocked = (paths: readonly string[], runs: readonly OtherRun[]): ReadonlySet<string> =>
  new Set(paths.filter((path) => isLocked(path) && !runs.some(({ uses }) => uses(path, undefined))))

export function setEntry(files: Map<string, SavedEntry>, path: string, entry: SavedEntry | undefined): void {
  if (entry === undefined) files.delete(path)
  else files.set(path, entry)
}
