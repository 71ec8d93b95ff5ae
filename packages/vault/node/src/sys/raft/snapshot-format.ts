/** Encodes and decodes the state in a snapshot (docs/reference/data.md#snapshots). */

import {
  asText,
  DIGEST_START,
  isJsonObject,
  mixText,
  type ClusterId,
  type JsonObject,
  type JsonValue,
} from '@fourtwelve/protocol'
import type { Result } from '@fourtwelve/vault-sdk/formats'
import { readSavedKeys, type SavedKeys } from '../../records/cluster-keys.ts'
import type { NodeState } from '../../state/node-state.ts'
import { KEYRING_KEY } from '../../storage/keys.ts'
import { sealOf } from '../seal/key-shares.ts'

/**
 * Increase this number whenever stored data changes its form, and convert the previous format in `decodeSnapshot`
 * (docs/reference/data.md).
 */
const FORMAT = 3
/** Formats 1 and 2 have the same values as format 3, but no `identity`. Format 1 also lacks the field `format`. */
const FORMATS: readonly JsonValue[] = [1, 2, FORMAT]

/**
 * Limits new snapshots, because a restore needs several copies on each node. A restore accepts larger ones, so that
 * every stored snapshot opens.
 */
export const SAVED_MIB_MAX = 256

export interface DecodedSnapshot {
  readonly sealId: string
  /**
   * `identity` describes the cluster that saved the snapshot. Snapshots of earlier releases and of simulations do not
   * have its keys.
   */
  readonly identity: { readonly cluster: ClusterId; readonly clusterName: string; readonly keys: SavedKeys } | null
  readonly values: JsonObject
}

/** Identifies the set of unseal keys that a snapshot belongs to. */
export const sealIdOf = (node: NodeState): string => `${node.cluster} ${sealOf(node).nonce}`

/** The digest detects an edited snapshot, because nodes do not validate the data that they have stored. */
function computeDigest(values: string, identity: unknown): number {
  const digest = mixText(DIGEST_START, values)
  return identity === undefined ? digest : mixText(digest, JSON.stringify(identity))
}

/** Returns null if the snapshot would exceed SAVED_MIB_MAX. */
export function encodeSnapshot(node: NodeState): string | null {
  try {
    const values = JSON.stringify(Object.fromEntries(node.store.entries()))
    const { cluster, clusterName, keys } = node
    const identity = keys === null ? undefined : { cluster, clusterName, keys }
    const digest = computeDigest(values, identity)
    const head = JSON.stringify({ format: FORMAT, seal: sealIdOf(node), identity, digest })
    // The values are encoded once, because the node sends no heartbeat meanwhile.
    const text = `${head.slice(0, -1)},"values":${values}}`
    return fitsInBytes(text, SAVED_MIB_MAX * 1024 * 1024) ? text : null
  } catch (error) {
    // V8 throws a RangeError for a string that is too long.
    if (error instanceof RangeError) return null
    throw error
  }
}

/** Counts the UTF-8 bytes without encoding the text. Each half of a surrogate pair counts as two bytes. */
function fitsInBytes(text: string, limit: number): boolean {
  if (3 * text.length <= limit) return true
  let bytes = 0
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    bytes += code < 0x80 ? 1 : code < 0x800 || (code >= 0xd800 && code < 0xe000) ? 2 : 3
  }
  return bytes <= limit
}

const NOT_A_SNAPSHOT = { error: 'the body is not a snapshot of fourtwelve' }

export function decodeSnapshot({ format = 1, seal, identity, digest, values }: JsonObject): Result<DecodedSnapshot> {
  if (!FORMATS.includes(format))
    return {
      error: `the snapshot has ${typeof format === 'number' ? `format ${format}` : 'an unknown format'}, and this version restores 1 to ${FORMAT}: use the version that saved it`,
    }
  if (!isJsonObject(values) || !isState(values)) return NOT_A_SNAPSHOT
  if (digest !== computeDigest(JSON.stringify(values), identity))
    return { error: 'the snapshot does not match its digest: restore one that fourtwelve has saved, unchanged' }
  const own = readIdentity(identity)
  if (own === null && identity !== undefined) return NOT_A_SNAPSHOT
  return { value: { sealId: asText(seal), identity: own, values } }
}

/** Checks the basic shape of a snapshot's values, because every node must be able to apply what is restored. */
const isState = (values: JsonObject): boolean =>
  Object.hasOwn(values, KEYRING_KEY) && Object.values(values).every(isJsonObject)

function readIdentity(identity: JsonValue | undefined): DecodedSnapshot['identity'] {
  if (!isJsonObject(identity)) return null
  const { cluster, clusterName } = identity
  const keys = readSavedKeys(identity['keys'])
  if (keys === null || typeof cluster !== 'string' || typeof clusterName !== 'string') return null
  return { cluster: cluster as ClusterId, clusterName, keys }
}
