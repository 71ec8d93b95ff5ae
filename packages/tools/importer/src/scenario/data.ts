/** Generates the scenario's requests to KV. KV also replaces the secrets engines that are not simulated. */

import type { JsonObject } from '@fourtwelve/protocol'
import type { Kind, TypicalStep } from '../jobs/kinds.ts'
import {
  findStoredPath,
  isDeletion,
  isKv,
  isRead,
  isUndeletion,
  nameAfterSession,
  VERSIONED_KEY,
  type Operation,
} from '../log/operation.ts'
import type { Place, StepTies, Written } from './flow-line.ts'
import { inNamespace, type Setup } from './setup.ts'

export interface DataState {
  readonly setup: Setup
  /** Maps the index of each step that writes to what that step writes in the scenario. */
  readonly written: Map<number, Place>
  /**
   * The names of the saved single-use values that the flow has already used: versions that it replaced, and wrapping
   * tokens that it unwrapped.
   */
  readonly usedUp: Set<string>
  readonly isVersioned: (operation: Operation) => boolean
  readonly isApart: (read: TypicalStep) => boolean
  /**
   * Whether some other step gets a different response from the same path as this refused step. The refused step then
   * needs a path of its own.
   */
  readonly isContested: (refused: TypicalStep) => boolean
}

/**
 * The KV mount that receives the replacements for requests to mounts such as `sys/`, `auth/`, `identity/` and transit.
 * Those mounts keep their real engine in the scenario, so KV cannot be mounted there.
 */
const STAND_IN_MOUNT = 'stand-in'

/**
 * Returns a function that checks whether an operation's mount is KV version 2. The log does not state the version, so a
 * KV mount counts as version 2 if all its accepted steps have a prefix such as `data/`.
 */
export function detectVersions(kinds: readonly Kind[]): DataState['isVersioned'] {
  const plain = kinds
    .flatMap(({ steps }) => steps)
    .flatMap(({ operation: { namespace, mount, key }, expected }) =>
      // Refused requests are ignored, because a client may have used a version 1 path on a version 2 mount.
      VERSIONED_KEY.test(key) || expected !== null ? [] : inNamespace(namespace, mount),
    )
  return (operation) => isKv(operation) && !plain.includes(inNamespace(operation.namespace, operation.mount))
}

const locate = (operation: Operation): string =>
  `${operation.namespace} ${operation.mount} ${findStoredPath(operation)}`

/**
 * Returns a function that checks whether a read must get a separate path in the scenario. A step that uses many paths
 * in the log gets only one in the scenario, so a read of that path would see far more updates than a real read does.
 */
export function detectCrowding(kinds: readonly Kind[]): DataState['isApart'] {
  const updates = kinds.flatMap(({ steps }) => steps).filter(({ operation }) => operation.action === 'update')
  return (read) =>
    updates.some((write) => (write.varies || read.varies) && locate(write.operation) === locate(read.operation))
}

export function detectContests(kinds: readonly Kind[]): DataState['isContested'] {
  const all = kinds.flatMap(({ steps }) => steps)
  const name = ({ operation }: TypicalStep): string => `${operation.mount} ${findStoredPath(operation)}`
  return (refused) => all.some((step) => step.expected !== refused.expected && name(step) === name(refused))
}

/**
 * Generates a request that every node refuses, for a logged error that lag did not cause. A 403 or 404 keeps its
 * status, and any other error becomes a 400.
 */
export function writeRefusedStep(step: TypicalStep, state: DataState): Written {
  const { operation, expected } = step
  const { action, namespace, mount, key } = operation
  const { setup } = state
  const isOwnMount = isKv(operation) && operation.engine !== ''
  const isVersioned = isOwnMount && state.isVersioned(operation)
  const base = setup.addMount(namespace, isOwnMount ? mount : STAND_IN_MOUNT, isVersioned ? 'kv2' : 'kv1')
  const name = isOwnMount ? (isVersioned ? key.replace(VERSIONED_KEY, '') : key) : `${mount}/${key}`
  const isList = action === 'list' && (expected === 'not found' || expected === 'permission denied')
  const needsOwnPath = !isOwnMount || isList || name === '' || state.isContested(step)
  const pathFor = (word: string): string =>
    [base, isVersioned ? (isList ? 'metadata' : 'data') : '', needsOwnPath ? `${name}-${word}` : name]
      .filter(Boolean)
      .join('/')
  const comment = `the log has this error, and does not show that lag caused it${isOwnMount ? '' : `; KV stands for ${mount}`}`
  const readVerb = isList ? 'list' : 'get'
  if (expected === 'not found')
    return { request: { [readVerb]: pathFor('missing'), expect: 404 }, comment, isSimilar: !isOwnMount }
  // Any other error is simulated as a write without data, which KV always answers with 400.
  if (expected !== 'permission denied')
    return { request: { post: pathFor('invalid'), expect: 400 }, comment, isSimilar: true }
  const path = pathFor('denied')
  setup.deny(isList ? `${path}/` : path)
  const verb = isRead(action) || action === 'lease' ? readVerb : action === 'delete' ? 'delete' : 'post'
  return { request: { [verb]: path, expect: 403 }, comment, isSimilar: !isOwnMount }
}

/**
 * Generates a request to a mount that was just enabled by this job or by the job that it waited for. In the scenario,
 * that mount is always KV.
 */
export function writeNewMountStep(step: TypicalStep, mount: string, state: DataState): Written {
  const { operation, readsBack, need } = step
  const back = need === 'path' ? state.written.get(readsBack ?? -1) : undefined
  const isSimilar = !isKv(operation) || VERSIONED_KEY.test(operation.key)
  if (back !== undefined && operation.action === 'read')
    return { request: { get: back.path }, comment: 'reads back its own write', isSimilar }
  const path = `${mount}/${operation.key.replace(VERSIONED_KEY, '') || 'example'}`
  // Send a write even if the log has a read. Every node answers a read of an empty mount with 404, so only a write
  // shows whether the node has the mount.
  return {
    request: { post: path, body: { value: '${session}' } },
    comment: 'needs the new mount',
    isSimilar: isSimilar || isRead(operation.action),
    wrote: { path, folder: null },
  }
}

/**
 * Returns the name of the engine, mount or path that a KV request replaces in the scenario, or null if the logged
 * request also went to KV.
 */
function nameReplaced(operation: Operation, keepsMount: boolean): string | null {
  const { engine, mount, key } = operation
  if (engine === 'transit') return `${mount}/${key}`
  return keepsMount || engine === '' ? mount : isKv(operation) ? null : engine
}

/**
 * Generates the KV request for a step that reads or writes data. The step's namespace must be one that the job's token
 * can reach.
 */
export function writeDataStep(step: TypicalStep, { handed, uses, label }: StepTies, state: DataState): Written {
  const { operation, readsBack, varies, need } = step
  const { action, namespace, engine, mount, key, variant } = operation
  const { setup } = state
  const keepsMount = engine === 'transit' || /^(?:sys|identity|auth\/.*)$/.test(mount)
  const isVersioned = state.isVersioned(operation) && !keepsMount
  const base = setup.addMount(namespace, keepsMount ? STAND_IN_MOUNT : mount, isVersioned ? 'kv2' : 'kv1')
  const name = keepsMount ? `${mount}/${key}`.replace(/\/$/, '') : isVersioned ? key.replace(VERSIONED_KEY, '') : key
  const pathOf = (prefix: string, ...parts: readonly string[]): string =>
    [base, isVersioned ? prefix : '', ...parts].filter(Boolean).join('/')
  const replaces = nameReplaced(operation, keepsMount)
  const said = (comment: string = varies ? 'or another path' : ''): Omit<Written, 'request'> =>
    replaces === null ? { comment } : { comment: `KV stands for ${replaces}`, replaces }
  const value = { value: '${session}' }
  const post = (path: string): JsonObject => ({ post: path, body: isVersioned ? { data: value } : value })
  // If a later request reads this write by a generated ID, such as a serial number, write to the path of that read.
  const storedAt = uses.find((use) => use.operation.variant === 'by-id')?.operation.key
  const path = pathOf('data', (keepsMount ? name : (storedAt ?? name)) || 'example')
  const own = `${base}/${nameAfterSession(path.slice(base.length + 1))}`
  const back = state.written.get(readsBack ?? -1)
  if (isDeletion(operation))
    return { request: { delete: own }, ...said(), isSimilar: need === 'path' && back?.path !== own }
  const known = need === 'path' && (back ?? handed)?.path.startsWith(`${base}/`) === true ? (back ?? handed) : null
  const reason = back === undefined ? 'needs the hand-over' : 'reads back its own write'
  if (action === 'list') {
    const list = known?.folder ?? pathOf('metadata', name)
    // Put a secret into the folder during setup, because listing an empty folder gives a 404, and the real folder has
    // older secrets.
    setup.addSecret(pathOf('data', list.slice(pathOf('metadata').length + 1), 'example'), isVersioned)
    if (known?.folder != null) return { request: { list }, ...said(), comment: reason }
    return { request: { list }, ...said(), shared: { path: list, write: post(pathOf('data', name, '${session}')) } }
  }
  if (action === 'read') {
    if (known !== null) return { request: { get: known.path }, ...said(), comment: reason }
    const get = state.isApart(step) ? `${path}-2` : path
    setup.addSecret(get, isVersioned)
    return { request: { get }, ...said(), shared: { path: get, write: post(get) } }
  }
  const isCompared = isVersioned && uses.some((use) => use.operation.variant === 'cas')
  const write = (request: JsonObject, place: Place, comment?: string): Written => {
    const version = `version${label}`
    return isCompared
      ? { request: { ...request, save: { [version]: 'data.version' } }, ...said(comment), wrote: { ...place, version } }
      : { request, ...said(comment), wrote: place }
  }
  const checkAndSet = (target: string, cas: string | number): JsonObject => ({
    post: target,
    body: { data: value, options: { cas } },
  })
  const current = known?.version !== undefined && !state.usedUp.has(known.version) ? known.version : null
  if (known?.version !== undefined) state.usedUp.add(known.version)
  if (isVersioned && variant === 'cas' && known !== null && current !== null)
    return write(checkAndSet(known.path, `\${${current}}`), { path: known.path, folder: null }, 'needs that version')
  if (isVersioned && variant === 'patch' && known !== null && !isCompared)
    return write({ patch: known.path, body: { data: value } }, { path: known.path, folder: null }, 'needs that secret')
  const isChecked = isVersioned && (variant === 'cas' || variant === 'cas-new')
  // An undeletion is simulated as the creation of a secret, because a standby that lacks either one returns a 404.
  const isRestored = isUndeletion(operation)
  if (action === 'update' && !isRestored && !isChecked && !isCompared && storedAt === undefined) {
    setup.addSecret(path, isVersioned)
    const request = isVersioned && variant === 'patch' ? { patch: path, body: { data: value } } : post(path)
    return write(request, { path, folder: null })
  }
  // A check-and-set gets a path of its own, because any other write to that path would make it fail even without lag.
  const target = isChecked || isCompared ? `${own}-${label}` : own
  const folder = pathOf(
    'metadata',
    ...own
      .slice(pathOf('data').length + 1)
      .split('/')
      .slice(0, -1),
  )
  const created = write(
    isChecked ? checkAndSet(target, 0) : post(target),
    { path: target, folder },
    'a new key for each job',
  )
  return { ...created, isSimilar: isRestored || variant === 'cas' || variant === 'patch' }
}
