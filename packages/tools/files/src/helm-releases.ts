/** Reads which chart and which Helm values the resources of Flux, Argo CD, Kustomize, helmfile and k3s refer to. */

import { asList, asText, isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { readAt } from './kubernetes-facts.ts'

/** Returns the last part of a name such as `openbao/openbao`, or of a path such as `$values/prod/vault.yaml`. */
export const findLastPart = (name: string): string => name.split(/[\\/]/).at(-1) ?? name

/** Returns the name of the chart that an object installs, or the empty string if the object is not a Helm release. */
export function findChart(object: JsonObject): string {
  const isInKustomization = 'valuesInline' in object || 'valuesFile' in object || 'repo' in object
  const names = ['chart', 'chart.spec.chart', 'chartRef.name', ...(isInKustomization ? ['name'] : [])]
  return findLastPart(names.map((path) => asText(readAt(object, path))).find((name) => name !== '') ?? '')
}

const SOURCE_KEYS = [
  'valuesFrom',
  'chart.spec.valuesFiles',
  'helm.valueFiles',
  'valuesFile',
  'additionalValuesFiles',
  'valuesSecrets',
]
/**
 * The keys with which a helmfile release refers to values. They are read only in an object that names a chart, because
 * other objects use the same keys for other purposes.
 */
const HELMFILE_KEYS = ['values', 'secrets']

export interface ValueSource {
  /** The key that refers to the values, such as `valuesFrom`. */
  readonly key: string
  /** The name of a ConfigMap or a Secret, or the path of a file. */
  readonly name: string
}

/**
 * Lists the files, ConfigMaps and Secrets from which an object takes Helm values. Inline mappings in a helmfile's
 * `values` are skipped.
 */
export function listValueSources(object: JsonObject): readonly ValueSource[] {
  return [...SOURCE_KEYS, ...(findChart(object) === '' ? [] : HELMFILE_KEYS)].flatMap((key) => {
    const value = readAt(object, key)
    const entries = key === 'valuesFile' ? [value ?? null] : asList(value)
    const names = entries.map((entry) => (isJsonObject(entry) && key !== 'values' ? entry['name'] : entry))
    return names.flatMap((name) => (typeof name === 'string' ? [{ key, name }] : []))
  })
}

/** Lists the single values that an Argo CD or helmfile release overrides, as `helm --set` does. */
export function listParameters(object: JsonObject): readonly (readonly [name: string, value: JsonValue])[] {
  return [...asList(readAt(object, 'helm.parameters')), ...asList(object['set'])].map((one) => [
    asText(readAt(one, 'name')),
    readAt(one, 'value') ?? null,
  ])
}
