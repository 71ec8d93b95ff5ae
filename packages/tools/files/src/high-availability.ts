/**
 * Decides whether servers with a given storage elect an active node. The rules follow the source of each storage, in
 * `physical/` of Vault and OpenBao.
 */

import type { JsonValue } from '@fourtwelve/protocol'
import type { Setting } from './config-settings.ts'
import { isPlaceholder } from './placeholders.ts'

interface Switch {
  /** The values of `ha_enabled` that turn high availability on. */
  readonly on: readonly string[]
  /** The environment variable that overrides `ha_enabled`, unless it is empty. */
  readonly variable?: string
}

/** These are the values that Go's `strconv.ParseBool` reads as true. */
const GO_TRUE: readonly string[] = ['1', 't', 'T', 'true', 'True', 'TRUE']

const SWITCHES: ReadonlyMap<string, Switch> = new Map([
  ['cockroachdb', { on: ['true'] }],
  ['dynamodb', { on: GO_TRUE, variable: 'DYNAMODB_HA_ENABLED' }],
  ['etcd', { on: GO_TRUE, variable: 'ETCD_HA_ENABLED' }],
  ['foundationdb', { on: GO_TRUE }],
  ['gcs', { on: GO_TRUE, variable: 'GOOGLE_STORAGE_HA_ENABLED' }],
  ['mysql', { on: GO_TRUE }],
  ['oci', { on: GO_TRUE }],
  ['postgresql', { on: ['true'] }],
  ['spanner', { on: GO_TRUE, variable: 'GOOGLE_SPANNER_HA_ENABLED' }],
])
const ALWAYS = ['consul', 'raft', 'zookeeper']
const NEVER = 'aerospike alicloudoss azure cassandra couchdb couchdb_transactional manta mssql s3 swift'.split(' ')
/** The storages that servers cannot share. They include `inmem_ha`, whose lock exists only within one process. */
const LOCAL = 'file file_transactional inmem inmem_ha inmem_transactional inmem_transactional_ha pebbledb'.split(' ')

export const HA_VARIABLES: readonly string[] = [...SWITCHES.values()].flatMap(({ variable }) => variable ?? [])

/**
 * Maps each of the HA_VARIABLES that the files set to its value, or to null if the value comes from elsewhere, such as
 * a Kubernetes Secret.
 */
export type Variables = ReadonlyMap<string, JsonValue>

export const isLocalStorage = (type: string): boolean => LOCAL.includes(type)

const HA_STORAGE = /^ha_(?:storage|backend)\./

/**
 * Returns whether a storage allows no standbys, whatever `ha_enabled` says. An `ha_storage` block gives standbys to any
 * storage that servers can share.
 */
export const allowsNoStandbys = (type: string, settings: readonly Setting[]): boolean =>
  isLocalStorage(type) || (NEVER.includes(type) && !settings.some(({ path }) => HA_STORAGE.test(path)))

export const isKnownStorage = (type: string): boolean =>
  SWITCHES.has(type) || [ALWAYS, NEVER, LOCAL].some((types) => types.includes(type))

export interface NoCluster {
  /** Says why the servers do not form a cluster, and what to do. */
  readonly text: string
  /** Whether the finding is certain. It is not if a value that the files lack could turn high availability on. */
  readonly isSettled: boolean
}

/** Returns why servers with these settings do not form a cluster, or null if they elect an active node. */
export function findNoCluster(storage: string, settings: readonly Setting[], variables: Variables): NoCluster | null {
  // An `ha_storage` block holds the lock in place of the storage, and a later block replaces an earlier one.
  const findLast = (path: RegExp): Setting | undefined => settings.findLast((setting) => path.test(setting.path))
  const separate = findLast(HA_STORAGE)
  const last = separate ?? findLast(/^(?:storage|backend)\./)
  const type = separate === undefined ? storage : readStorageType(separate.path.split('.')[1] ?? '')
  if (ALWAYS.includes(type)) return null
  if (!isKnownStorage(type)) {
    const text = `fourtwelve does not know the storage ${type}, and so does not take several servers on it for a cluster. Check the spelling of its type.`
    return { text, isSettled: true }
  }
  const explain = (cause: string, fix: string): string =>
    `The storage ${type} has no high availability${cause}, so several servers on it are no cluster. Each is active ` +
    `and ${isLocalStorage(type) ? 'has its own data' : 'reads from its own cache'}, and no mitigation for standbys prevents stale reads. ${fix}.`
  const { on, variable = '' } = SWITCHES.get(type) ?? {}
  if (on === undefined)
    return { text: explain('', 'Use integrated storage (raft), or add an ha_storage block'), isSettled: true }
  const isOn = (value: JsonValue | undefined): boolean => typeof value !== 'object' && on.includes(String(value))
  const stated = settings.findLast(({ path, blocks }) => blocks[1] === last?.blocks[1] && path.endsWith('.ha_enabled'))
  const override = variables.get(variable)
  const isUnknown = override === null || isPlaceholder(override)
  if (override !== undefined && override !== '' && !isUnknown)
    return isOn(override) ? null : { text: explain(` with this ${variable}`, 'Set it to "true"'), isSettled: true }
  if (isOn(stated?.value)) return null
  const cause = stated === undefined ? ' without ha_enabled' : ' with this value of ha_enabled'
  return {
    text: explain(cause, 'Set ha_enabled = "true" in the storage block'),
    isSettled: !isUnknown && !isPlaceholder(stated?.value),
  }
}

/**
 * Returns a storage's type in lowercase, because Vault ignores its case. Unusual characters become `?`, because the
 * type is printed in messages.
 */
export const readStorageType = (written: string): string => written.toLowerCase().replaceAll(/[^\w-]/g, '?')
