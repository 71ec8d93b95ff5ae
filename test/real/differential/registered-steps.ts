/** Draws a request for a registered operation from its spec alone, so that a new path or field is compared at once. */

import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import * as fc from 'fast-check'
import * as sdk from '../../../packages/vault/sdk/dist/index.js'
import { step, type Area } from './areas/area.ts'
import { FIELDS_NOT_DRAWN, FIELDS_NOT_STORED } from './not-drawn.ts'
import type { Operation } from './registry.ts'
import type { Step } from './sequence.ts'

const WORDS: readonly JsonValue[] = ['${run}-x', '${run}-y', '']
const LISTS: readonly JsonValue[] = [['a'], ['b', 'a'], 'a,b', []]
const DURATIONS: readonly JsonValue[] = ['1h', '90m', 7_200, '2d', 0]

const BY_TYPE = new Map<unknown, readonly JsonValue[]>([
  [sdk.readBool, [true, false, 'true']],
  [sdk.readInt, [0, 1, 2, '3']],
  [sdk.readFloat, [1_000_000, '2000000.5']],
  [sdk.readSeconds, DURATIONS],
  [sdk.readSignedSeconds, [...DURATIONS, -1]],
  [sdk.readStrings, LISTS],
  [sdk.readStringList, LISTS],
  [sdk.readAddresses, ['127.0.0.0/8', ['127.0.0.1/32'], []]],
  [sdk.readIntList, [[1], [1, 2], '1,2']],
  [sdk.readPairs, [{ team: 'core' }, ['team=core'], {}]],
  [sdk.readMap, [{ team: 'core' }, {}]],
])

/** A server might connect to what such a field names, or write to it. Only its area may give it a value. */
const NAMES_A_PLACE = /(?:^|_)(?:url|urls|uri|host|hosts|addr|addrs|address|endpoint|file)(?:_|$)/

const FIELDS_MAX = 2
const PATCHES = { 'content-type': 'application/merge-patch+json' }

/** The entry with the longest key that a text ends with. */
function findByEnd<T>(entries: Readonly<Record<string, T>> | undefined, text: string): T | undefined {
  const keys = Object.keys(entries ?? {}).filter((key) => text.endsWith(key))
  return entries?.[keys.sort((a, b) => b.length - a.length)[0] ?? '']
}

function drawPath({ mounted }: Operation, { parameters }: Area): fc.Arbitrary<string> {
  const segments = mounted.split('/').map((segment, at, all) => {
    if (!segment.startsWith(':')) return fc.constant(segment)
    const upToHere = all
      .slice(0, at + 1)
      .join('/')
      .replace(/[*?]$/, '')
    return fc.constantFrom(...(findByEnd(parameters, upToHere) ?? ['${run}-x']))
  })
  return fc.tuple(...segments).map((parts) => parts.join('/'))
}

function drawFields({ path, spec }: Operation, { values = {} }: Area): fc.Arbitrary<JsonObject> {
  const isInPath = (field: string): boolean => new RegExp(`:${field}\\b`).test(path)
  const drawn = Object.entries(spec.fields ?? {})
    .filter(([field]) => !isInPath(field) && !FIELDS_NOT_DRAWN.test(field))
    .filter(([field]) => !FIELDS_NOT_STORED.test(`${path} ${field}`))
    .filter(([field]) => field in values || !NAMES_A_PLACE.test(field))
    .map(([field, reader]) =>
      fc
        .constantFrom(...(values[field] ?? BY_TYPE.get(sdk.unmark(reader)) ?? WORDS))
        .map((value) => [field, value] as const),
    )
  if (drawn.length === 0) return fc.constant({})
  return fc.array(fc.oneof(...drawn), { maxLength: FIELDS_MAX }).map((entries) => Object.fromEntries(entries))
}

export function drawOperation(operation: Operation, area: Area): fc.Arbitrary<Step> {
  const { method } = operation
  const needed = findByEnd(area.bodies, operation.path) ?? {}
  const token = findByEnd(area.tokens, operation.path) ?? 'root'
  const headers = method === 'PATCH' ? { headers: PATCHES } : {}
  const paths = drawPath(operation, area)
  if (method !== 'POST' && method !== 'PATCH') {
    const query = findByEnd(area.bodies, `${operation.path}?`)
    const text = Object.entries(query ?? {}).map(([field, value]) => `${field}=${value as string}`)
    return paths.map((path) =>
      step(method, text.length === 0 ? path : `${path}?${text.join('&')}`, undefined, { token }),
    )
  }
  return fc
    .tuple(paths, drawFields(operation, area))
    .map(([path, more]) => step(method, path, { ...needed, ...more }, { token, ...headers }))
}
