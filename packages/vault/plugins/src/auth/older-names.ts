/**
 * Reads the token parameters of a role or user, including their older names without `token_`
 * (Vault 1.14.8, tokenutil.go). An older name takes effect only if the request lacks the newer one. Reads then
 * show the older name too, until a write uses only the newer one.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import type { Result } from '@fourtwelve/vault-sdk/formats'
import {
  fieldsOf,
  NO_TOKEN_PARAMETERS,
  normalizePolicyNames,
  readAddresses,
  readInt,
  readSeconds,
  readStringList,
  readTokenParameters,
  shownTokenParameters,
  TOKEN_PARAMETER_FIELDS,
  type FieldReader,
  type FieldTable,
  type TokenParameters,
} from '@fourtwelve/vault-sdk'

const readPolicies: FieldReader<readonly string[]> = (data, field) => {
  const list = readStringList(data, field)
  return 'error' in list || list.value === undefined ? list : { value: normalizePolicyNames(list.value, false) }
}

export type OlderName = 'policies' | 'ttl' | 'max_ttl' | 'period' | 'num_uses' | 'bound_cidrs'

interface Parameter {
  readonly parameter: keyof TokenParameters
  readonly read: FieldReader<unknown>
}

const PARAMETERS: Readonly<Record<OlderName, Parameter>> = {
  policies: { parameter: 'policies', read: readPolicies },
  ttl: { parameter: 'ttl', read: readSeconds },
  max_ttl: { parameter: 'maxTtl', read: readSeconds },
  period: { parameter: 'period', read: readSeconds },
  num_uses: { parameter: 'numUses', read: readInt },
  bound_cidrs: { parameter: 'boundCidrs', read: readAddresses },
}

export const ALL_OLDER_NAMES: readonly OlderName[] = Object.keys(PARAMETERS) as OlderName[]

export const parameterFields = (names: readonly OlderName[]): FieldTable => ({
  ...Object.fromEntries(names.map((name) => [name, PARAMETERS[name].read])),
  ...TOKEN_PARAMETER_FIELDS,
})

/** The fields of a path that sets one parameter, by either name. */
export const eitherNameFields = (name: OlderName): FieldTable => ({
  [name]: PARAMETERS[name].read,
  [`token_${name}`]: PARAMETERS[name].read,
})

export interface NamedParameters {
  readonly token: TokenParameters
  /** The deprecated names, such as `ttl` for `token_ttl`, that reads also show because a client has used them. */
  readonly older: readonly OlderName[]
}

export const NO_PARAMETERS: NamedParameters = { token: NO_TOKEN_PARAMETERS, older: [] }

interface ReadParameters {
  readonly named: NamedParameters
  readonly warnings: readonly string[]
}

/**
 * Applies a request's token parameters to `before`, or returns the error text for a 400. `names` are the older names
 * that the path accepts. For `takesMountTypes`, see `readTokenParameters`.
 */
export function readParameters(
  data: JsonObject,
  names: readonly OlderName[],
  before: NamedParameters,
  takesMountTypes = false,
): Result<ReadParameters> {
  const read = readTokenParameters(data, before.token, takesMountTypes)
  if ('error' in read) return read
  const { parameters, warnings } = read.value
  const byNewerName: NamedParameters = { token: parameters, older: before.older }
  return { value: { named: names.reduce((named, name) => withOlderName(data, name, named), byNewerName), warnings } }
}

export const shownParameters = (named: NamedParameters): JsonObject => ({
  ...shownTokenParameters(named.token),
  ...shownOlderNames(named),
})

/** Sets one parameter, which a request gives by its newer or its older name. Null when it gives neither. */
export function withEitherName(data: JsonObject, name: OlderName, named: NamedParameters): NamedParameters | null {
  const value = valueOf(data, name, `token_${name}`)
  if (value === undefined && valueOf(data, name, name) === undefined) return null
  return withOlderName(data, name, value === undefined ? named : withValue(named, name, value))
}

function withOlderName(data: JsonObject, name: OlderName, named: NamedParameters): NamedParameters {
  const value = valueOf(data, name, name)
  const isNew = valueOf(data, name, `token_${name}`) !== undefined
  const others = named.older.filter((other) => other !== name)
  if (value === undefined) return isNew ? { ...named, older: others } : named
  return { ...(isNew ? named : withValue(named, name, value)), older: [...others, name] }
}

const valueOf = (data: JsonObject, name: OlderName, field: string): unknown =>
  fieldsOf(data, { [field]: PARAMETERS[name].read })[field]

const withValue = (named: NamedParameters, name: OlderName, value: unknown): NamedParameters => ({
  ...named,
  token: { ...named.token, [PARAMETERS[name].parameter]: value },
})

/** Returns the parameters under the older names that a client has used, except for values that are zero or empty. */
export function shownOlderNames({ token, older }: NamedParameters): JsonObject {
  const shown = older.map((name) => [name, token[PARAMETERS[name].parameter]] as const)
  return Object.fromEntries(shown.filter(([, value]) => value !== 0 && !(Array.isArray(value) && value.length === 0)))
}
