/**
 * Works out which configuration, image and number of nodes the Helm values for Vault or OpenBao install. Users often
 * have several values files and pass only one. So a default of the chart is treated as a guess, and a guess must never
 * make the cluster look safe from lag.
 */

import { asList, asText, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { HelmKey } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { HA_VARIABLES, type Variables } from './high-availability.ts'
import { isTrue, readAt } from './kubernetes-facts.ts'
import {
  fillDefaults,
  hasUnevaluatedLine,
  hasVariableStorage,
  isPlaceholder,
  removePlaceholders,
} from './placeholders.ts'
import { isEnterpriseTag, isServerRepository, readImage, readTag, type ServerImage } from './server-image.ts'

export interface ConfigFile {
  readonly path: string
  readonly text: string
  /** Whether the storage backend is only a guess, because the servers may use another one than `text` names. */
  readonly isGuess?: boolean
  /**
   * Whether the user's Helm values have no server configuration, so that the chart's default applies. `text` is then a
   * minimal version of that default for integrated storage, and empty for any other storage.
   */
  readonly isDefault?: boolean
  /** Whether `text` lacks lines that were templates or variables. */
  readonly hasTemplates?: boolean
}

/** One set of Helm values. `parameters` are the single values that its release overrides, as `helm --set` does. */
export interface ValueLayer {
  readonly path: string
  readonly values: JsonObject
  readonly parameters: ReadonlyMap<string, JsonValue>
}

export interface Installed {
  readonly config: ConfigFile
  /** The key that the chart reads, or null if that had to be assumed. */
  readonly helmKey: HelmKey | null
  readonly replicas: number | null
  readonly image: ServerImage | null
  readonly variables: Variables
  readonly warnings: readonly string[]
}

interface Found {
  readonly path: string
  readonly value: JsonValue
}

/** Returns the Helm value at a key below `server` and the last file that sets it, or undefined if no file does. */
type Lookup = (key: string) => Found | undefined

/** The default of `server.ha.replicas` in the Helm charts of both Vault and OpenBao. */
const DEFAULT_REPLICAS = 3

/**
 * Whether an object holds values for the chart of Vault or OpenBao. A `server.image` alone does not prove that, because
 * other charts have that key too.
 */
export const isValues = (object: JsonObject): boolean =>
  ['server.ha', 'server.standalone', 'server.enterpriseLicense'].some((path) => isJsonObject(readAt(object, path))) ||
  isServerRepository(asText(readAt(object, 'server.image.repository')))

/**
 * Reads a number of replicas. If the value is a variable, adds a warning and returns the variable's default, or null if
 * it has none. Throws UserError for any other value that is not a whole number.
 */
export function readCount(path: string, key: string, value: JsonValue, warnings: string[]): number | null {
  const text = typeof value === 'string' || typeof value === 'number' ? fillDefaults(String(value)) : ''
  const count = /^\d+$/.test(text) ? Number(text) : null
  if (isPlaceholder(value))
    warnings.push(
      `${key} is a variable, so ${count === null ? 'the number of nodes is a guess' : `its default, ${count}, is used`}.`,
    )
  else if (count === null) throw new UserError(`${path}: ${key}: must be a whole number`)
  return count
}

/**
 * Works out what the Helm values install. Later layers override earlier ones. `isPartial` says that the release has
 * further values that the user did not pass. Throws UserError if the number of replicas is invalid.
 */
export function readValues(
  layers: readonly [ValueLayer, ...ValueLayer[]],
  { isPartial, isOpenBao }: { readonly isPartial: boolean; readonly isOpenBao: boolean },
): Installed {
  const lookUp: Lookup = (key) =>
    layers
      .map(({ path, values, parameters }) => ({
        path,
        value: parameters.get(`server.${key}`) ?? readAt(values, `server.${key}`) ?? null,
      }))
      .findLast(({ value }) => value !== null)
  const warnings: string[] = []
  const { key, isCluster, doubt } = chooseConfig(lookUp)
  if (doubt !== null) warnings.push(doubt)

  // If the values have no configuration, the chart's default is used only for integrated storage, because the user has
  // chosen that storage explicitly. In the other cases, the storage stays a guess.
  const isRaft = key === 'ha.raft.config'
  const { path, value } = lookUp(key) ?? { path: layers[0].path, value: isRaft ? DEFAULT_RAFT_CONFIG : '' }
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  if (hasUnevaluatedLine(text))
    warnings.push(`The templates in server.${key} are not evaluated. The output of \`helm template\` has their result.`)
  const isGuess = doubt !== null || text === '' || hasVariableStorage(text) || (isPartial && !isRaft)

  const stated = lookUp('ha.replicas')
  let replicas: number | null = isCluster === false ? 1 : null
  if (isCluster !== false && stated !== undefined)
    replicas = readCount(stated.path, 'server.ha.replicas', stated.value, warnings)
  else if (isCluster === true && !isPartial) replicas = DEFAULT_REPLICAS
  return {
    config: {
      path: `${path} (server.${key})`,
      text: removePlaceholders(text),
      isGuess,
      isDefault: lookUp(key) === undefined,
      hasTemplates: hasUnevaluatedLine(text),
    },
    helmKey: doubt === null && (isRaft || !isPartial) ? `server.${key}` : null,
    replicas,
    image: findImage(lookUp, isPartial, isOpenBao),
    variables: findVariables(lookUp),
    warnings,
  }
}

function findVariables(lookUp: Lookup): Variables {
  const secrets = asList(lookUp('extraSecretEnvironmentVars')?.value).map((one) => readAt(one, 'envName'))
  return new Map(
    HA_VARIABLES.flatMap((name): [string, JsonValue][] => {
      const value = secrets.includes(name) ? null : lookUp(`extraEnvironmentVars.${name}`)?.value
      return value === undefined ? [] : [[name, value]]
    }),
  )
}

const DEFAULT_RAFT_CONFIG = 'storage "raft" {}\nservice_registration "kubernetes" {}'

interface Choice {
  readonly key: 'ha.raft.config' | 'ha.config' | 'standalone.config'
  /** Whether the values install a cluster and not a single server, or null if they do not say. */
  readonly isCluster: boolean | null
  /** A warning about what had to be assumed for this choice, or null if nothing was. */
  readonly doubt: string | null
}

/**
 * Chooses which of the chart's configurations the servers use. A configuration that the user has written is assumed to
 * be in use, even if the flag that enables it is in another file.
 */
function chooseConfig(lookUp: Lookup): Choice {
  const readFlag = (key: string): boolean | null => {
    const value = lookUp(key)?.value
    return value === undefined || isPlaceholder(value) ? null : isTrue(value)
  }
  const has = (key: string): boolean => lookUp(key) !== undefined
  const isRaft = readFlag('ha.raft.enabled')
  const isStandalone = readFlag('standalone.enabled') === true && !has('ha.enabled')
  const isCluster = readFlag('dev.enabled') === true || isStandalone ? false : readFlag('ha.enabled')
  const assume = (flag: string, key: Choice['key']): Choice => ({
    key,
    isCluster,
    doubt: `The values have server.${key}, but do not settle server.${flag}, so it is assumed to be true.`,
  })
  if (isRaft === true) return { key: 'ha.raft.config', isCluster, doubt: null }
  if (isCluster === false || (isCluster === null && !has('ha') && has('standalone.config')))
    return { key: 'standalone.config', isCluster: false, doubt: null }
  if (isRaft === null && has('ha.raft.config')) return assume('ha.raft.enabled', 'ha.raft.config')
  if (!has('ha.config')) {
    const doubt =
      'The values neither enable server.ha.raft nor have a server.ha.config, so the storage is not known. The ' +
      'default for a cluster is Consul, but integrated storage (raft) is simulated, in case another file selects it.'
    return { key: 'ha.config', isCluster, doubt }
  }
  if (isCluster === null) return assume('ha.enabled', 'ha.config')
  const isVariable = isRaft === null && has('ha.raft.enabled')
  return { key: 'ha.config', isCluster, doubt: isVariable ? 'server.ha.raft.enabled is a variable.' : null }
}

function findImage(lookUp: Lookup, isPartial: boolean, isOpenBao: boolean): ServerImage | null {
  const repository = lookUp('image.repository')?.value
  // Only a string is accepted as a tag, because YAML reads an unquoted 1.20 as the number 1.2.
  const tag = asText(lookUp('image.tag')?.value)
  const hasLicense = asText(lookUp('enterpriseLicense.secretName')?.value) !== ''
  const written = repository ?? (isOpenBao ? 'openbao/openbao' : undefined)
  if (written === undefined) {
    const edition = hasLicense || isEnterpriseTag(tag) ? 'enterprise' : 'community'
    return { dialect: null, version: readTag(tag), edition, certainty: 'default' }
  }
  const image = readImage(`${asText(written)}:${tag}`, isPartial)
  return image?.edition === 'community' && hasLicense ? { ...image, edition: 'enterprise' } : image
}
