/** `batch_input`: several operations with one key in one request. A request without it is a batch of one. */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'
import { goQuote, goText, weakString } from '@fourtwelve/vault-sdk/formats'
import type { FieldReader, Outcome } from '@fourtwelve/vault-sdk'
import { attempt, fail, Failure, reject } from './failure.ts'
import { KEY_TYPES } from './key-types.ts'
import type { Key } from './key.ts'

/** Vault does not limit batches. Here a batch blocks the node's only thread, which also has to send heartbeats. */
const BATCH_ITEMS_MAX = 5_000
const PUBLIC_KEY_BATCH_ITEMS_MAX = 100

export function checkBatchSize(items: readonly unknown[], key?: Key): void {
  const isSlow = key !== undefined && KEY_TYPES[key.type].kind !== 'symmetric'
  const limit = isSlow ? PUBLIC_KEY_BATCH_ITEMS_MAX : BATCH_ITEMS_MAX
  if (items.length > limit)
    reject(`batch_input has ${items.length} items, but fourtwelve takes at most ${limit} here: send several batches`)
}

/** The handler reads the items, because Vault's errors depend on the path. */
export const readBatch: FieldReader<JsonValue> = (data, field) => ({ value: data[field] ?? undefined })

const PARSE_ERROR = 'failed to parse batch input: '
const failToParse = (error: string): never => fail(PARSE_ERROR + error)

function checked<T>(items: readonly T[]): readonly T[] {
  if (items.length === 0) reject('missing batch input to process')
  checkBatchSize(items)
  return items
}

export type LooseItem = Readonly<Record<string, string | undefined>>

const goKindName = (value: JsonValue): string =>
  Array.isArray(value) ? 'slice' : isJsonObject(value) ? 'map' : typeof value === 'boolean' ? 'bool' : 'string'

const listDecodingErrors = (errors: readonly string[]): string =>
  `${errors.length} error(s) decoding:\n\n* ${errors.toSorted().join('\n* ')}`

/** Reads a list of maps, as mapstructure does without weak decoding. `onError` decides the status. */
export function readMaps(
  raw: JsonValue,
  onError: (message: string) => never,
  listErrorsOf: (item: JsonObject, at: number) => readonly string[] = () => [],
): readonly JsonObject[] {
  if (!Array.isArray(raw)) onError(`${PARSE_ERROR}'': source data must be an array or slice, got ${goKindName(raw)}`)
  const items = (raw as readonly JsonValue[]).map((item) => item ?? {})
  const errors = items.flatMap((item, at) =>
    isJsonObject(item) ? listErrorsOf(item, at) : [`'[${at}]' expected a map, got '${goKindName(item)}'`],
  )
  if (errors.length > 0) onError(PARSE_ERROR + listDecodingErrors(errors))
  return checked(items as readonly JsonObject[])
}

const describeWrongType = (name: string, wanted: string, value: JsonValue): string =>
  `'${name}' expected type '${wanted}', got unconvertible type '${goTypeName(value)}', value: '${goText(value)}'`

/**
 * Returns an error for a value that is not a string. A number is accepted, because Vault decodes JSON numbers as
 * strings.
 */
const listTextErrors = (name: string, value: JsonValue = null): readonly string[] =>
  value !== null && (typeof value === 'object' || typeof value === 'boolean')
    ? [describeWrongType(name, 'string', value)]
    : []

/** Converts each value of an item to a string. A list or a map becomes an empty string. */
export const toTexts = (item: JsonObject): LooseItem =>
  Object.fromEntries(
    Object.entries(item).map(([field, value]) => {
      const text = weakString(field, value)
      return [field, 'value' in text ? text.value : '']
    }),
  )

/** Reads items as maps of texts. A boolean, list or map is an error, even in an unknown field. */
export const readLooseItems = (raw: JsonValue): readonly LooseItem[] =>
  readMaps(raw, fail, (item, at) =>
    Object.entries(item).flatMap(([field, value]) => listTextErrors(`[${at}][${field}]`, value)),
  ).map(toTexts)

const REWRAP_TEXT_FIELDS = [
  'associated_data',
  'ciphertext',
  'context',
  'decrypt_padding_scheme',
  'encrypt_padding_scheme',
  'nonce',
  'reference',
] as const

/** Vault reads the items of `rewrap` into a structure, so it ignores unknown fields and the case of names. */
export function readRewrapItems(raw: JsonValue): readonly CipherItem[] {
  const find = (item: JsonObject, field: string): JsonValue =>
    item[
      Object.hasOwn(item, field) ? field : (Object.keys(item).find((key) => key.toLowerCase() === field) ?? field)
    ] ?? null
  const items = readMaps(raw, fail, (item, at) => {
    const version = find(item, 'key_version') ?? 0
    return [
      ...REWRAP_TEXT_FIELDS.flatMap((field) => listTextErrors(`[${at}].${field}`, find(item, field))),
      ...(typeof version === 'number'
        ? listVersionErrors(version, at)
        : [describeWrongType(`[${at}].key_version`, 'int', version)]),
    ]
  })
  return items.map((item) => ({
    ...toTexts(Object.fromEntries(REWRAP_TEXT_FIELDS.map((field) => [field, find(item, field)]))),
    key_version: Number(find(item, 'key_version')),
  }))
}

function listVersionErrors(version: number, at: number): readonly string[] {
  if (Number.isInteger(version)) return []
  const why = `strconv.ParseInt: parsing ${goQuote(String(version))}: invalid syntax`
  return [`error decoding json.Number into [${at}].key_version: ${why}`]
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
  if (errors.length > 0) failToParse(listDecodingErrors(errors))
  const withoutNull = (item: JsonObject): CipherItem =>
    Object.fromEntries(Object.entries(item).filter(([, value]) => value !== null))
  return checked((raw as readonly JsonObject[]).map(withoutNull))
}

function listErrors(item: JsonObject, at: number, required: 'plaintext' | 'ciphertext'): readonly string[] {
  const wrongType = (field: string, wanted: string): string =>
    `'[${at}].${field}' expected type '${wanted}', got unconvertible type '${goTypeName(item[field] ?? null)}'`
  const isWrong = (field: string, value = item[field]): boolean =>
    value !== undefined &&
    typeof value !== 'string' &&
    (value !== null || field === 'plaintext' || field === 'padding_scheme')
  const errors = TEXT_FIELDS.filter((field) => isWrong(field)).map((field) => wrongType(field, 'string'))
  if (item[required] === undefined)
    errors.push(`'[${at}].${required}' missing ${required} to ${required === 'plaintext' ? 'encrypt' : 'decrypt'}`)
  const version = item['key_version'] ?? 0
  if (typeof version !== 'number') errors.push(wrongType('key_version', 'int'))
  else errors.push(...listVersionErrors(version, at))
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

/** Builds `batch_results`. A failed item gets the fields in `failed` in addition to its error. */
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
