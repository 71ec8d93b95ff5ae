/**
 * The `token_*` parameters that roles and users of auth methods have in common (Vault 1.14.8, tokenutil.go).
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { boundAddresses } from './formats/go/addresses.ts'
import type { Result } from './formats/go/decode.ts'
import { fieldsOf, readBool, readInt, readSeconds, readString, readStringList, type FieldTable } from './fields.ts'

/** All durations are in seconds, and 0 means that one is not set. */
export interface TokenParameters {
  readonly boundCidrs: readonly string[]
  readonly explicitMaxTtl: number
  readonly maxTtl: number
  readonly noDefaultPolicy: boolean
  readonly numUses: number
  readonly period: number
  readonly policies: readonly string[]
  readonly ttl: number
  readonly type: 'default' | 'service' | 'batch'
}

export const NO_TOKEN_PARAMETERS: TokenParameters = {
  boundCidrs: [],
  explicitMaxTtl: 0,
  maxTtl: 0,
  noDefaultPolicy: false,
  numUses: 0,
  period: 0,
  policies: [],
  ttl: 0,
  type: 'default',
}

/** Addresses and CIDR blocks (docs/vault/auth.md#bound-cidrs). */
export function readAddresses(data: JsonObject, field: string): Result<readonly string[] | undefined> {
  const list = readStringList(data, field)
  return 'error' in list || list.value === undefined ? list : boundAddresses(list.value)
}

const FIELDS = {
  token_bound_cidrs: readStringList,
  token_explicit_max_ttl: readSeconds,
  token_max_ttl: readSeconds,
  token_no_default_policy: readBool,
  token_num_uses: readInt,
  token_period: readSeconds,
  token_policies: readStringList,
  token_ttl: readSeconds,
  token_type: readString,
} as const

export const TOKEN_PARAMETER_FIELDS: FieldTable = FIELDS

/**
 * The values of `token_type`. `default-service` and `default-batch` are meant for mounts, so a role that accepts them
 * converts them with a warning.
 */
const TYPES: ReadonlyMap<string, GivenType> = new Map<string, GivenType>([
  ['', { type: 'default' }],
  ['default', { type: 'default' }],
  ['service', { type: 'service' }],
  ['batch', { type: 'batch' }],
  ['default-service', { type: 'service', warning: 'default-service has no useful meaning; adjusting to service' }],
  ['default-batch', { type: 'batch', warning: 'default-batch has no useful meaning; adjusting to batch' }],
])

interface GivenType {
  readonly type: TokenParameters['type']
  readonly warning?: string
}

interface ReadParameters {
  readonly parameters: TokenParameters
  readonly warnings: readonly string[]
}

/**
 * Applies a request's token parameters to `before`, or returns the error text for a 400. `takesMountTypes` allows the
 * types `default-service` and `default-batch`, as only AppRole does.
 */
export function readTokenParameters(
  data: JsonObject,
  before: TokenParameters,
  takesMountTypes: boolean,
): Result<ReadParameters> {
  const given = fieldsOf(data, FIELDS)
  const boundCidrs = readAddresses(data, 'token_bound_cidrs')
  if ('error' in boundCidrs) return boundCidrs
  const type: GivenType | undefined =
    given.token_type === undefined ? { type: before.type } : TYPES.get(given.token_type)
  if (type === undefined || (type.warning !== undefined && !takesMountTypes))
    return { error: `invalid 'token_type' value "${given.token_type}"` }
  const parameters: TokenParameters = {
    boundCidrs: boundCidrs.value ?? before.boundCidrs,
    explicitMaxTtl: given.token_explicit_max_ttl ?? before.explicitMaxTtl,
    maxTtl: given.token_max_ttl ?? before.maxTtl,
    noDefaultPolicy: given.token_no_default_policy ?? before.noDefaultPolicy,
    numUses: given.token_num_uses ?? before.numUses,
    period: given.token_period ?? before.period,
    policies: given.token_policies ?? before.policies,
    ttl: given.token_ttl ?? before.ttl,
    type: type.type,
  }
  const contradiction = contradictionIn(parameters)
  if (contradiction !== null) return { error: contradiction }
  return { value: { parameters, warnings: type.warning === undefined ? [] : [type.warning] } }
}

const NOT_BATCH = "'token_type' cannot be 'batch' or 'default_batch' when set to generate"

/** Why batch tokens cannot be given with these parameters; null when they can. */
export function batchConflict({ period, numUses }: Pick<TokenParameters, 'period' | 'numUses'>): string | null {
  if (period !== 0) return `${NOT_BATCH} periodic tokens`
  return numUses === 0 ? null : `${NOT_BATCH} tokens with limited use count`
}

function contradictionIn(parameters: TokenParameters): string | null {
  const { type, numUses, ttl, maxTtl } = parameters
  if (numUses < 0) return "'token_num_uses' cannot be negative"
  const ofBatch = type === 'batch' ? batchConflict(parameters) : null
  if (ofBatch !== null) return ofBatch
  return ttl > 0 && maxTtl > 0 && ttl > maxTtl ? "'token_ttl' cannot be greater than 'token_max_ttl'" : null
}

export const shownTokenParameters = (parameters: TokenParameters): JsonObject => ({
  token_bound_cidrs: parameters.boundCidrs,
  token_explicit_max_ttl: parameters.explicitMaxTtl,
  token_max_ttl: parameters.maxTtl,
  token_no_default_policy: parameters.noDefaultPolicy,
  token_num_uses: parameters.numUses,
  token_period: parameters.period,
  token_policies: parameters.policies,
  token_ttl: parameters.ttl,
  token_type: parameters.type,
})
