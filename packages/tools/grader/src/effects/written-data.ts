/**
 * Works out what a run has left in Vault, from the writes that Vault has executed. Nothing is read back, because a read
 * can have effects of its own in many engines, and because the program may have revoked the root token.
 */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { isDeepStrictEqual } from 'node:util'
import { fieldOf, isAnswered } from '../gateway/exchanges.ts'
import { isExecuted, type Recording, type Transfer } from './recording.ts'

/** What a run has left at one path. */
export interface Written {
  readonly path: string
  /**
   * A `stored` path keeps only its last body, as a secret does. A `called` path returns a result for each body, as
   * `pki/issue` does, so all of its bodies count, in any order.
   */
  readonly kind: 'stored' | 'called' | 'deleted'
  readonly bodies: readonly JsonValue[]
  /** Whether the data is as it was before the run, apart from tokens and leases. */
  readonly isUnchanged: boolean
}

interface PathState {
  kind: Written['kind'] | null
  bodies: JsonValue[]
  /** The data before the run: null if there was none, and undefined if the run does not show it. */
  before: JsonValue | undefined
  /** Whether the path had data before the run, as far as the run shows it. */
  hasExisted: boolean
  hasTriedWrite: boolean
  hasChanged: boolean
  /** The last version that the run has written to KV version 2. */
  version: JsonValue
}

/** A program may renew or give up its tokens and leases at any time. */
const UPKEEP = /(?:^|\/)(?:auth\/token\/(?:renew|revoke|lookup)|sys\/(?:leases|renew|revoke|wrapping)(?:\/|$))/
const KV2_PATH = /^(.+?)\/(data|metadata|delete|undelete|destroy)\/(.+)$/
const MOUNT_PATH = /^(.*?)sys\/(?:mounts|(auth))\/(.+)$/

export function listWritten({ transfers }: Recording): readonly Written[] {
  const states = new Map<string, PathState>()
  for (const transfer of transfers) {
    const { kind } = transfer.exchange
    if (kind === 'read') noteRead(findState(states, transfer.path), transfer)
    else if (kind === 'write' && !UPKEEP.test(transfer.path)) noteWrite(states, transfer)
  }
  return [...states].flatMap(([path, state]) => {
    const { kind, bodies } = state
    return kind === null ? [] : [{ path, kind, bodies: kind === 'deleted' ? [] : bodies, isUnchanged: isUndone(state) }]
  })
}

function isUndone({ kind, bodies, before, hasExisted, hasTriedWrite, hasChanged }: PathState): boolean {
  if (!hasChanged) return true
  if (kind === 'deleted') return before === null || (hasTriedWrite && !hasExisted)
  return kind === 'stored' && isDeepStrictEqual(bodies, [before])
}

function findState(states: Map<string, PathState>, path: string): PathState {
  const state = states.get(path) ?? {
    kind: null,
    bodies: [],
    before: undefined,
    hasExisted: false,
    hasTriedWrite: false,
    hasChanged: false,
    version: null,
  }
  states.set(path, state)
  return state
}

/** Returns the fields of a secret of either KV version, or the data of another engine. */
export function readData({ returned }: Transfer): JsonValue {
  const data = fieldOf(returned, 'data')
  return fieldOf(fieldOf(data, 'metadata'), 'version') === null ? data : fieldOf(data, 'data')
}

function noteRead(state: PathState, transfer: Transfer): void {
  const { exchange, status } = transfer
  if (state.kind !== null || state.before !== undefined || !isAnswered(exchange)) return
  if (exchange.key.startsWith('LIST ') || ![200, 404].includes(status)) return
  state.before = status === 404 ? null : readData(transfer)
  state.hasExisted = status === 200
}

function noteWrite(states: Map<string, PathState>, transfer: Transfer): void {
  const { exchange, path, sent, status, returned } = transfer
  const [, mount, operation, name] = KV2_PATH.exec(path) ?? []
  const state = findState(states, path)
  state.hasTriedWrite ||= exchange.method !== 'DELETE'
  if (!isExecuted(transfer)) return
  if (exchange.method === 'DELETE') return noteDelete(states, path)
  const versions = fieldOf(sent, 'versions')
  if (operation !== undefined && operation !== 'data' && Array.isArray(versions)) {
    const secret = findState(states, `${mount}/data/${name}`)
    // The numbers of versions are not compared, because a repeated write changes them.
    if (versions.map(String).includes(JSON.stringify(secret.version)))
      secret.kind = operation === 'undelete' ? 'stored' : 'deleted'
    else Object.assign(state, { kind: 'called', hasChanged: true })
    return
  }
  const isLease = fieldOf(returned, 'auth') !== null || Boolean(fieldOf(returned, 'lease_id'))
  const isKv2 = operation === 'data' && status === 200 && isJsonObject(fieldOf(sent, 'data'))
  state.hasChanged ||= isKv2 || (!isLease && exchange.served.lastWritten > 0)
  if (!isKv2 && (status === 200 || state.kind === 'called')) {
    state.kind = 'called'
    state.bodies.push(sent)
    return
  }
  if (isKv2) {
    state.version = fieldOf(fieldOf(returned, 'data'), 'version')
    if (state.kind === null && state.before === undefined) state.hasExisted = Number(state.version) > 1
  }
  // The option `cas` is left out, because it depends on how often the secret was written.
  const body = isKv2 ? fieldOf(sent, 'data') : sent
  state.bodies = [exchange.method === 'PATCH' ? mergePatch(state.bodies[0] ?? state.before ?? null, body) : body]
  state.kind = 'stored'
}

function noteDelete(states: Map<string, PathState>, path: string): void {
  const [, kvMount, operation, name] = KV2_PATH.exec(path) ?? []
  const isWholeSecret = operation === 'metadata'
  if (isWholeSecret) findState(states, path).kind = null
  const state = findState(states, isWholeSecret ? `${kvMount}/data/${name}` : path)
  Object.assign(state, { kind: 'deleted', bodies: [], hasChanged: true })
  const [, namespace, auth, mount] = MOUNT_PATH.exec(path) ?? []
  if (mount === undefined) return
  const prefix = `${namespace}${auth === undefined ? '' : 'auth/'}${mount}/`
  for (const each of states.keys()) if (each.startsWith(prefix) || each.startsWith(`${path}/`)) states.delete(each)
}

/** Merges the top level of a patch. A null stays if the field that it removes is unknown, so that it is compared. */
function mergePatch(target: JsonValue, patch: JsonValue): JsonValue {
  if (!isJsonObject(target) || !isJsonObject(patch)) return patch
  const fields = Object.entries({ ...target, ...patch })
  return Object.fromEntries(fields.filter(([key, value]) => value !== null || fieldOf(target, key) === null))
}
