/**
 * Keeps copies of the user's files on disk, in one directory for each run of `exec` or `grade`
 * (docs/guides/your-files.md#where-the-copies-are). While a run is in progress, its directory also has the `RUN_FILES`.
 *
 * Invariant: a copy is removed only by the run that made it.
 */

import { createDir, dirError } from '@fourtwelve/files'
import { findLockHolder } from '@fourtwelve/test-cluster'
import { systemError, tryOr, UserError } from '@fourtwelve/text'
import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { listNames, type FileSnapshot } from './file-snapshot.ts'
import { formatMetadata } from './saved-metadata.ts'
import type { Environment } from './user-commands.ts'

/** The folder with the files as they were when the run started, or before the first call that could write them. */
export const ORIGINALS: string = 'original'
/** The folder with the newest content of the files that the user has changed during the run. */
export const UPDATED: string = 'updated'
/** The name of each folder with replaced files consists of this prefix and a number. */
export const DISCARDED: string = 'discarded-'

/** The files through which overlapping runs cooperate, and from which a later run learns that this one was killed. */
export const RUN_FILES = {
  /** Lists the paths that have a copy in `ORIGINALS`. */
  saved: 'saved-paths',
  /** Lists the paths that the user has changed or deleted during the run. */
  updated: 'updated-paths',
  /** Lists the paths that the run restores if its commands write them, including paths that do not exist yet. */
  protected: 'protected-paths',
  /** Lists the paths that the run's commands write, according to the wrappers or to their text. */
  expected: 'expected-paths',
  /** Lists the files that this run must restore on behalf of overlapping runs that ended before it. */
  handedOver: 'handed-over-paths',
  /** Only format 2 has this log of the wrappers, whose paths are missing from its `expected-paths`. */
  calls: 'terraform-calls',
  /** Has a record of `saved-metadata.ts` for each copy in `ORIGINALS` and `UPDATED`. */
  metadata: 'modes-and-owners',
  tokens: 'token-digests',
  wrappers: 'wrappers',
  tokenHelper: 'token-helper',
  format: 'format',
  lock: 'lock',
  ending: 'ending',
} as const

/** A directory without a format file has format 1, whose lock, `saved-paths` and originals are read in the same way. */
const FORMAT = 5

/** Maps the directory of each run of this process to the file descriptor of its lock. */
const ownLocks = new Map<string, number>()

export class SavedCopies {
  readonly directory: string
  readonly #stores: readonly string[]
  /** Maps the path of each copy to the digest of its content. */
  readonly #digests = new Map<string, string>()

  /** Creates and locks the directory of a new run. Throws if that fails. */
  constructor(env: Environment) {
    const stateHome = env['XDG_STATE_HOME'] || join(findHome(env), '.local', 'state')
    // Fall back to the temporary directory, because the home directory in a container is often read-only.
    const fallback = join(tmpdir(), `fourtwelve-${process.getuid?.() ?? 'user'}`)
    this.#stores = [resolve(stateHome, 'fourtwelve', 'saved'), resolve(fallback, 'saved')]
    const store = this.#stores.find((each) => createDir(each, 0o700) === null && dirError(each) === null)
    if (store === undefined)
      throw new UserError(`${this.#stores[0]} cannot be written, so your files cannot be saved: set XDG_STATE_HOME`)
    const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, '')
    this.directory = fs.mkdtempSync(join(store, `${time}-${process.pid}-`))
    this.#hideFromGit()
    fs.writeFileSync(join(this.directory, RUN_FILES.format), `${FORMAT}\n`)
    const lock = fs.openSync(join(this.directory, RUN_FILES.lock), 'wx')
    ownLocks.set(this.directory, lock)
    fs.writeSync(lock, String(process.pid))
  }

  /**
   * Writes the snapshot's content of the given paths to the subfolder `name` of this run's directory, and removes the
   * copy of a path that the snapshot lacks. Throws UserError if that fails.
   */
  write(name: string, snapshot: FileSnapshot, paths: Iterable<string>): void {
    for (const path of paths) {
      const entry = snapshot.get(path)
      const copy = this.locate(name, path)
      this.#digests.delete(copy)
      try {
        if (entry === undefined) fs.rmSync(copy, { recursive: true, force: true })
        if (entry === 'directory') fs.mkdirSync(copy, { recursive: true, mode: 0o700 })
        if (typeof entry !== 'object') continue
        fs.mkdirSync(dirname(copy), { recursive: true, mode: 0o700 })
        this.#hideFromGit()
        if (name === ORIGINALS || name === UPDATED)
          fs.appendFileSync(join(this.directory, RUN_FILES.metadata), formatMetadata(name, path, entry))
        fs.writeFileSync(copy, entry.bytes, { mode: 0o600, flush: true })
        this.#digests.set(copy, computeDigest(entry.bytes))
      } catch (error) {
        throw new UserError(`${path} cannot be copied to ${this.directory}: ${systemError(error)}`)
      }
    }
  }

  /** Makes the first copies of newly protected `paths`. `originals` has the content of the paths that exist. */
  saveOriginals(paths: readonly string[], originals: FileSnapshot): void {
    this.write(ORIGINALS, originals, originals.keys())
    appendPaths(this.directory, RUN_FILES.saved, [...originals.keys()])
    appendPaths(this.directory, RUN_FILES.protected, paths)
  }

  /** Returns whether this run has a copy with this content on the disk. */
  hasCopyOf(bytes: Buffer): boolean {
    const wanted = computeDigest(bytes)
    return [...this.#digests].some(([copy, digest]) => digest === wanted && fs.existsSync(copy))
  }

  locate(name: string, path: string): string {
    return locateCopy(join(this.directory, name), path)
  }

  /**
   * Marks this run as ended, and deletes the copies in `ORIGINALS` and `UPDATED` that are not needed, so that no token
   * or state stays on the disk without a reason. The run's directory is removed if nothing remains in it.
   */
  close(isNeeded: (copy: string) => boolean): void {
    const { directory } = this
    // Remove the list of saved paths before releasing the lock. Another run that saw the list without a live lock would
    // conclude that this run was killed.
    fs.rmSync(join(directory, RUN_FILES.saved), { force: true })
    const lock = ownLocks.get(directory)
    ownLocks.delete(directory)
    if (lock !== undefined) fs.closeSync(lock)
    for (const name of Object.values(RUN_FILES)) fs.rmSync(join(directory, name), { recursive: true, force: true })
    for (const name of [ORIGINALS, UPDATED]) prune(join(directory, name), isNeeded)
    if (listNames(directory).length === 0) fs.rmSync(directory, { recursive: true, force: true })
  }

  listOtherDirectories(): readonly string[] {
    const directories = this.#stores.flatMap((store) => listNames(store).map((name) => join(store, name)))
    return directories.filter((directory) => directory !== this.directory)
  }

  /** Keeps `git add` from staging the copies, because the home directory on CI is often the checkout. */
  #hideFromGit(): void {
    const file = join(dirname(this.directory), '.gitignore')
    if (!fs.existsSync(file)) fs.writeFileSync(file, '*\n')
  }
}

export const computeDigest = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex')

export const findHome = (env: Environment): string => env['HOME'] || homedir()

/**
 * Returns the path of the saved copy of a file, which is the file's absolute path appended to `folder`. On Windows, the
 * colon after the drive letter is dropped.
 */
export const locateCopy = (folder: string, path: string): string => join(folder, path.replace(/^(\w):/, '$1'))

/** Returns the phase of the run that owns a directory. A run that is `ending` has begun to restore its files. */
export function readPhase(directory: string): 'running' | 'ending' | 'ended' | 'killed' {
  const lock = join(directory, RUN_FILES.lock)
  try {
    const { uid } = fs.statSync(lock)
    // Ignore runs of other users. Another user could create this folder in the shared temporary directory, and plant
    // files that would be restored as the originals.
    if (uid !== (process.getuid?.() ?? uid)) return 'ended'
    const isEnding = fs.existsSync(join(directory, RUN_FILES.ending))
    const holder = ownLocks.has(directory) ? 'this-process' : findLockHolder(lock)
    if (holder === 'missing') return 'ended'
    if (holder === 'stale') return 'killed'
    return isEnding ? 'ending' : 'running'
  } catch {
    return 'ended'
  }
}

/** Returns the text of one of the `RUN_FILES`, which is empty if the file is missing or unreadable. */
export const readRunFile = (directory: string, name: string): string =>
  tryOr('', () => fs.readFileSync(join(directory, name), 'utf8'))

export const readPaths = (directory: string, name: string): readonly string[] =>
  readRunFile(directory, name).split('\0').filter(Boolean)

/** Appends to a list of paths. Returns false if that fails, as it does after a command has removed the directory. */
export function appendPaths(directory: string, name: string, paths: readonly string[]): boolean {
  try {
    fs.appendFileSync(join(directory, name), paths.map((path) => `${path}\0`).join(''))
    return true
  } catch {
    return false
  }
}

/** Removes the files below `path` that are not needed, and the directories that are then empty. */
function prune(path: string, isNeeded: (copy: string) => boolean): void {
  if (isNeeded(path)) return
  for (const name of listNames(path)) prune(join(path, name), isNeeded)
  if (listNames(path).length === 0) fs.rmSync(path, { recursive: true, force: true })
}
