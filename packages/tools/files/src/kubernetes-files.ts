/**
 * Extracts a server's configuration and the number of nodes from Kubernetes files: the Helm values for Vault or
 * OpenBao, manifests with a ConfigMap and a StatefulSet, or a bank-vaults resource.
 */

import { asText, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import type { HelmKey } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import { isKubernetesFile, recognizeText } from './file-kind.ts'
import { findChart, findLastPart, listParameters, listValueSources, type ValueSource } from './helm-releases.ts'
import { isValues, readCount, readValues, type ConfigFile, type ValueLayer } from './helm-values.ts'
import type { Variables } from './high-availability.ts'
import {
  findActiveAddress,
  findContainer,
  isActiveService,
  isBankVaults,
  listServerWarnings,
  listVariables,
  readAt,
} from './kubernetes-facts.ts'
import { createFileParser, type ParseDocuments } from './kubernetes-yaml.ts'
import { fillDefaults, hasVariableStorage } from './placeholders.ts'
import { readImage, type ServerImage } from './server-image.ts'

export type { ConfigFile } from './helm-values.ts'

export interface Unpacked {
  /**
   * The server configurations that were found, in HCL or JSON. An input that is not a Kubernetes file is included
   * unchanged.
   */
  readonly configs: readonly ConfigFile[]
  readonly isKubernetes: boolean
  /**
   * Whether the files contain a bank-vaults resource, which turns on service registration with a key of its own instead
   * of in the server's configuration.
   */
  readonly isBankVaults: boolean
  readonly replicas: number | null
  readonly isOpenBao: boolean
  readonly image: ServerImage | null
  readonly variables: Variables
  readonly activeAddress: string | null
  readonly helmKey: HelmKey | null
  readonly warnings: readonly string[]
}

/** An object that was found in a Kubernetes file: a resource, a Helm release or a set of Helm values. */
interface Found {
  readonly path: string
  readonly object: JsonObject
  /** The objects that contain `object`, the outermost first. */
  readonly outer: readonly JsonObject[]
}

/**
 * The deepest nesting at which values are searched for. An umbrella chart, Flux and Argo CD nest the values under keys
 * of their own.
 */
const DEPTH_MAX = 8
const KEY_LENGTH_MAX = 60
/**
 * The most references to other values (files, ConfigMaps or Secrets) that are looked up. Any further one is reported as
 * missing.
 */
const SOURCES_MAX = 20
const SOURCES_NAMED_MAX = 5
const OPENBAO =
  /openbao\/openbao|\/openbao\/(?:data|config)|"(?:app\.kubernetes\.io\/)?name":"openbao"|"openbao-active"/

const isServerSet = (object: JsonObject): boolean =>
  object['kind'] === 'StatefulSet' && findContainer(object) !== undefined
const isResource = (object: JsonObject): boolean => isBankVaults(object) || isServerSet(object)
const isRelease = (object: JsonObject): boolean => ['vault', 'openbao'].includes(findChart(object))

const setsValues = (object: JsonObject): boolean =>
  isRelease(object) && listValueSources(object).length + listParameters(object).length > 0

/**
 * Whether an object contains Helm values for the servers. `server.image` alone is enough at the top of a file or inside
 * a release, because the values for one environment may set only the image's tag.
 */
const hasValues = ({ object, outer }: Pick<Found, 'object' | 'outer'>): boolean =>
  isValues(object) || (isJsonObject(readAt(object, 'server.image')) && (outer.length === 0 || outer.some(isRelease)))

/**
 * Extracts the server configurations, the number of nodes and the image from the files. Later values override earlier
 * ones, as with several `--values` flags. A Kubernetes file that says nothing about the servers gets a warning, or
 * causes a UserError if all inputs are such files.
 */
export function unpackKubernetesFiles(files: readonly ConfigFile[], hasOtherInputs: boolean): Unpacked {
  const read = files.map((file) => {
    const found = isKubernetesFile(file.text) ? findObjects(file) : null
    return { file, found, configs: found?.flatMap(listConfigs) ?? [file] }
  })
  const found = read.flatMap((one) => one.found ?? [])
  const unused = read.filter(
    (one) => one.configs.length === 0 && one.found?.every(({ object }) => object['kind'] === 'ConfigMap'),
  )
  if (unused[0] !== undefined && unused.length === files.length && !hasOtherInputs)
    throw new UserError(`${unused[0].file.path} ${HAS_NO_SERVER}`)
  const warnings = unused.map(({ file }) => `${file.path} is not used, because it does not describe the servers.`)

  const releases = listReleases(found)
  const sources = releases.flatMap(listValueSources)
  const { referred, missing } = matchSources(sources, found.filter(hasValues))
  for (const one of read) refuseSeveralClusters((one.found ?? []).filter((other) => !referred.includes(other)))
  if (missing.length > 0) warnings.push(describeMissing(missing))

  const objects = found.map(({ object }) => object)
  const configs = read.flatMap((one) => one.configs)
  const isOpenBao =
    releases.some((release) => findChart(release) === 'openbao') ||
    found.some(({ outer }) => outer.some((object) => isJsonObject(readAt(object, 'openbao.server')))) ||
    OPENBAO.test(
      JSON.stringify([
        objects.filter((object) => object['kind'] !== 'ConfigMap' && !isRelease(object)),
        found.flatMap(listConfigs),
      ]),
    )

  // A release's own values override those that it refers to.
  const values = found.filter((one) => hasValues(one) || setsValues(one.object))
  const [first, ...later] = [...new Set([...referred, ...values])].map(toLayer)
  const installed =
    first === undefined ? null : readValues([first, ...later], { isPartial: missing.length > 0, isOpenBao })
  let { replicas, image, variables } = installed ?? {
    replicas: null,
    image: null,
    variables: new Map<string, JsonValue>(),
  }
  warnings.push(...(installed?.warnings ?? []))

  for (const { path, object } of found.filter((one) => isResource(one.object))) {
    const key = isBankVaults(object) ? 'spec.size' : 'spec.replicas'
    replicas = readCount(path, key, readAt(object, key) ?? 1, warnings)
    image = readImage(asText(readAt(object, 'spec.image') ?? readAt(findContainer(object), 'image')), false)
    variables = listVariables(object)
  }
  warnings.push(
    ...found
      .filter((one) => hasValues(one) || isResource(one.object))
      .flatMap(({ object }) => listServerWarnings(object)),
  )
  if (replicas !== null && replicas < 2)
    warnings.push(
      'These files run no more than one server, which has no standbys. A cluster is simulated in its place.',
    )
  return {
    configs: installed === null ? configs : [installed.config, ...configs],
    isKubernetes: read.some((one) => one.found !== null),
    isBankVaults: objects.some(isBankVaults),
    replicas,
    isOpenBao,
    image,
    variables,
    activeAddress: findActiveAddress(objects),
    helmKey: installed?.helmKey ?? null,
    warnings,
  }
}

const HAS_NO_SERVER = `is a file for Kubernetes, but has none of these:
  the values of the Helm chart, with server.ha or server.standalone
  a ConfigMap with a server's configuration
  a StatefulSet with a container named vault or openbao
  a Service for the active node
  a resource of bank-vaults, of the kind Vault`

/**
 * Lists the Helm releases that were found, and the objects that enclose the servers' values. Any of them may name the
 * chart or refer to further values.
 */
const listReleases = (found: readonly Found[]): readonly JsonObject[] => [
  ...new Set(found.flatMap((one) => (isRelease(one.object) ? [one.object] : hasValues(one) ? one.outer : []))),
]

/** Whether a set of values is in the file or the ConfigMap that a release refers to. */
const refersTo = ({ name }: ValueSource, { path, outer }: Found): boolean =>
  !outer.some(isRelease) &&
  (findLastPart(name) === findLastPart(path) ||
    outer.some((object) => !('spec' in object) && readAt(object, 'metadata.name') === name))

/**
 * Matches the values that releases refer to with the user's files, and lists the references that have no match. Each
 * file matches only once, because two references may end in the same name, such as `values.yaml`.
 */
function matchSources(
  sources: readonly ValueSource[],
  values: readonly Found[],
): { readonly referred: readonly Found[]; readonly missing: readonly ValueSource[] } {
  const referred: Found[] = []
  const missing = sources.filter((source, at) => {
    const match = at < SOURCES_MAX ? values.find((one) => !referred.includes(one) && refersTo(source, one)) : undefined
    if (match !== undefined) referred.push(match)
    return match === undefined
  })
  return { referred, missing }
}

function describeMissing(sources: readonly ValueSource[]): string {
  const names = sources
    .slice(0, SOURCES_NAMED_MAX)
    .map(({ key, name }) => `${name.slice(0, KEY_LENGTH_MAX).replaceAll(/[^\w$./:@-]/g, '?')} (${key})`)
  const more = sources.length > SOURCES_NAMED_MAX ? ' and others' : ''
  return `The release also has values from ${names.join(', ')}${more}, which were not read. Pass them too, or the output of \`helm get values\`.`
}

/** Throws UserError if a file describes several clusters. All sets of values in one release count as one cluster. */
function refuseSeveralClusters(found: readonly Found[]): void {
  const servers = found.filter((one) => hasValues(one) || isResource(one.object))
  const clusters = new Set(servers.map(({ object, outer }) => outer.findLast(isRelease) ?? object))
  if (clusters.size > 1)
    throw new UserError(`${found[0]?.path} describes ${clusters.size} clusters: pass a file that has only one of them`)
}

const toLayer = ({ path, object, outer }: Found): ValueLayer => ({
  path,
  values: object,
  parameters: new Map([...outer, object].flatMap(listParameters)),
})

function findObjects({ path, text }: ConfigFile): readonly Found[] {
  const parseDocuments: ParseDocuments = createFileParser()

  /** Searches nested objects and YAML strings: Argo CD, k3s and a ConfigMap for Flux hold values as a string. */
  function search(value: JsonValue | undefined, outer: readonly JsonObject[], depth: number): readonly Found[] {
    if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return []
    const own = isJsonObject(value) ? [{ path, object: value, outer }] : []
    if (own.some((one) => hasValues(one) || isResource(one.object) || isActiveService(one.object))) return own
    const inner = Object.entries(value).flatMap(([key, one]) =>
      typeof one === 'string' && /^values(?:Content|\.ya?ml)?$/.test(key)
        ? parseDocuments(`${path} (${key})`, one)
        : [one],
    )
    const around = [...outer, ...own.map(({ object }) => object)]
    return [
      ...own.filter(({ object }) => object['kind'] === 'ConfigMap' || isRelease(object)),
      ...inner.flatMap((one) => search(one, around, depth + 1)),
    ]
  }

  return parseDocuments(path, text).flatMap((document) => search(document, [], 0))
}

function listConfigs({ path, object }: Found): readonly ConfigFile[] {
  if (isBankVaults(object))
    return [{ path: `${path} (spec.config)`, text: JSON.stringify(readAt(object, 'spec.config') ?? {}) }]
  const data = object['kind'] === 'ConfigMap' && isJsonObject(object['data']) ? object['data'] : {}
  return Object.entries(data).flatMap(([key, text]) =>
    typeof text === 'string' && !isKubernetesFile(text) && recognizeText(text) === 'server-config'
      ? [
          {
            path: `${path} (${key.slice(0, KEY_LENGTH_MAX)})`,
            text: fillDefaults(text),
            isGuess: hasVariableStorage(text),
          },
        ]
      : [],
  )
}
