/** Reads what other runs of `exec` or `grade` have done to the files that this run protects. */

import { dirname, join } from 'node:path'
import { Evidence, type HasWritten } from './evidence.ts'
import { hasSameContent, readEntry, type SavedEntry, type FileSnapshot } from './file-snapshot.ts'
import { appendHandOver } from './hand-overs.ts'
import {
  locateCopy,
  ORIGINALS,
  readPaths,
  readPhase,
  readRunFile,
  RUN_FILES,
  UPDATED,
  type SavedCopies,
} from './saved-copies.ts'
import { findMetadata } from './saved-metadata.ts'

export interface OtherRun {
  /** Returns whether the run's commands have written the path, and the run is going to restore it. */
  readonly uses: HasWritten
  /**
   * Returns what the run is going to restore, or null if the run has ended in the meantime. If the run's format stores
   * no mode and owner, they are taken from `known`.
   */
  readUsersEntry(path: string, known?: SavedEntry): SavedEntry | undefined | null
  /**
   * Leaves the restoring of a path to the run. Returns false if that fails, as when the run has already begun to end.
   */
  handOver(path: string, entry: SavedEntry | undefined): boolean
}

export function listOtherRuns(copies: SavedCopies, tokenFiles: readonly string[]): readonly OtherRun[] {
  return copies
    .listOtherDirectories()
    .filter(isAlive)
    .map((directory) => readRun(directory, tokenFiles))
}

const isAlive = (directory: string): boolean => ['running', 'ending'].includes(readPhase(directory))

function readRun(directory: string, tokenFiles: readonly string[]): OtherRun {
  const hasWritten = new Evidence(directory, tokenFiles).readAll()
  const protectedPaths = new Set(readPaths(directory, RUN_FILES.protected))
  const protects = (path: string): boolean =>
    protectedPaths.has(path) || (dirname(path) !== path && protects(dirname(path)))
  return {
    uses: (path, entry) => protects(path) && hasWritten(path, entry),
    readUsersEntry(path, known) {
      const folder = readPaths(directory, RUN_FILES.updated).includes(path) ? UPDATED : ORIGINALS
      const copy = readEntry(locateCopy(join(directory, folder), path))
      const metadata = findMetadata(readRunFile(directory, RUN_FILES.metadata), folder, path)
      // A run releases its lock before it removes its copies, so a missing copy of a live run means a missing file.
      if (!isAlive(directory)) return null
      if (typeof copy !== 'object') return copy
      return { ...(metadata ?? (typeof known === 'object' ? known : copy)), bytes: copy.bytes }
    },
    // The phase is read after the append, and a run reads its list after it has announced its end. So a run that is
    // still running here will see the path.
    handOver: (path, entry) => appendHandOver(directory, path, entry) && readPhase(directory) === 'running',
  }
}

/**
 * Hands each path that another run of fourtwelve still uses over to that run, which restores it later. Such a path is
 * `disputed` if that run would restore other content than this one, because the user has changed the file between the
 * starts of the two runs.
 */
export function handOverPaths(
  paths: readonly string[],
  { users, current }: Record<'users' | 'current', FileSnapshot>,
  runs: readonly OtherRun[],
): Record<'handedOver' | 'disputed', readonly string[]> {
  const handedOver: string[] = []
  const disputed: string[] = []
  for (const path of paths) {
    const entry = current.get(path)
    const takers = runs.filter((run) => run.uses(path, entry) && run.handOver(path, entry))
    if (takers.length > 0) handedOver.push(path)
    if (takers.some((run) => !hasSameContent(run.readUsersEntry(path) ?? undefined, users.get(path))))
      disputed.push(path)
  }
  return { handedOver, disputed }
}
