/**
 * Saves and restores all data: `sys/storage/raft/snapshot` (docs/vault/system.md#raft-snapshot).
 * Invariant: a restored snapshot is one entry of the log, so every node has all of it or nothing.
 */

import {
  DIGEST_START,
  isJsonObject,
  mixText,
  SNAPSHOT_MIB_MAX,
  SNAPSHOT_TYPE,
  type JsonObject,
  type JsonValue,
} from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import { errorOutcome } from '@fourtwelve/vault-sdk'
import type { RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { epochOf, type GenerationCounter } from '../../records/consistent-token.ts'
import { isSecondary, scopeOfChange } from '../../records/replication-role.ts'
import type { NodeState } from '../../state/node-state.ts'
import { writeBatch } from '../../state/turn.ts'
import {
  GENERATION_KEY,
  KEYRING_KEY,
  LEADER_KEY,
  PRIMARY_POSITION_KEY,
  REPLICATION_ROLE_KEY,
} from '../../storage/keys.ts'
import { onRaft } from '../cluster-status.ts'
import { sealOf } from '../seal/key-shares.ts'

export const SNAPSHOT_PATHS: readonly PathSpec[] = [
  {
    path: 'storage/raft/snapshot',
    alwaysForward: true,
    redirects: true,
    operations: {
      read: { on: 'active', handle: onRaft(save) },
      write: { on: 'active', handle: onRaft((context) => restore(context, false)) },
    },
  },
  {
    path: 'storage/raft/snapshot-force',
    alwaysForward: true,
    redirects: true,
    operations: { write: { on: 'active', handle: onRaft((context) => restore(context, true)) } },
  },
]

/** Identifies the set of unseal keys that a snapshot belongs to. */
const sealIdOf = (node: NodeState): string => `${node.cluster} ${sealOf(node).nonce}`

/** The digest detects an edited snapshot, because nodes do not validate the data that they have stored. */
const computeDigest = (values: string): number => mixText(DIGEST_START, values)

/**
 * Increase this number whenever stored data changes its form, and convert the previous format in `restore`
 * (docs/reference/data.md).
 */
const FORMAT = 2
/** A snapshot of format 1 has the same values as one of format 2, but no field `format`. */
const FIRST_FORMAT = 1

/**
 * Limits new snapshots, because a restore needs several copies on each node. A restore accepts larger ones, because
 * release 1.0.0 saved without a limit.
 */
const SAVED_MIB_MAX = 256

function save({ turn: { node } }: RequestContext): Outcome {
  const text = encodeSnapshot(node)
  if (text !== null) return { kind: 'text', status: 200, type: SNAPSHOT_TYPE, text }
  return errorOutcome(
    500,
    `a new snapshot has at most ${SAVED_MIB_MAX} MiB: delete some data, or stop the cluster and copy its data directory`,
  )
}

const SIZE_LIMIT = `a snapshot has at most ${SNAPSHOT_MIB_MAX} MiB`

/** Returns null if the snapshot would exceed SAVED_MIB_MAX. */
function encodeSnapshot(node: NodeState): string | null {
  try {
    const values = JSON.stringify(Object.fromEntries(node.store.entries()))
    const head = JSON.stringify({ format: FORMAT, seal: sealIdOf(node), digest: computeDigest(values) })
    // The values are encoded once, because the node sends no heartbeat meanwhile.
    const text = `${head.slice(0, -1)},"values":${values}}`
    return fitsInBytes(text, SAVED_MIB_MAX * 1024 * 1024) ? text : null
  } catch (error) {
    // V8 throws this for a string that is too long.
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

/** With `force`, a snapshot is accepted even if it belongs to other unseal keys. */
function restore({ turn, request, data }: RequestContext, force: boolean): Outcome {
  const { node } = turn
  const { body } = request.http
  const snapshot = body.kind === 'snapshot' ? body.unpack() : data
  if (snapshot === 'too-large') return errorOutcome(413, `${SIZE_LIMIT}: restore one that fourtwelve has saved`)
  if (snapshot === 'invalid') return errorOutcome(400, 'the body is damaged, or not a snapshot of fourtwelve')
  const { format = FIRST_FORMAT, seal, digest, values } = snapshot
  if (format !== FORMAT && format !== FIRST_FORMAT)
    return errorOutcome(
      400,
      `the snapshot has ${typeof format === 'number' ? `format ${format}` : 'an unknown format'}, and this version restores ${FIRST_FORMAT} to ${FORMAT}: use the version that saved it`,
    )
  if (values === undefined || !isJsonObject(values) || !isState(values))
    return errorOutcome(400, 'the body is not a snapshot of fourtwelve')
  if (digest !== computeDigest(JSON.stringify(values)))
    return errorOutcome(400, 'the snapshot does not match its digest: restore one that fourtwelve has saved, unchanged')
  if (!force && seal !== sealIdOf(node)) return errorOutcome(400, OTHER_KEYS)
  const changes = changesTo(node, values).filter((change) => mayRestore(node, change))
  writeBatch(turn, request.id, [...changes, newEpoch(node, values)])
  return { kind: 'done' }
}

/** A secondary restores only its local data, and keeps following its primary for the rest. */
const mayRestore = (node: NodeState, change: KeyChange): boolean =>
  !isSecondary(node) ||
  (scopeOfChange(node, change) === 'local' &&
    change.key !== PRIMARY_POSITION_KEY &&
    change.key !== REPLICATION_ROLE_KEY)

/** Checks the basic shape of a snapshot's values, because every node must be able to apply what is restored. */
const isState = (values: JsonObject): boolean =>
  Object.hasOwn(values, KEYRING_KEY) && Object.values(values).every(isJsonObject)

const OTHER_KEYS =
  'could not verify hash file, possibly the snapshot is using a different set of unseal keys; use the snapshot-force API to bypass this check'

/** Returns the changes that make the store equal to a snapshot, except for the leader's record and the epoch. */
function changesTo({ store }: NodeState, values: JsonObject): readonly KeyChange[] {
  const isKept = (key: string): boolean => key === LEADER_KEY || key === GENERATION_KEY
  const deleted = Array.from(store.entries(), ([key]) => key).filter((key) => !Object.hasOwn(values, key))
  const written = Object.entries(values).filter(([key, value]) => !isEqual(store.get(key), value))
  return [
    ...deleted.filter((key) => !isKept(key)).map((key) => ({ key, value: null })),
    ...written.filter(([key]) => !isKept(key)).map(([key, value]) => ({ key, value: value as JsonObject })),
  ]
}

const isEqual = (stored: object | undefined, value: JsonValue): boolean =>
  stored !== undefined && JSON.stringify(stored) === JSON.stringify(value)

/**
 * Returns the epoch after a restore. By default it is incremented, so that the indexes in earlier tokens are no longer
 * checked.
 */
function newEpoch(node: NodeState, values: JsonObject): KeyChange {
  const stored = values[GENERATION_KEY] as GenerationCounter | undefined
  const latest = Math.max(epochOf(node), stored?.counter ?? 0)
  const value: GenerationCounter = {
    counter: latest + (node.config.switches.epoch_on_restore === 'incremented' ? 1 : 0),
  }
  return { key: GENERATION_KEY, value }
}
