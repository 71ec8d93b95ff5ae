/**
 * Replaces what differs between any two servers: random ids, tokens and times. Times become their distance from the
 * request: `<now+3600s>`.
 */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { parseSeconds } from '../../../packages/vault/sdk/dist/formats/index.js'
import { textAt, type Saved, type StepRequest } from './sequence.ts'
import { findOwnValues } from './own-values.ts'

/** A sequence has its own names, so that the servers need no reset: `runa00017`. */
export const runName = (number: number): string => `runa${String(number).padStart(5, '0')}`
const RUN_NAME = /runa\d{5}/

/** Vault's and OpenBao's tokens: OpenBao kept the prefixes of Vault 1.9. */
const TOKENS: readonly (readonly [RegExp, string])[] = [
  [/\b(?:hvs|s)\.[\w-]{24,}(?:\.\w+)?/g, '<service-token>'],
  [/\b(?:hvb|b)\.[\w-]{60,}/g, '<batch-token>'],
]
const IDS: readonly (readonly [RegExp, string])[] = [
  [/\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, '<uuid>'],
  [/(?<=\bh?)[0-9a-f]{64}\b/g, '<hex64>'],
  [/(?<=_|vault-cluster-)[0-9a-f]{8}\b/g, '<hex8>'],
  // The name of a database user, and the end of the id of its lease.
  [/(?<=^v-.*-)[0-9A-Za-z]{20}-\d{10}$/g, '<random>'],
  [/(?<=\/creds\/\w+\/)[0-9A-Za-z]{24}$/g, '<random>'],
  [/\b127\.0\.0\.1:\d+/g, '<host>'],
  [/\bv\d+\.\d+\.\d+(?:-\w+)?\+builtin(?:\.\w+)?/g, '<plugin-version>'],
]
const TIME = /\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)/g
/** In a namespace, it ends in the id of that. */
const ACCESSOR = /^[0-9A-Za-z]{24}(?:\.\w{5,6})?$/
/** A wrapped response is text in the cubbyhole of its token. */
const RESPONSE = '{"request_id":'
/** A number between these is a time in Unix seconds: from 2020 to 2060. */
const [UNIX_MIN, UNIX_MAX] = [1_577_836_800, 2_840_140_800]

export interface Surroundings {
  /** As in the sequence, with its names. */
  readonly request: StepRequest
  readonly saved: Saved
  /** When the request was sent, in milliseconds. */
  readonly sentAt: number
  /** What a server made before this time belongs to its start, which differs. */
  readonly startedAt: number
}

/** These list what all sequences have made, by random ids. Only the ids that this sequence saved are compared. */
const LISTS_ALL = /^(?:auth\/token\/accessors|identity\/[\w-]+\/(?:id|name))\/?(?:\?|$)/
const UNSAVED = /^<|^entity_<|^group_</
/** Matches a normalized id. The id of a token's lease has an `h` before its hash. */
const RANDOM_ID = /^(?:[<$]|h<hex64>)/
const IDENTITY_TOKEN = /^(eyJ[\w-]+)\.(eyJ[\w-]+)\.[\w-]+$/

export function normalize(value: JsonValue, around: Surroundings): JsonValue {
  const { request, saved } = around
  const run = saved.get('run') ?? ''
  const ownValues = findOwnValues(request)
  const listsAll = LISTS_ALL.test(request.path)
  const isForeign = (text: string): boolean =>
    (RUN_NAME.test(text) && !text.includes(run)) || (listsAll && UNSAVED.test(normalizeText(text, around)))
  const visit = (inside: JsonValue, at: string): JsonValue => {
    if (ownValues.some((place) => place.test(at))) return `<${inside === null ? 'null' : typeof inside}>`
    if (typeof inside === 'string') {
      const decoded = decode(inside)
      return decoded === null ? normalizeText(inside, around) : visit(decoded, at)
    }
    if (typeof inside === 'number')
      return inside > UNIX_MIN && inside < UNIX_MAX ? distance(inside * 1_000, around) : inside
    if (isJsonObject(inside)) {
      const entries = Object.entries(inside).filter(([key]) => !isForeign(key))
      return Object.fromEntries(entries.map(([key, item]) => [normalizeText(key, around), visit(item, `${at}.${key}`)]))
    }
    if (!Array.isArray(inside)) return inside
    if (at === '.warnings') return roundCaps(inside as readonly string[], around)
    const items = (inside as readonly JsonValue[])
      .filter((item) => (typeof item === 'string' ? !isForeign(item) : !isOfDefaultKey(item)))
      .map((item) => visit(item, at))
    // Random ids are in a random order.
    const areIds = items.every((item): item is string => typeof item === 'string' && (listsAll || RANDOM_ID.test(item)))
    if (areIds) return items.toSorted()
    // So are published keys.
    return at === '.keys' ? items.toSorted((a, b) => algorithmOf(a).localeCompare(algorithmOf(b))) : items
  }
  return visit(value, '')
}

/** No sequence makes an RSA key. Vault makes those of `default` in the background, and publishes them. */
const isOfDefaultKey = (key: JsonValue): boolean => textAt(key, 'kty') === 'RSA'

const CAP = /^TTL of "(\w+)" exceeded the effective max_ttl of "(\w+)"/

/** A maximum counts down, so a slow request finds `767h59m59s` where a quick one finds `768h`. Minutes are compared. */
function roundCaps(warnings: readonly string[], around: Surroundings): JsonValue {
  const minutesOf = (duration: string): number => {
    const read = parseSeconds(duration)
    return 'value' in read ? Math.round(read.value / 60) : Number.NaN
  }
  const rounded = warnings.flatMap((warning) => {
    const [cap, wanted = '', max = ''] = CAP.exec(warning) ?? []
    if (cap === undefined) return [normalizeText(warning, around)]
    return minutesOf(wanted) === minutesOf(max)
      ? []
      : [warning.replace(`max_ttl of "${max}"`, `max_ttl of <${minutesOf(max)}m>`)]
  })
  return rounded.length === 0 && warnings.length > 0 ? null : rounded
}

const algorithmOf = (key: JsonValue): string => textAt(key, 'alg') ?? ''

/** What a text holds: a wrapped response, or the header and the claims of an identity token. */
function decode(text: string): JsonValue {
  if (text.startsWith(RESPONSE)) return JSON.parse(text) as JsonValue
  const parts = IDENTITY_TOKEN.exec(text)?.slice(1)
  return parts?.map((part) => JSON.parse(Buffer.from(part, 'base64url').toString()) as JsonValue) ?? null
}

function normalizeText(text: string, around: Surroundings): string {
  let normal = text
  for (const [name, value] of around.saved) normal = normal.replaceAll(value, `\${${name}}`)
  for (const [pattern, placeholder] of [...TOKENS, ...IDS]) normal = normal.replaceAll(pattern, placeholder)
  normal = normal.replaceAll(TIME, (time) => (time.startsWith('0001') ? time : distance(Date.parse(time), around)))
  return ACCESSOR.test(normal) ? '<accessor>' : normal
}

const distance = (time: number, { sentAt, startedAt }: Surroundings): string => {
  if (time < startedAt) return '<before>'
  const seconds = Math.round((time - sentAt) / 1_000)
  return `<now${seconds < 0 ? '-' : '+'}${Math.abs(seconds)}s>`
}
