/**
 * Saves and restores all data: `sys/storage/raft/snapshot` (BEHAVIOR.md#raft-snapshot).
 * Invariant: a restored snapshot is one entry of the log, so every node has all of it or nothing.
 */

import {
  DIGEST_START,
  isJsonObject,
  mixText,
  SNAPSHOT_TYPE,
  type JsonObject,
  type JsonValue,
} from '@fourtwelve/protocol'
import type { PathSpec } from '../../mounts/path-spec.ts'
import type { NodeState } from '../../node-state.ts'
import type { KeyChange } from '../../raft/state-machine.ts'
import type { RequestContext } from '../../request/context.ts'
import { errorOutcome, type Outcome } from '../../request/outcome.ts'
import { GENERATION_KEY, KEYRING_KEY, LEADER_KEY } from '../../storage/keys.ts'
import { epochOf, type GenerationCounter } from '../../tokens/consistent-token.ts'
import { writeBatch } from '../../turn.ts'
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

/** Which keys unseal the data of a snapshot. */
const sealIdOf = (node: NodeState): string => `${node.cluster} ${sealOf(node).nonce}`

/** Notices a snapshot that was edited: nodes rely on the shape of what they have stored. */
const digestOf = (values: object): number => mixText(DIGEST_START, JSON.stringify(values))

function save({ turn: { node } }: RequestContext): Outcome {
  const values = Object.fromEntries(node.store.entries())
  const snapshot = { seal: sealIdOf(node), digest: digestOf(values), values }
  return { kind: 'text', status: 200, type: SNAPSHOT_TYPE, text: JSON.stringify(snapshot) }
}

/** `force`: also one that other keys unseal. */
function restore({ turn, request, data }: RequestContext, force: boolean): Outcome {
  const { node } = turn
  const { seal, digest, values } = data
  if (values === undefined || !isJsonObject(values) || !isState(values))
    return errorOutcome(400, 'the body is not a snapshot of fourtwelve')
  if (digest !== digestOf(values))
    return errorOutcome(
      400,
      'the snapshot does not match its digest: restore one that this version has saved, unchanged',
    )
  if (!force && seal !== sealIdOf(node)) return errorOutcome(400, OTHER_KEYS)
  writeBatch(turn, request.id, [...changesTo(node, values), newEpoch(node, values)])
  return { kind: 'done' }
}

/** Whatever is restored is applied by every node, so what none can read is rejected. */
const isState = (values: JsonObject): boolean =>
  Object.hasOwn(values, KEYRING_KEY) && Object.values(values).every(isJsonObject)

const OTHER_KEYS =
  'could not verify hash file, possibly the snapshot is using a different set of unseal keys; use the snapshot-force API to bypass this check'

/** The active node stays. */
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

/** Tokens from before have an older one, so their index is no longer checked. */
function newEpoch(node: NodeState, values: JsonObject): KeyChange {
  const stored = values[GENERATION_KEY] as GenerationCounter | undefined
  const latest = Math.max(epochOf(node), stored?.counter ?? 0)
  const value: GenerationCounter = {
    counter: latest + (node.config.switches.epoch_on_restore === 'incremented' ? 1 : 0),
  }
  return { key: GENERATION_KEY, value }
}
