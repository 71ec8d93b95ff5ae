/**
 * Checks the database file of a node before this process opens it: LMDB maps it into memory, and a damaged file would
 * crash the process. The check does not change the database.
 */

import { execFile } from 'node:child_process'
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { DataDirError, FORMAT } from './cluster-dir.ts'

/** Offsets in a meta page of LMDB 0.9 in lmdb-js (liblmdb/mdb.c: MDB_page, MDB_meta, MDB_db). */
const AT = {
  magic: 24,
  version: 28,
  pageSize: 48,
  freeRoot: 88,
  mainRoot: 136,
  lastPage: 144,
  transaction: 152,
} as const
const META_BYTES = 160
const MAGIC = 0xbeefc0de
const VERSION = 2
/** LMDB stores this page number as the root of an empty tree. */
const NO_PAGE = 0xffff_ffff_ffff_ffffn
const PAGE_SIZES = { min: 512, max: 65_536 } as const

/** Reads all of these files. Throws DataDirError for one that is missing or damaged. */
export async function checkDisks(paths: readonly string[], format: number): Promise<void> {
  const short = paths.filter((path) => checkHeader(path) === 'short')
  const damage = await readDisks(paths, format)
  if (damage === null) return
  throw createDamageError(damage.path, short.includes(damage.path) ? DAMAGES.short : damage.reason)
}

/**
 * Checks only the file's header, unless the file looks truncated. A restart in a timed scenario must be quick, and the
 * node verifies the checksums of what it loads anyway.
 */
export async function checkDiskForRestart(path: string): Promise<void> {
  if (checkHeader(path) === 'short') await checkDisks([path], FORMAT)
}

const createDamageError = (path: string, reason: string): DataDirError =>
  new DataDirError(`${path} is damaged (${reason}): restore a copy, or use another data directory`)

/**
 * Throws if the file is missing or its header shows damage. Returns `short` if the file ends before its last page,
 * which is harmless if the missing pages are unused. Only a full read can show that.
 */
function checkHeader(path: string): 'short' | null {
  if (!existsSync(path))
    throw new DataDirError(
      `${path} is missing: restore it, or use another data directory. A node without its disk could vote twice.`,
    )
  const file = openDisk(path)
  try {
    const damage = findDamage(file)
    if (damage === null || damage === 'short') return damage
    throw createDamageError(path, DAMAGES[damage])
  } finally {
    closeSync(file)
  }
}

/** Opens the file with write access, as LMDB does, so that a missing permission is not later reported as damage. */
function openDisk(path: string): number {
  try {
    return openSync(path, 'r+')
  } catch (error) {
    throw new DataDirError(`${path} cannot be opened: ${error instanceof Error ? error.message : String(error)}`)
  }
}

const DAMAGES = {
  magic: 'it is not an LMDB database',
  page: 'its first pages are inconsistent',
  root: 'it ends before its data',
  short: 'it ends before its data',
} as const

function findDamage(file: number): keyof typeof DAMAGES | null {
  const { size } = fstatSync(file)
  const first = metaAt(file, 0)
  if (first === null) return 'magic'
  const { pageSize } = first
  if (pageSize < PAGE_SIZES.min || pageSize > PAGE_SIZES.max || (pageSize & (pageSize - 1)) !== 0) return 'page'
  const second = metaAt(file, pageSize)
  if (second === null) return 'magic'
  if (second.pageSize !== pageSize) return 'page'
  const newest = second.transaction > first.transaction ? second : first
  const pages = BigInt(Math.floor(size / pageSize))
  if (newest.roots.some((root) => root !== NO_PAGE && root >= pages)) return 'root'
  return newest.lastPage >= pages ? 'short' : null
}

interface Meta {
  readonly pageSize: number
  readonly roots: readonly bigint[]
  readonly lastPage: bigint
  readonly transaction: bigint
}

function metaAt(file: number, position: number): Meta | null {
  const bytes = Buffer.alloc(META_BYTES)
  if (readSync(file, bytes, 0, META_BYTES, position) < META_BYTES) return null
  if (bytes.readUInt32LE(AT.magic) !== MAGIC || bytes.readUInt16LE(AT.version) !== VERSION) return null
  return {
    pageSize: bytes.readUInt32LE(AT.pageSize),
    roots: [bytes.readBigUInt64LE(AT.freeRoot), bytes.readBigUInt64LE(AT.mainRoot)],
    lastPage: bytes.readBigUInt64LE(AT.lastPage),
    transaction: bytes.readBigUInt64LE(AT.transaction),
  }
}

/** The time that each disk adds to the limit for reading all of them. */
const READ_TIMEOUT_MS = 120_000

interface Damage {
  readonly path: string
  readonly reason: string
}

/**
 * Reads the disks in a child process, because a damaged page can crash the reader. Returns the first damage, or null.
 */
function readDisks(paths: readonly string[], format: number): Promise<Damage | null> {
  const reader = fileURLToPath(new URL('./read-disk.js', import.meta.url))
  const timeout = READ_TIMEOUT_MS * paths.length
  // The reader connects to nothing, and Node.js would parse these certificates at its start.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined }
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [reader, String(format), ...paths], { timeout, env }, (error, output) => {
      if (error === null) return resolve(null)
      const lines = output.split('started\n')[1]?.split('\n') ?? []
      const [path, reason = ''] = [paths[lines.length - 1], lines.at(-1)]
      // A reader that did not start, or was stopped from outside, says nothing about the files.
      if (error.signal === 'SIGINT' || error.signal === 'SIGTERM' || error.signal === 'SIGKILL')
        return reject(
          new DataDirError(`the check of ${path ?? 'the disks'} was interrupted or took too long: start again`),
        )
      if (path === undefined) return reject(new Error(`the check of the disks failed: ${error.message}`))
      resolve({ path, reason: reason === '' ? 'its pages cannot be read' : reason })
    })
  })
}
