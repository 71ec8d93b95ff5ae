/**
 * The data directory: `cluster.json` with the identity and keys of the cluster, and a directory for each node. With
 * several clusters, each has a directory for its nodes, and one file describes all: they are created together.
 *
 * Invariants:
 * - Only the owner can read its files, if the file system has modes.
 * - A directory with an unknown format or other nodes is never changed.
 * - `cluster.json` is written atomically.
 * - The disks of nodes are removed only while the directory is marked as unfinished.
 */

import { readJson, tryOr } from '@fourtwelve/text'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import zlib from 'node:zlib'
import { clusterOf, isMapping, type ClusterId, type JsonValue, type NodeId } from '@fourtwelve/protocol'
import { readSavedKeys, type SavedKeys } from '@fourtwelve/vault-node'
import { decodeKeys, encodeKeys } from '../machine/real-crypto.ts'
import { flushDirectory, removeClosed, renameClosed } from '../storage/file-system.ts'
import type { ClusterIdentity } from './node-setup.ts'

/**
 * The format version of the data directory. Increase it with every change to the files, and migrate the previous format
 * (docs/reference/data.md).
 */
export const FORMAT = 4
/** The oldest format that can be opened. No release has written an earlier format. */
const FORMAT_MIN = 2

type ClusterNames = Omit<ClusterIdentity, 'keys'>

interface ClusterFile extends ClusterNames {
  readonly format: number
  /** The nodes of all clusters, cluster by cluster. */
  readonly nodes: readonly NodeId[]
  readonly keys: SavedKeys
  /** The clusters after the first, which share its keys. The field is omitted if there is only one cluster. */
  readonly others?: readonly ClusterNames[]
}

export interface StoredClusters {
  readonly format: number
  readonly identities: readonly ClusterIdentity[]
}

export class DataDirError extends Error {}

const fileOf = (folder: string): string => join(folder, 'cluster.json')
export const nodeDir = (folder: string, node: NodeId): string => join(folder, node)
export const databaseFile = (folder: string, node: NodeId): string => join(nodeDir(folder, node), DISK_FILE)

/**
 * Reads `cluster.json`, or returns null if it is missing. Throws DataDirError if the file is unusable or lists other
 * nodes.
 */
export function readClusterDir(folder: string, nodes: readonly NodeId[]): StoredClusters | null {
  if (!existsSync(fileOf(folder))) return null
  let read: unknown
  try {
    const json = readJson(readFileSync(fileOf(folder), 'utf8').trim())
    if ('error' in json) throw new Error(json.error)
    read = json.value
  } catch (error) {
    throw new DataDirError(
      `${fileOf(folder)} cannot be read (${error instanceof Error ? error.message : String(error)}): restore a copy, or use another data directory`,
    )
  }
  if (!isMapping(read))
    throw new DataDirError(`${fileOf(folder)} is invalid: restore a copy, or use another data directory`)
  const { format, checksum } = read
  if (typeof format !== 'number' || !Number.isInteger(format) || format < FORMAT_MIN || format > FORMAT)
    throw new DataDirError(
      `${folder} has format ${String(format)}, and this version opens ${FORMAT_MIN} to ${FORMAT}: use the version that wrote it, or another data directory`,
    )
  const file = clusterIn(read, format)
  if (file === null)
    throw new DataDirError(`${fileOf(folder)} is incomplete: restore a copy, or use another data directory`)
  if ((format === FORMAT || checksum !== undefined) && checksum !== computeChecksum(file))
    throw new DataDirError(
      `${fileOf(folder)} is damaged (it does not match its checksum): restore a copy, or use another data directory`,
    )
  if (file.nodes.join() !== nodes.join())
    throw new DataDirError(`${folder} has ${describeNodes(file.nodes, clustersOf(nodes))}`)
  const { cluster, clusterName, keys, dialect, others = [] } = file
  const own = decodeKeys(keys)
  return {
    format,
    identities: [{ cluster, clusterName, ...dialectField(dialect) }, ...others].map((names) => ({
      ...names,
      keys: own,
    })),
  }
}

/** The checksum covers the values instead of the text, so that an editor may reformat the file. */
const computeChecksum = ({ format, cluster, clusterName, nodes, keys, others = [], dialect }: ClusterFile): number =>
  zlib.crc32(
    JSON.stringify([format, cluster, clusterName, nodes, keys, others, ...(dialect === undefined ? [] : [dialect])]),
  )

/** Returns the `dialect` field to store. The field is omitted for Vault. */
export const dialectField = (dialect: unknown): Pick<ClusterIdentity, 'dialect'> =>
  dialect === 'openbao' ? { dialect } : {}

const clustersOf = (nodes: readonly NodeId[]): number => new Set(nodes.map(clusterOf)).size

/**
 * Describes the stored nodes for an error message, with the flags that start them. `wanted` is the number of clusters
 * that the user asked for.
 */
function describeNodes(nodes: readonly NodeId[], wanted: number): string {
  const clusters = clustersOf(nodes)
  const standbys = nodes.length / clusters - 1
  const flags = `${clusters === wanted ? '' : `--clusters ${clusters} `}--standbys ${standbys}`
  return clusters === 1
    ? `a cluster with ${standbys} standbys: start it with ${flags}`
    : `${clusters} clusters with ${standbys} standbys each: start them with ${flags}`
}

/**
 * Writes `cluster.json` atomically. There must be at least one cluster, and the first cluster's keys are stored for
 * all.
 */
export function writeClusterDir(
  folder: string,
  nodes: readonly NodeId[],
  [first, ...rest]: readonly ClusterIdentity[],
): void {
  if (first === undefined) throw new Error('a data directory must have a cluster')
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const { cluster, clusterName, keys, dialect } = first
  const file: ClusterFile = {
    format: FORMAT,
    ...dialectField(dialect),
    cluster,
    clusterName,
    nodes,
    keys: encodeKeys(keys),
    ...(rest.length === 0
      ? {}
      : { others: rest.map((each) => ({ cluster: each.cluster, clusterName: each.clusterName })) }),
  }
  const temporary = `${fileOf(folder)}.tmp`
  const text = JSON.stringify({ ...file, checksum: computeChecksum(file) }, null, 2)
  writeFileSync(temporary, `${text}\n`, { mode: 0o600, flush: true })
  renameClosed(temporary, fileOf(folder))
  flushDirectory(folder)
}

export function removeClusterFile(folder: string): void {
  removeClosed(fileOf(folder))
  flushDirectory(folder)
}

const markerFile = (folder: string): string => join(folder, 'fourtwelve-unfinished')

/**
 * Marks the directory as unfinished, and removes `cluster.json`. If the process crashes before that file is written
 * again, the next start may clear the disks.
 */
export function markUnfinished(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  writeFileSync(markerFile(folder), '', { mode: 0o600 })
  flushDirectory(folder)
  removeClusterFile(folder)
}

/** Removes the "unfinished" marker. Call this after writing `cluster.json`, and before any node serves a request. */
export function markFinished(folder: string): void {
  removeClosed(markerFile(folder))
  flushDirectory(folder)
}

/**
 * Checks a directory without `cluster.json`. Throws DataDirError if it contains a node's disk and is not marked as
 * unfinished.
 */
export function requireNoData(folder: string): void {
  if (existsSync(markerFile(folder))) return
  // Look for the disk of any node, even one that is not being started. With several clusters, the disks are one level
  // deeper.
  const disk = [folder, ...listNames(folder).map((name) => join(folder, name))]
    .filter((parent) => !existsSync(fileOf(parent)))
    .flatMap((parent) =>
      listNames(parent).flatMap((name) => (/^n\d+$/.test(name) ? join(parent, name, DISK_FILE) : [])),
    )
    .find((path) => existsSync(path))
  if (disk !== undefined)
    throw new DataDirError(
      `${fileOf(folder)} is missing, and has the keys of ${disk}: restore it, or use another data directory`,
    )
}

/** Lists a directory. Returns an empty list for a file or an unreadable directory, such as `lost+found`. */
const listNames = (folder: string): readonly string[] => tryOr([], () => readdirSync(folder))

/** Removes the files of nodes, and no others. */
export function clearClusterDir(folder: string, nodes: readonly NodeId[]): void {
  if (!existsSync(markerFile(folder))) throw new Error(`${folder} must be marked as unfinished before it is cleared`)
  for (const node of nodes) for (const file of NODE_FILES) removeClosed(join(nodeDir(folder, node), file))
}

/** The name of the database file that `lmdb-storage.ts` opens. */
const DISK_FILE = 'data.mdb'
const NODE_FILES = [DISK_FILE, `${DISK_FILE}-lock`]

function clusterIn(file: Readonly<Record<string, unknown>>, format: number): ClusterFile | null {
  const { nodes, others = [] } = file
  const keys = readSavedKeys(file['keys'] as JsonValue | undefined)
  const first = namesIn(file)
  if (first === null || keys === null || !isTexts(nodes) || !Array.isArray(others)) return null
  const rest = others.map(namesIn).filter((names) => names !== null)
  if (rest.length < others.length || clustersOf(nodes as readonly NodeId[]) !== 1 + rest.length) return null
  return {
    format,
    ...dialectField(file['dialect']),
    ...first,
    nodes: nodes as readonly NodeId[],
    keys,
    others: rest,
  }
}

function namesIn(value: unknown): ClusterNames | null {
  if (!isMapping(value)) return null
  const { cluster, clusterName } = value
  if (typeof cluster !== 'string' || typeof clusterName !== 'string') return null
  return { cluster: cluster as ClusterId, clusterName }
}

const isTexts = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((one) => typeof one === 'string')
