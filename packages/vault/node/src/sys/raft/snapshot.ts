/**
 * Saves and restores all data: `sys/storage/raft/snapshot` (docs/vault/system.md#raft-snapshot).
 * Invariant: a restored snapshot is one entry of the log or one `adopt` effect, so every node has all of it or nothing.
 */

import { SNAPSHOT_MIB_MAX, SNAPSHOT_TYPE, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { KeyChange } from '@fourtwelve/raft'
import { errorOutcome } from '@fourtwelve/vault-sdk'
import { tokenOf, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import { epochOf, type GenerationCounter } from '../../records/consistent-token.ts'
import { isSecondary, scopeOfChange } from '../../records/replication-role.ts'
import type { NodeState } from '../../state/node-state.ts'
import { writeBatch } from '../../state/turn.ts'
import { GENERATION_KEY, LEADER_KEY, PRIMARY_POSITION_KEY, REPLICATION_ROLE_KEY } from '../../storage/keys.ts'
import { onRaft } from '../cluster-status.ts'
import { isForeign, listAdoptedValues, withOwnAccess } from './foreign-snapshot.ts'
import { decodeSnapshot, encodeSnapshot, SAVED_MIB_MAX, sealIdOf } from './snapshot-format.ts'

export const SNAPSHOT_PATHS: readonly PathSpec[] = [
  {
    path: 'storage/raft/snapshot',
    forwardsUnchecked: 'vault',
    redirects: true,
    operations: {
      read: { on: 'any', handle: onRaft(save) },
      write: { on: 'active', forwardsUntried: 'openbao', handle: onRaft((context) => restore(context, false)) },
    },
  },
  {
    path: 'storage/raft/snapshot-force',
    forwardsUnchecked: true,
    redirects: true,
    operations: { write: { on: 'active', handle: onRaft((context) => restore(context, true)) } },
  },
]

function save({ turn: { node } }: RequestContext): Outcome {
  const text = encodeSnapshot(node)
  if (text !== null) return { kind: 'text', status: 200, type: SNAPSHOT_TYPE, text }
  return errorOutcome(
    500,
    `a new snapshot has at most ${SAVED_MIB_MAX} MiB: delete some data, or stop the cluster and copy its data directory`,
  )
}

const SIZE_LIMIT = `a snapshot has at most ${SNAPSHOT_MIB_MAX} MiB`

/** With `force`, a snapshot is accepted even if it belongs to other unseal keys. */
function restore(context: RequestContext, force: boolean): Outcome {
  const { turn, request, data } = context
  const { node } = turn
  const { body } = request.http
  const unpacked = body.kind === 'snapshot' ? body.unpack() : data
  if (unpacked === 'too-large') return errorOutcome(413, `${SIZE_LIMIT}: restore one that fourtwelve has saved`)
  if (unpacked === 'invalid') return errorOutcome(400, 'the body is damaged, or not a snapshot of fourtwelve')
  const decoded = decodeSnapshot(unpacked)
  if ('error' in decoded) return errorOutcome(400, decoded.error)
  const { sealId, identity, values } = decoded.value
  const hasOtherKeys = isForeign(node, decoded.value, tokenOf(context).entry)
  if (!force && (hasOtherKeys || sealId !== sealIdOf(node))) return errorOutcome(400, OTHER_KEYS)
  if (!hasOtherKeys) return replaceValues(context, values, { kind: 'done' })
  if (node.others.length > 0) return errorOutcome(400, SHARED_KEYS)
  if (identity === null || node.keys === null) {
    const note = `${identity === null ? SNAPSHOT_LACKS_KEYS : CANNOT_ADOPT}, ${LOGINS_LOST}`
    return replaceValues(context, withOwnAccess(node, values), { kind: 'done', note })
  }
  const foreign = { ...identity, values: listAdoptedValues(values, nextEpoch(node, values)) }
  turn.effects.push({ kind: 'adopt', id: request.id, foreign })
  return { kind: 'done' }
}

const SHARED_KEYS =
  'the snapshot has the keys of another cluster, and clusters that replicate must share their keys: restore it into a single cluster'
const SNAPSHOT_LACKS_KEYS =
  'the snapshot is from another cluster and lacks its keys, because a release before 1.6.0 or a simulation saved it'
const CANNOT_ADOPT = 'the snapshot is from another cluster, whose keys a simulation cannot adopt'
const LOGINS_LOST =
  'so its tokens and logins are lost: use the root token and the unseal keys of this cluster, and set passwords, role IDs and secret IDs again'

function replaceValues({ turn, request }: RequestContext, values: JsonObject, success: Outcome): Outcome {
  const { node } = turn
  const changes = changesTo(node, values).filter((change) => mayRestore(node, change))
  const missingRoom = turn.crypto.describeMissingRoom?.(changes) ?? null
  if (missingRoom !== null) return errorOutcome(500, `the restore failed, and the data is unchanged: ${missingRoom}`)
  writeBatch(turn, request.id, [...changes, { key: GENERATION_KEY, value: nextEpoch(node, values) }])
  return success
}

/** A secondary restores only its local data, and keeps following its primary for the rest. */
const mayRestore = (node: NodeState, change: KeyChange): boolean =>
  !isSecondary(node) ||
  (scopeOfChange(node, change) === 'local' &&
    change.key !== PRIMARY_POSITION_KEY &&
    change.key !== REPLICATION_ROLE_KEY)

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
function nextEpoch(node: NodeState, values: JsonObject): GenerationCounter {
  const stored = values[GENERATION_KEY] as GenerationCounter | undefined
  const latest = Math.max(epochOf(node), stored?.counter ?? 0)
  return { counter: latest + (node.config.switches.epoch_on_restore === 'incremented' ? 1 : 0) }
}
