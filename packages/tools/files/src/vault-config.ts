/**
 * Reads the configuration of a real Vault or OpenBao server, in HCL or JSON, also inside a file for Kubernetes.
 * Invariant: no address, path or credential of the configuration is returned. Of what is ignored, only the name is.
 * The one address that is returned is that of a manifest's Service for the active node.
 */

import {
  asObject,
  DIALECTS,
  formatDuration,
  isJsonObject,
  micros,
  type DialectName,
  type JsonObject,
  type JsonValue,
} from '@fourtwelve/protocol'
import { parseServeConfig, STANDBYS_MAX, type HelmKey } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { parseMicros, weakBool, weakInt } from '@fourtwelve/vault-sdk/formats'
import { listSettings, type Setting } from './config-settings.ts'
import {
  allowsNoStandbys,
  findNoCluster,
  isKnownStorage,
  isLocalStorage,
  readStorageType,
} from './high-availability.ts'
import { unpackKubernetesFiles, type ConfigFile } from './kubernetes-files.ts'
import { combineListeners, findListener, hasTypeLabel } from './listeners.ts'
import { hasOpenBaoTag, type ServerImage } from './server-image.ts'

export interface VaultConfig {
  /** The dialect whose keys `server` has. */
  readonly dialect: DialectName
  /**
   * The settings, as keys of a scenario's `server`. A configuration file of `serve` has the same keys at its top level.
   */
  readonly server: JsonObject
  /** The type of the storage backend, such as `raft`. */
  readonly storage: string | null
  /** The files do not settle which storage is used. `server` then has integrated storage, on which lag does harm. */
  readonly isStorageGuessed: boolean
  /** This flag is true if `server` simulates another storage in place of a shared one, such as PostgreSQL. */
  readonly isSharedStorageReplaced: boolean
  /** The servers' container image, as far as the files for Kubernetes state or imply it. */
  readonly image: ServerImage | null
  /** The number of standbys, derived from the number of replicas, or else from the `retry_join` blocks. */
  readonly standbys: number | null
  /** The number of pods, if a file for Kubernetes tells it. */
  readonly replicas: number | null
  readonly platform: 'kubernetes' | 'aws' | null
  /** The servers run in Kubernetes, but their configuration does not let them label the active pod. */
  readonly lacksRegistration: boolean
  /** The address of the Kubernetes Service for the active node, if a manifest has one. */
  readonly activeAddress: string | null
  /** The key of the Helm values from which the chart takes the configuration, if the values settle it. */
  readonly helmKey: HelmKey | null
  /** Why the servers are no cluster, if the files settle that. `warnings` has this text too. */
  readonly noCluster: string | null
  readonly ignored: readonly string[]
  /** Sentences about what was assumed, and about settings that affect standbys but are not simulated as configured. */
  readonly warnings: readonly string[]
}

/** Returns the value for a scenario, undefined for Vault's default, or what the value must be. */
type Convert = (value: JsonValue) => { readonly value: JsonValue | undefined } | { readonly wanted: string }

const toBoolean: Convert = (value) => orWanted(weakBool('', value), 'true or false')
const toInteger: Convert = (value) => orWanted(weakInt('', value), 'an integer')
const toList: Convert = (value) => ({ value: [value].flat() })
const asIs: Convert = (value) => ({ value })
const toDuration: Convert = (value) => {
  const read = parseMicros(value)
  return 'error' in read ? { wanted: 'a duration such as "2s"' } : { value: formatDuration(micros(read.value)) }
}
const orWanted = (read: ReturnType<typeof weakBool | typeof weakInt>, wanted: string): ReturnType<Convert> =>
  'error' in read ? { wanted } : read
const mapValue =
  (convert: Convert, change: (value: JsonValue | undefined) => JsonValue | undefined): Convert =>
  (value) => {
    const read = convert(value)
    return 'wanted' in read ? read : { value: change(read.value) }
  }
const toLimit = mapValue(toDuration, (time) => (time === '0s' ? undefined : time))

/** Maps the name of a server setting to its converter, and to its name in a scenario if that differs. */
type Settings = Readonly<Record<string, readonly [Convert, string?]>>

const OF_VAULT: Settings = {
  'replication.allow_forwarding_via_header': [toBoolean],
  'replication.allow_forwarding_via_token': [asIs],
  'replication.best_effort_wal_wait_duration': [toDuration],
  'replication.logshipper_buffer_length': [mapValue(toInteger, (length) => (length === 0 ? undefined : length))],
  'replication.replication_canary_write_interval_seconds': [toInteger],
  disable_performance_standby: [toBoolean],
  enable_unauthenticated_access: [toList],
}

const OF_OPENBAO: Settings = {
  'listener.consistency_max_index_wait': [toLimit],
  'listener.consistency_fallback_behavior': [mapValue(asIs, (behavior) => (behavior === '' ? undefined : behavior))],
  'listener.consistency_missing_header_forward': [toBoolean],
  disable_standby_reads: [toBoolean],
  disable_ssct_tokens: [toBoolean],
}

const OF_BOTH: Settings = {
  enable_response_header_hostname: [toBoolean],
  enable_response_header_raft_node_id: [toBoolean],
  allow_audit_log_prefixing: [toBoolean],
  default_lease_ttl: [toLimit],
  max_lease_ttl: [toLimit],
  default_max_request_duration: [toLimit, 'max_request_duration'],
  // Raft's election timeout is one second, times this number.
  'storage.raft.performance_multiplier': [
    mapValue(toInteger, (times) => (times === 0 ? undefined : `${Number(times)}s`)),
    'election_timeout',
  ],
}

const SETTINGS: Readonly<Record<DialectName, Settings>> = {
  vault: { ...OF_BOTH, ...OF_VAULT },
  openbao: { ...OF_BOTH, ...OF_OPENBAO },
}

/**
 * Returns the normalized name of a setting. For example, `backend.raft.path` becomes `storage.raft.path`, and
 * `listener.tcp.consistency_max_index_wait` becomes `listener.consistency_max_index_wait`.
 */
const nameOf = ({ path }: Setting): string =>
  path
    .replace(/^(?:storage|backend)\.([^.]*)/, (_, type: string) => `storage.${readStorageType(type)}`)
    .replace(/^listener\.[^.]+\.(?=consistency_)/, 'listener.')

/** Returns the name of a setting, block or storage that only OpenBao has, such as `audit` or `pebbledb`. */
const findSign = (name: string): string | undefined =>
  Object.hasOwn(OF_OPENBAO, name) ? name : /^(?:audit|initialize)(?=\.)|(?<=^storage\.)pebbledb\b/.exec(name)?.[0]

const NOT_SIMULATED = /(?:^|\.)(disable_clustering|apply_delay)$/
const UNSETTLED = 'A cluster is simulated, in case a template, a variable or another file changes the storage block.'

/**
 * Later files override the settings of earlier ones and add to their listeners, as with several `-config` flags.
 * `detect` chooses OpenBao if a setting, a name or an image tag points to it. Throws UserError.
 */
export function readVaultConfig(
  files: readonly ConfigFile[],
  wanted: DialectName | 'detect' = 'detect',
  hasOtherInputs: boolean = false,
): VaultConfig {
  const { configs, replicas, isOpenBao, image, activeAddress, ...unpacked } = unpackKubernetesFiles(
    files,
    hasOtherInputs,
  )
  const read = configs.map(({ path, text, isGuess = false, isDefault = false }) => ({
    file: path,
    isGuess,
    isDefault,
    settings: listSettings(path, text),
  }))
  const sign = read.flatMap(({ settings }) => settings.flatMap((one) => findSign(nameOf(one)) ?? [])).at(0)
  const detected = sign !== undefined || isOpenBao || hasOpenBaoTag(image) ? 'openbao' : 'vault'
  const dialect = wanted === 'detect' ? detected : wanted
  const other = DIALECTS[dialect === 'vault' ? 'openbao' : 'vault']
  let server: JsonObject = {}
  const byListener = new Map<symbol, JsonObject>()
  const ignoredInListeners = new Set<string>()
  let storage: string | null = null
  let isStorageGuessed = read.some(({ isGuess }) => isGuess)
  const joins: { readonly file: string; readonly address: JsonValue }[] = []
  const [ignored, warnings] = [new Set<string>(), new Set(unpacked.warnings)]
  if (wanted === 'detect' && sign !== undefined) warnings.add(`Only OpenBao has ${sign}, so the dialect is openbao.`)
  else if (wanted === 'detect' && isOpenBao) warnings.add('The files name OpenBao, so the dialect is openbao.')
  else if (wanted === 'detect' && hasOpenBaoTag(image))
    warnings.add(
      `The values name no server.image.repository, and the tag ${image?.version} suggests OpenBao. If you run Vault, add --dialect vault.`,
    )
  for (const { file, isGuess, isDefault, settings } of read) {
    for (const setting of settings) {
      const { value, line } = setting
      const name = nameOf(setting)
      const [block = '', type = '', key = '', inner = ''] = name
        .split('.', 4)
        .map((word) => word.replaceAll(/[^\w-]/g, '?'))
      if (block === 'storage' && type !== '') [storage, isStorageGuessed] = [type, isGuess]
      const known = Object.hasOwn(SETTINGS[dialect], name) ? SETTINGS[dialect][name] : undefined
      const unsimulated = NOT_SIMULATED.exec(name)?.[1]
      const listener = isDefault ? undefined : findListener(setting)
      if (listener !== undefined && !byListener.has(listener)) byListener.set(listener, {})
      if (known !== undefined) {
        const place = `${file}${line === 0 ? '' : `:${line}`}: ${name}`
        const apply = (to: JsonObject): JsonObject =>
          applySetting(to, known[1] ?? name, known[0](value), place, dialect)
        if (listener === undefined) server = apply(server)
        else byListener.set(listener, apply(byListener.get(listener) ?? {}))
      } else if (Object.hasOwn(SETTINGS[other.name], name))
        warnings.add(`Only ${other.product} has ${name}. It has no effect without --dialect ${other.name}.`)
      else if (name === 'storage.raft.retry_join.leader_api_addr') joins.push({ file, address: value })
      else if (unsimulated !== undefined && value !== false && value !== 'false')
        warnings.add(`${unsimulated} bears on standbys, but is not simulated.`)
      else if (isDefault) continue
      else if (listener !== undefined) {
        ignored.add(block)
        const option = hasTypeLabel(setting) ? key : type
        if (option !== '') ignoredInListeners.add(`${block}.${option}`)
      } else if (block === 'storage' && key === 'retry_join' && inner !== '') ignored.add(`${block}.${key}.${inner}`)
      else if (block !== 'storage' && block !== 'replication') ignored.add(block)
      else if (block === 'storage' ? key !== '' && key !== 'retry_join' : type !== '')
        ignored.add(`${block}.${block === 'storage' ? key : type}`)
    }
  }
  const settings = read.flatMap((one) => one.settings)
  const hasNoStandbys = storage !== null && !isStorageGuessed && allowsNoStandbys(storage, settings)
  const isShared =
    storage !== null && storage !== 'raft' && isKnownStorage(storage) && !hasNoStandbys && !isStorageGuessed
  const isSharedStorageReplaced = isShared && (dialect === 'openbao' || storage !== 'consul')
  if (hasNoStandbys)
    warnings.add(`The storage ${storage} has no standbys. Integrated storage (raft) is simulated in its place.`)
  else if (dialect === 'openbao' && storage !== null && storage !== 'raft')
    warnings.add(
      `For OpenBao, integrated storage (raft) is simulated in place of ${storage}.${isShared ? ' Your standbys may return far fewer stale values, especially from KV version 2.' : ''}`,
    )
  else if (storage !== null && storage !== 'raft' && isStorageGuessed)
    warnings.add(`The files do not settle that the storage is ${storage}, so integrated storage (raft) is simulated.`)
  else if (storage !== null && !isKnownStorage(storage))
    warnings.add(`The storage ${storage} is not known, so integrated storage (raft) is simulated.`)
  else if (isShared) {
    server = setValue(server, ['switches', 'storage'], 'consul')
    if (isSharedStorageReplaced)
      warnings.add(
        `Vault Enterprise does not support the storage ${storage}, so Vault on Consul is assumed, where lag does little harm. OpenBao's standbys can return stale values: if you run it, add --dialect openbao to the command that reads your server's configuration.`,
      )
  }
  const listeners = combineListeners(Array.from(byListener.values(), (own) => asObject(own['listener'])))
  for (const warning of listeners.warnings) warnings.add(warning)
  if (Object.keys(listeners.options).length > 0) {
    server = { listener: listeners.options, ...server }
    // A part of the block is applied, so its other settings are listed one by one.
    ignored.delete('listener')
    for (const name of ignoredInListeners) ignored.add(name)
  }
  // The file of each node lists the same cluster, but the files of one node may each list a part of it.
  const longest = Math.max(0, ...read.map(({ file }) => joins.filter((join) => join.file === file).length))
  const nodes = longest > 1 ? longest : new Set(joins.map(({ address }) => address)).size
  // A node may or may not list itself, and a cluster has an odd number of nodes.
  const others = replicas === null ? nodes - (nodes % 2) : replicas - 1
  const standbys = others < 1 ? null : Math.min(STANDBYS_MAX, others)
  if (replicas !== null && others > STANDBYS_MAX) warnings.add(`Of ${others} standbys, ${STANDBYS_MAX} are simulated.`)
  // Servers cannot share a local storage, so only a stated number shows that there are several.
  const mayBeSeveral = replicas === null ? !isLocalStorage(storage ?? '') : replicas > 1
  const noCluster = storage !== null && mayBeSeveral ? findNoCluster(storage, settings, unpacked.variables) : null
  const isSettled =
    noCluster?.isSettled === true && !isStorageGuessed && !configs.some(({ hasTemplates }) => hasTemplates)
  if (noCluster !== null) warnings.add(isSettled ? noCluster.text : `${UNSETTLED} ${noCluster.text}`)
  const platform = unpacked.isKubernetes ? 'kubernetes' : findPlatform(settings)
  return {
    dialect,
    server,
    storage,
    isStorageGuessed,
    isSharedStorageReplaced,
    image,
    standbys,
    replicas,
    platform,
    lacksRegistration:
      unpacked.isKubernetes && !unpacked.isBankVaults && storage !== null && replicas !== 1 && !isRegistered(settings),
    activeAddress,
    helmKey: unpacked.helmKey,
    noCluster: isSettled ? noCluster.text : null,
    ignored: [...ignored],
    warnings: [...warnings],
  }
}

const isRegistered = (settings: readonly Setting[]): boolean =>
  settings.some(({ path }) => path.startsWith('service_registration.kubernetes'))

/**
 * Infers the platform from how nodes find each other. The seal and the storage are ignored, as they may be elsewhere.
 */
function findPlatform(settings: readonly Setting[]): VaultConfig['platform'] {
  const joinsBy = (provider: string): boolean =>
    settings.some(
      ({ path, value }) => path.endsWith('.auto_join') && JSON.stringify(value).includes(`provider=${provider}`),
    )
  if (joinsBy('k8s') || isRegistered(settings)) return 'kubernetes'
  return joinsBy('aws') ? 'aws' : null
}

function applySetting(
  server: JsonObject,
  name: string,
  read: ReturnType<Convert>,
  place: string,
  dialect: DialectName,
): JsonObject {
  if ('wanted' in read) throw new UserError(`${place}: must be ${read.wanted}`)
  if (read.value === undefined) return server
  const changed = setValue(server, name.split('.'), read.value)
  const checked = parseServeConfig(JSON.stringify({ dialect, ...changed }), { file: place })
  if ('problems' in checked) throw new UserError(`${place}: ${checked.problems[0]?.message}`)
  return changed
}

function setValue(object: JsonObject, [key = '', ...rest]: readonly string[], value: JsonValue): JsonObject {
  const inner = object[key]
  return { ...object, [key]: rest.length === 0 ? value : setValue(isJsonObject(inner) ? inner : {}, rest, value) }
}
