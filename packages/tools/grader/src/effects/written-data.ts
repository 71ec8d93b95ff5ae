/**
 * Works out what data a run has left in Vault, from the recorded writes that Vault executed. The data is not read
 * back here, because reads have side effects in many engines, and because the program may have revoked the root token.
 */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { isDeepStrictEqual } from 'node:util'
import { fieldOf, isAnswered } from '../gateway/exchanges.ts'
import { isExecuted, type Recording, type Transfer } from './recording.ts'

/** The data that a run has left at one path in Vault. */
export interface Written {
  readonly path: string
  /**
   * What happened at the path. At a `stored` path, such as a secret, only the last body counts. A `called` path, such
   * as `pki/issue`, returns a result for each request, so all bodies count, in any order. A `deleted` path has no
   * bodies.
   */
  readonly kind: 'stored' | 'called' | 'deleted'
  readonly bodies: readonly JsonValue[]
  /**
   * Whether the recording shows that the path ends up as it was. Creating a token or a lease does not count as a
   * change.
   */
  readonly isUnchanged: boolean
}

interface PathState {
  kind: Written['kind'] | null
  bodies: JsonValue[]
  /**
   * The data at the path before the run. It is null if there was none, and undefined if no read in the run revealed it.
   */
  before: JsonValue | undefined
  /** Whether the run's responses show that the path already had data before the run. */
  hasExisted: boolean
  hasTriedWrite: boolean
  hasChanged: boolean
  /** The version number that Vault returned for the run's last write to this path, if it is a KV version 2 secret. */
  version: JsonValue
}

/**
 * Matches the paths for the upkeep of existing tokens and leases, and for response wrapping. Writes to these paths are
 * not compared, because a program may renew or revoke its tokens and leases at any time.
 */
const UPKEEP = /(?:^|\/)(?:auth\/token\/(?:renew|revoke|lookup)|sys\/(?:leases|renew|revoke|wrapping)(?:\/|$))/
const KV2_PATH = /^(.+?)\/(data|metadata|delete|undelete|destroy)\/(.+)$/
const MOUNT_PATH = /^(.*?)sys\/(?:mounts|(auth))\/(.+)$/

/** Returns the `data/` path of the secret if `path` looks like a path of KV version 2, and otherwise `path` itself. */
export const findDataPath = (path: string): string => path.replace(KV2_PATH, '$1/data/$3')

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

/**
 * Returns the `data` of a response. For a KV version 2 secret, returns the inner `data`, which holds the secret's
 * fields.
 */
export function readData({ returned }: Pick<Transfer, 'returned'>): JsonValue {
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
  if (exchange.method === 'DELETE') return noteDelete(states, path, exchange.served.lastWritten > 0)
  const versions = fieldOf(sent, 'versions')
  if (operation !== undefined && operation !== 'data' && Array.isArray(versions)) {
    const secret = findState(states, `${mount}/data/${name}`)
    // Version numbers are not compared between runs, because a repeated write shifts them. What counts is whether the
    // request deletes or restores the version that this run wrote last.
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
  // For KV version 2, only `data` is kept. The option `cas` varies with how often the secret was written.
  const body = isKv2 ? fieldOf(sent, 'data') : sent
  state.bodies = [exchange.method === 'PATCH' ? mergePatch(state.bodies[0] ?? state.before ?? null, body) : body]
  state.kind = 'stored'
}

function noteDelete(states: Map<string, PathState>, path: string, hasStored: boolean): void {
  const [, kvMount, operation, name] = KV2_PATH.exec(path) ?? []
  const isWholeSecret = operation === 'metadata'
  if (isWholeSecret) findState(states, path).kind = null
  const state = findState(states, isWholeSecret ? `${kvMount}/data/${name}` : path)
  Object.assign(state, { kind: 'deleted', bodies: [], hasChanged: state.hasChanged || hasStored })
  const [, namespace, auth, mount] = MOUNT_PATH.exec(path) ?? []
  if (mount === undefined) return
  const prefix = `${namespace}${auth === undefined ? '' : 'auth/'}${mount}/`
  for (const each of states.keys()) if (each.startsWith(prefix) || each.startsWith(`${path}/`)) states.delete(each)
}

/**
 * Applies the top level of a JSON merge patch to `target`. A null removes a field of `target`. If `target` does not
 * have that field, the null is kept, so that the attempted removal is still compared between runs.
 */
function mergePatch(target: JsonValue, patch: JsonValue): JsonValue {
  if (!isJsonObject(target) || !isJsonObject(patch)) return patch
  const fields = Object.entries({ ...target, ...patch })
  return Object.fromEntries(fields.filter(([key, value]) => value !== null || fieldOf(target, key) === null))
}
