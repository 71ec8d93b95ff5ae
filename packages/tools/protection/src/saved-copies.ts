/**
 * Keeps copies of the user's files on disk, in one directory for each run of `exec` or `grade`
 * (docs/your-files.md#where-the-copies-are). While a run is in progress, its directory also has a lock file and lists
 * of the saved paths. These let overlapping runs agree on the original content of a file, and let a later run detect
 * that an earlier run was killed.
 *
 * Invariant: a copy is removed only by the run that made it.
 */

import { createDir, dirError } from '@fourtwelve/files'
import { findLockHolder } from '@fourtwelve/test-cluster'
import { systemError, UserError } from '@fourtwelve/text'
import * as fs from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { FileSnapshot } from './file-snapshot.ts'
import type { Environment } from './user-commands.ts'

export interface OtherRun {
  readonly directory: string
  /**
   * The state of the other fourtwelve process. `ending` means that it has begun to restore its files, so this process
   * cannot rely on it to restore a file that both have saved.
   */
  readonly phase: 'running' | 'ending' | 'killed'
  /** The paths of the user's files that the run has copied into its `ORIGINALS` folder. */
  readonly saved: readonly string[]
  /** The subset of `saved` that the run will restore when it ends. */
  readonly restored: readonly string[]
}

export const ORIGINALS: string = 'original'
const MARKERS = { lock: 'lock', saved: 'saved-paths', restored: 'restored-paths', ending: 'ending' } as const

/** Maps the directory of each run of this process to the file descriptor of its lock. */
const ownLocks = new Map<string, number>()

export class SavedCopies {
  readonly #stores: readonly string[]
  #directory: string | null = null

  constructor(env: Environment) {
    const stateHome = env['XDG_STATE_HOME'] || join(findHome(env), '.local', 'state')
    // Fall back to the temporary directory, because the home directory in a container is often read-only.
    const fallback = join(tmpdir(), `fourtwelve-${process.getuid?.() ?? 'user'}`)
    this.#stores = [join(stateHome, 'fourtwelve', 'saved'), join(fallback, 'saved')]
  }

  /** The directory of this run, which is created at the first use. Throws UserError if that fails. */
  get directory(): string {
    if (this.#directory !== null) return this.#directory
    const store = this.#stores.find((each) => dirError(each) === null && createDir(each, 0o700) === null)
    if (store === undefined)
      throw new UserError(`${this.#stores[0]} cannot be written, so your files cannot be saved: set XDG_STATE_HOME`)
    const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, '')
    this.#directory = fs.mkdtempSync(join(store, `${time}-${process.pid}-`))
    return this.#directory
  }

  /**
   * Copies the files in `paths` from the snapshot into the subfolder `name` of this run's directory. Throws UserError
   * if that fails.
   */
  write(name: string, snapshot: FileSnapshot, paths: Iterable<string>): void {
    for (const path of paths) {
      const entry = snapshot.get(path)
      if (typeof entry !== 'object') continue
      const copy = locateCopy(join(this.directory, name), path)
      try {
        fs.mkdirSync(dirname(copy), { recursive: true, mode: 0o700 })
        fs.writeFileSync(copy, entry.bytes, { mode: 0o600, flush: true })
      } catch (error) {
        throw new UserError(`${path} cannot be copied to ${this.directory}: ${systemError(error)}`)
      }
    }
  }

  /**
   * Takes the lock, and writes the lists that tell other fourtwelve processes which files this run has saved and which
   * it will restore. It does nothing if no file was saved, and throws UserError if it cannot write.
   */
  announce(saved: readonly string[], restored: readonly string[]): void {
    if (saved.length === 0) return
    const { directory } = this
    try {
      const lock = fs.openSync(join(directory, MARKERS.lock), 'wx')
      ownLocks.set(directory, lock)
      fs.writeSync(lock, String(process.pid))
      fs.writeFileSync(join(directory, MARKERS.saved), saved.join('\0'))
      fs.writeFileSync(join(directory, MARKERS.restored), restored.join('\0'))
    } catch (error) {
      throw new UserError(`${directory} cannot be written: ${systemError(error)}`)
    }
  }

  announceEnding(): void {
    if (this.#directory === null || !ownLocks.has(this.#directory)) return
    try {
      fs.writeFileSync(join(this.#directory, MARKERS.ending), '')
    } catch {
      // The command may have removed the directory. The originals are also in memory, so they can still be restored.
    }
  }

  /**
   * Marks this run as ended, and deletes its copies of the original files unless `keepsOriginals` is set. The run's
   * directory is removed if nothing remains in it.
   */
  close(keepsOriginals: boolean): void {
    const directory = this.#directory
    if (directory === null) return
    const lock = ownLocks.get(directory)
    ownLocks.delete(directory)
    // Remove the lists of paths before releasing the lock. Another run that saw the lists without a live lock would
    // conclude that this run was killed.
    for (const name of [MARKERS.saved, MARKERS.restored]) fs.rmSync(join(directory, name), { force: true })
    if (lock !== undefined) fs.closeSync(lock)
    removeMarkers(directory)
    if (!keepsOriginals) fs.rmSync(join(directory, ORIGINALS), { recursive: true, force: true })
    if (listNames(directory).length === 0) fs.rmSync(directory, { recursive: true, force: true })
  }

  /** Removes the copies of `paths`, so that a token or a state that nobody needs does not stay on the disk. */
  removeOriginals(paths: readonly string[]): void {
    for (const path of paths) fs.rmSync(locateCopy(join(this.directory, ORIGINALS), path), { force: true })
  }

  listOtherRuns(): readonly OtherRun[] {
    const directories = this.#stores.flatMap((store) => listNames(store).map((name) => join(store, name)))
    return directories.filter((directory) => directory !== this.#directory).flatMap(readRun)
  }
}

export const findHome = (env: Environment): string => env['HOME'] || homedir()

/**
 * Returns the path of the saved copy of a file, which is the file's absolute path appended to `folder`. On Windows, the
 * colon after the drive letter is dropped.
 */
export const locateCopy = (folder: string, path: string): string => join(folder, path.replace(/^(\w):/, '$1'))

/** Removes the lock and the other marker files of a run, so that `listOtherRuns` skips it. The saved copies stay. */
function removeMarkers(directory: string): void {
  for (const name of Object.values(MARKERS)) fs.rmSync(join(directory, name), { force: true })
}

function readRun(directory: string): readonly OtherRun[] {
  const readPaths = (name: string): string[] =>
    fs.readFileSync(join(directory, name), 'utf8').split('\0').filter(Boolean)
  try {
    const lock = join(directory, MARKERS.lock)
    const { uid } = fs.statSync(lock)
    // Ignore runs of other users. Another user could create this folder in the shared temporary directory, and plant
    // files that would be restored as the originals.
    if (uid !== (process.getuid?.() ?? uid)) return []
    const isAlive = ownLocks.has(directory) || findLockHolder(lock) !== 'stale'
    const phase = !isAlive ? 'killed' : fs.existsSync(join(directory, MARKERS.ending)) ? 'ending' : 'running'
    return [{ directory, phase, saved: readPaths(MARKERS.saved), restored: readPaths(MARKERS.restored) }]
  } catch {
    // The marker files are missing, so the run has ended normally or has not started its command yet.
    return []
  }
}

function listNames(directory: string): readonly string[] {
  try {
    return fs.readdirSync(directory)
  } catch {
    return []
  }
}
