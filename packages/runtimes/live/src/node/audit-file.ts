/**
 * Appends to the file of an audit device. An API request chooses the path, so this code refuses to change any existing
 * file that is neither empty nor an audit log.
 */

import {
  appendFileSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  realpathSync,
  rmSync,
  statSync,
  type Stats,
} from 'node:fs'
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path'

/** The flag O_NONBLOCK keeps the node running even if a named pipe replaces the file after it was checked. */
const FLAGS = constants.O_RDWR | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK
const START_BYTES = 4_096
/** The first entry of a log is looked for in this many bytes, if its start does not identify it. */
const FIRST_ENTRY_BYTES_MAX = 1_024 * 1_024
/**
 * Matches the start of an entry after an optional prefix. fourtwelve, OpenBao and older versions of Vault begin with
 * the time and the type. Recent versions of Vault sort the keys, so they begin with `auth` if the request has a token.
 */
const ENTRY_START = /\{"(?:time":"[^"]+","type":"(?:request|response)"|auth":\{.*"token_type":)/
/** Matches the end of any entry with sorted keys, such as the test entry with which Vault begins a log. */
const SORTED_ENTRY_END = /\},"time":"[^"]+","type":"(?:request|response)"\}\r?$/

/**
 * Appends text, or throws if the file is unsuitable for an audit log. The check runs every time, because logs are
 * rotated and replaced.
 */
export function appendToAuditFile(file: string, mode: number, text: string): void {
  const found = statSync(file, { throwIfNoEntry: false })
  if (found === undefined) createDirectories(dirname(file))
  else if (!found.isFile()) throw new Error('it is a directory, a pipe or a device: name a file, or stdout')
  else if (hasExecutableBit(found) && !marksAllFilesExecutable(file, found.dev))
    throw new Error('it is executable: name a new file')
  const descriptor = openSync(file, FLAGS, (mode & 0o666) | 0o600)
  try {
    if (!isEmptyOrAuditLog(descriptor)) throw new Error('it is neither empty nor an audit log: name a new file')
    appendFileSync(descriptor, text)
  } finally {
    closeSync(descriptor)
  }
}

function isEmptyOrAuditLog(descriptor: number): boolean {
  const start = readStart(descriptor, START_BYTES)
  if (start === '' || ENTRY_START.test(takeFirstLine(start))) return true
  const entry = takeFirstLine(start.includes('\n') ? start : readStart(descriptor, FIRST_ENTRY_BYTES_MAX))
  return entry.includes('"request":{') && entry.includes('"operation":"') && SORTED_ENTRY_END.test(entry)
}

function readStart(descriptor: number, length: number): string {
  const bytes = Buffer.alloc(length)
  return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, length, 0))
}

const takeFirstLine = (text: string): string => text.split('\n', 1)[0] ?? ''

const hasExecutableBit = ({ mode }: Stats): boolean => (mode & 0o111) !== 0

/** The devices whose file system has been seen to mark every file as executable. */
const devicesWithoutModes = new Set<number>()

/**
 * On WSL's `/mnt/c`, on exFAT and on many shares, every file has an executable bit, so the bit does not identify a
 * program. A new file beside the log shows whether the log is on such a file system.
 */
function marksAllFilesExecutable(file: string, device: number): boolean {
  if (devicesWithoutModes.has(device)) return true
  const probe = join(dirname(realpathSync(file)), `.fourtwelve-${crypto.randomUUID()}`)
  let descriptor: number
  try {
    descriptor = openSync(probe, 'wx', 0o600)
  } catch {
    return false
  }
  try {
    const created = fstatSync(descriptor)
    if (hasExecutableBit(created)) devicesWithoutModes.add(created.dev)
  } finally {
    closeSync(descriptor)
    rmSync(probe)
  }
  return devicesWithoutModes.has(device)
}

/** Creates one level at a time, because `mkdirSync` with `recursive` never returns in /proc. */
function createDirectories(directory: string): void {
  if (existsSync(directory) || dirname(directory) === directory) return
  createDirectories(dirname(directory))
  try {
    mkdirSync(directory)
  } catch (error) {
    // Another node may have just created the directory.
    if (!existsSync(directory)) throw error
  }
}

/**
 * Returns the full path of a `.log` file below the directory. Returns null for any other path, and for one with a
 * hidden name or a symbolic link. The name matters because the directory may be the user's home, where a shell would
 * run a new `.profile`.
 */
export function resolveLogBelow(directory: string, file: string): string | null {
  const below = relative(directory, resolve(directory, file))
  if (isAbsolute(below) || !below.endsWith('.log')) return null
  let path = directory
  for (const name of below.split(sep)) {
    path = join(path, name)
    if (name.startsWith('.') || lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true) return null
  }
  return path
}
