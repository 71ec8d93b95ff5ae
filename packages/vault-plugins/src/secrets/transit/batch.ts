/** `batch_input`: several operations with one key in one request. A request without it is a batch of one. */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { goQuote, weakList, weakStringMap } from '@fourtwelve/vault-formats'
import type { FieldReader, Outcome } from '@fourtwelve/vault-sdk'
import { attempt, fail, Failure, reject, valueOr } from './failure.ts'
import { KEY_TYPES } from './key-types.ts'
import type { Key } from './key.ts'

/** Vault has no limits. Here a batch occupies the only thread of its node, which also has to send heartbeats. */
const BATCH_ITEMS_MAX = 5_000
const PUBLIC_KEY_BATCH_ITEMS_MAX = 100

/** Checks the size of a batch for a key that encrypts or signs. */
export function checkBatchSize(items: readonly unknown[], key?: Key): void {
  const isSlow = key !== undefined && KEY_TYPES[key.type].kind !== 'symmetric'
  const limit = isSlow ? PUBLIC_KEY_BATCH_ITEMS_MAX : BATCH_ITEMS_MAX
  if (items.length > limit)
    reject(`batch_input has ${items.length} items, but fourtwelve takes at most ${limit} here: send several batches`)
}

/** The handler reads the items, because Vault's errors depend on the path. */
export const readBatch: FieldReader<JsonValue> = (data, field) => ({ value: data[field] ?? undefined })

const PARSE_ERROR = 'failed to parse batch input: '
export const failToParse = (error: string): never => fail(PARSE_ERROR + error)

function checked<T>(items: readonly T[]): readonly T[] {
  if (items.length === 0) reject('missing batch input to process')
  checkBatchSize(items)
  return items
}

export type LooseItem = Readonly<Record<string, string | undefined>>

/** Reads items whose values all become text. `onError` decides the status. */
export function readLooseItems(raw: JsonValue, onError: (message: string) => never = fail): readonly LooseItem[] {
  const items = Array.isArray(raw)
    ? weakList('', raw, weakStringMap)
    : {
        error: `'': source data must be an array or slice, got ${isJsonObject(raw) ? 'map' : typeof raw === 'boolean' ? 'bool' : 'string'}`,
      }
  return checked(valueOr(items, (error) => onError(PARSE_ERROR + error)))
}

const TEXT_FIELDS = [
  'associated_data',
  'ciphertext',
  'context',
  'nonce',
  'padding_scheme',
  'plaintext',
  'reference',
] as const

export type CipherItem = {
  readonly [F in (typeof TEXT_FIELDS)[number] | `${'de' | 'en'}crypt_padding_scheme`]?: string | undefined
} & { readonly key_version?: number | undefined }

/** Reads the items of `encrypt` and `decrypt`, whose values must have the right type. */
export function readStrictItems(raw: JsonValue, required: 'plaintext' | 'ciphertext'): readonly CipherItem[] {
  if (!Array.isArray(raw)) failToParse(`source data must be an array or slice, got ${goTypeName(raw)}`)
  const errors = (raw as readonly JsonValue[]).flatMap((item, at) =>
    isJsonObject(item)
      ? listErrors(item, at, required)
      : failToParse(`[${at}] expected a map, got '${goTypeName(item)}'`),
  )
  if (errors.length > 0) failToParse(`${errors.length} error(s) decoding:\n\n* ${errors.toSorted().join('\n* ')}`)
  const withoutNull = (item: JsonObject): CipherItem =>
    Object.fromEntries(Object.entries(item).filter(([, value]) => value !== null))
  return checked((raw as readonly JsonObject[]).map(withoutNull))
}

function listErrors(item: JsonObject, at: number, required: 'plaintext' | 'ciphertext'): readonly string[] {
  const wrongType = (field: string, wanted: string): string =>
    `'[${at}].${field}' expected type '${wanted}', got unconvertible type '${goTypeName(item[field] ?? null)}'`
  const isWrong = (field: string, value = item[field]): boolean =>
    value !== undefined && typeof value !== 'string' && (value !== null || field === 'plaintext')
  const errors = TEXT_FIELDS.filter((field) => isWrong(field)).map((field) => wrongType(field, 'string'))
  if (item[required] === undefined)
    errors.push(`'[${at}].${required}' missing ${required} to ${required === 'plaintext' ? 'encrypt' : 'decrypt'}`)
  const version = item['key_version'] ?? 0
  if (typeof version !== 'number') errors.push(wrongType('key_version', 'int'))
  else if (!Number.isInteger(version)) {
    const why = `strconv.ParseInt: parsing ${goQuote(String(version))}: invalid syntax`
    errors.push(`error decoding json.Number into [${at}].key_version: ${why}`)
  }
  return errors
}

function goTypeName(value: JsonValue): string {
  if (value === null) return '<nil>'
  if (typeof value === 'object') return isJsonObject(value) ? 'map[string]interface {}' : '[]interface {}'
  return typeof value === 'number' ? 'json.Number' : typeof value === 'boolean' ? 'bool' : 'string'
}

export type ItemResult = JsonObject | Failure

export const runItems = <T>(items: readonly T[], run: (item: T, at: number) => JsonObject): readonly ItemResult[] =>
  items.map((item, at) => attempt(() => run(item, at)))

/** `failed` has the fields of an item that failed, beside its error. */
export const showResults = (
  items: readonly { readonly reference?: string | undefined }[],
  results: readonly ItemResult[],
  failed: JsonObject = {},
): JsonObject => ({
  batch_results: results.map((result, at) => ({
    ...(result instanceof Failure ? { ...failed, error: result.message } : result),
    reference: items[at]?.reference ?? '',
  })),
})

/** The response to a request that has no `batch_input`. */
export function showOnlyResult([result = {}]: readonly ItemResult[]): Outcome {
  if (result instanceof Failure) throw result
  return { kind: 'data', data: result }
}
