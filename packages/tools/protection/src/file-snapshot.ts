/**
 * Takes snapshots of files and restores them. All functions are synchronous, so that they also work in an `exit`
 * listener.
 */

import { tryOr, UserError } from '@fourtwelve/text'
import * as fs from 'node:fs'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { findKind } from './user-commands.ts'

export interface SavedFile {
  readonly bytes: Buffer
  /** The permission bits, without the type of the file. */
  readonly mode: number
  readonly uid: number
  readonly gid: number
  readonly modified: Date
  /** The target of the symbolic link if the path is a link, or null if it is a regular file. */
  readonly link: string | null
}

/**
 * What a snapshot has for one path: a file, a directory, or `link:TARGET` for a symbolic link whose target does not
 * exist.
 */
export type SavedEntry = SavedFile | 'directory' | `link:${string}`

/**
 * Maps each path to what was there when the snapshot was taken. A path has no entry if it did not exist, could not be
 * read, or was a device or a pipe.
 */
export type FileSnapshot = ReadonlyMap<string, SavedEntry>

const SNAPSHOT_BYTES_MAX = 1_024 * 2 ** 20
const PERMISSION_BITS = 0o7777

/**
 * Reads the given paths into memory. Throws UserError if their size, together with that of the files in `held`, exceeds
 * `SNAPSHOT_BYTES_MAX`.
 */
export function takeSnapshot(paths: readonly string[], held: FileSnapshot = new Map()): FileSnapshot {
  const snapshot = new Map<string, SavedEntry>()
  let bytes = 0
  for (const entry of held.values()) if (typeof entry === 'object') bytes += entry.bytes.length
  for (const path of paths) {
    const kind = findKind(path)
    if (kind === 'directory') snapshot.set(path, kind)
    const link = kind === null ? readLink(path) : null
    if (link !== null) snapshot.set(path, `link:${link}`)
    if (kind !== 'file') continue
    const file = readFile(path, SNAPSHOT_BYTES_MAX - bytes)
    if (file === null) continue
    snapshot.set(path, file)
    bytes += file.bytes.length
  }
  return snapshot
}

/**
 * Reads a file with its metadata. Returns null if it is unreadable, in which case Terraform and Vault cannot use it
 * either. Throws UserError if it is larger than `bytesMax`.
 */
function readFile(path: string, bytesMax: number): SavedFile | null {
  try {
    const { mode, uid, gid, mtime, size } = fs.statSync(path)
    if (size > bytesMax)
      throw new UserError(
        `${path} cannot be saved, because the files to protect exceed ${SNAPSHOT_BYTES_MAX / 2 ** 20} MiB: run the command in a subdirectory, or with smaller files`,
      )
    return {
      bytes: fs.readFileSync(path),
      mode: mode & PERMISSION_BITS,
      uid,
      gid,
      modified: mtime,
      link: readLink(path),
    }
  } catch (error) {
    if (error instanceof UserError) throw error
    return null
  }
}

const readLink = (path: string): string | null => tryOr(null, () => fs.readlinkSync(path))

export const readEntry = (path: string): SavedEntry | undefined => takeSnapshot([path]).get(path)

/** Resolves the symbolic links in a path. The last parts of the path need not exist. */
export function resolveLinks(path: string): string {
  try {
    return fs.realpathSync(path)
  } catch {
    return dirname(path) === path ? path : join(resolveLinks(dirname(path)), basename(path))
  }
}

/** Makes a path absolute as the operating system does: `link/..` is the parent of the link's target. */
export function resolvePath(directory: string, path: string): string {
  if (process.platform === 'win32') return resolve(directory, path)
  let resolved = isAbsolute(path) ? '/' : directory
  for (const name of path.split('/')) resolved = name === '..' ? dirname(resolveLinks(resolved)) : join(resolved, name)
  return resolved
}

/** Lists the names in a directory, which are none if it is missing or unreadable. */
export const listNames = (directory: string): readonly string[] => tryOr([], () => fs.readdirSync(directory))

/**
 * Lists the paths whose content, mode or owner differs between two snapshots. A directory comes after the files in it.
 */
export const listChanges = (before: FileSnapshot, after: FileSnapshot): readonly string[] =>
  [...new Set([...before.keys(), ...after.keys()])]
    .filter((path) => !isSame(before.get(path), after.get(path)) || !hasSameAccess(before.get(path), after.get(path)))
    .toSorted((a, b) => b.length - a.length)

export const isSame = (a: SavedEntry | undefined, b: SavedEntry | undefined): boolean =>
  typeof a === 'object' && typeof b === 'object' ? a.link === b.link && a.bytes.equals(b.bytes) : a === b

/** Returns false if both entries are files, and their mode or their owner differs. */
const hasSameAccess = (a: SavedEntry | undefined, b: SavedEntry | undefined): boolean =>
  typeof a !== 'object' || typeof b !== 'object' || (a.mode === b.mode && hasSameOwner(a, b))

export const hasSameOwner = (a: SavedFile, b: SavedFile): boolean => a.uid === b.uid && a.gid === b.gid

/**
 * Compares the content of two entries, ignoring whether a file is reached by a symbolic link, which a saved copy never
 * is.
 */
export const hasSameContent = (a: SavedEntry | undefined, b: SavedEntry | undefined): boolean =>
  typeof a === 'object' && typeof b === 'object' ? a.bytes.equals(b.bytes) : a === b

/**
 * Restores the path to its entry in a snapshot. If `entry` is undefined, the path is removed, unless it is a directory
 * that is not empty. File system errors are thrown to the caller.
 */
export function restoreEntry(path: string, entry: SavedEntry | undefined): void {
  if (entry === undefined) {
    if (findKind(path) !== 'directory') fs.rmSync(path, { force: true })
    else if (fs.readdirSync(path).length === 0) fs.rmdirSync(path)
    return
  }
  fs.mkdirSync(entry === 'directory' ? path : dirname(path), { recursive: true })
  if (entry === 'directory') return
  // Restore the symbolic link as well as the content, because `vault login` replaces a link with a regular file,
  // whereas Terraform writes through the link.
  const link = typeof entry === 'string' ? entry.slice('link:'.length) : entry.link
  if (readLink(path) !== link) {
    fs.rmSync(path, { force: true })
    if (link !== null) fs.symlinkSync(link, path)
  } else if (typeof entry === 'string' && findKind(path) === 'file') fs.rmSync(fs.realpathSync(path))
  if (typeof entry === 'string') return
  const found = readEntry(path)
  if (!hasSameContent(found, entry)) {
    // The file is closed to others first, because the command may have left it readable for all, or read-only.
    tryOr(undefined, () => fs.chmodSync(path, 0o600))
    fs.writeFileSync(path, entry.bytes, { mode: 0o600 })
  } else if (hasSameAccess(found, entry)) return
  // Only root can give a file away, and some network shares refuse all these calls. The content is restored anyway.
  tryOr(undefined, () => fs.chownSync(path, -1, entry.gid))
  tryOr(undefined, () => fs.chownSync(path, entry.uid, -1))
  tryOr(undefined, () => fs.chmodSync(path, entry.mode))
  tryOr(undefined, () => fs.utimesSync(path, entry.modified, entry.modified))
}
