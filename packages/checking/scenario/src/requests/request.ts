/** Fills saved values into a request template, and saves values from responses. */

import {
  inconsistentFields,
  isJsonObject,
  MICROS_PER_SECOND,
  NO_BODY,
  vaultRequest,
  type JsonValue,
  type VaultReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import type { Cluster } from '@fourtwelve/runtime-contract'
import type { BodyPath, ReplyExpectation, RequestTemplate } from '../model/request-template.ts'
import { fillObject, fillPlaceholders, fillValue, SESSION_NAME } from '../schema/placeholders.ts'
import type { Scenario } from '../model/scenario.ts'

export type SavedValues = Map<string, JsonValue>

/** Returns the file's `values`, and those that `given.requests` has saved. `replies` ends with the replies to them. */
export function collectSharedValues(
  { values, given }: Pick<Scenario, 'values' | 'given'>,
  replies: Cluster['given'] = [],
): SavedValues {
  const saved: SavedValues = new Map(Object.entries(values))
  for (const [at, request] of given.requests.entries()) {
    const served = replies.at(at - given.requests.length)
    if (served !== undefined) saveFrom(request, served.reply, saved)
  }
  return saved
}

/** Returns the saved values that a job starts with. */
export const initialValues = (shared: SavedValues, session: string): SavedValues =>
  new Map(shared).set(SESSION_NAME, session)

export function requestOf(template: RequestTemplate, saved: SavedValues, rootToken: string): VaultRequest {
  const { token, remoteAddress, inconsistent, wrapTtl } = template
  const request = vaultRequest(template.method, fillPlaceholders(template.path, saved), {
    query: fillQuery(template.query, saved),
    token: token.kind === 'none' ? null : token.kind === 'root' ? rootToken : savedText(saved, token.name),
    index: template.index.map((name) => savedText(saved, name)),
    forward: template.forward ? 'active-node' : '',
    inconsistent: typeof inconsistent === 'string' ? inconsistent : '',
    wrapTtl: wrapTtl === undefined ? '' : String(wrapTtl / MICROS_PER_SECOND),
    body: template.body === null ? NO_BODY : { kind: 'json', value: fillObject(template.body, saved) },
  })
  const complete = typeof inconsistent === 'string' ? request : { ...request, ...inconsistentFields(inconsistent) }
  return remoteAddress === null ? complete : { ...complete, remoteAddress }
}

function fillQuery(query: VaultRequest['query'], saved: SavedValues): VaultRequest['query'] {
  const filled = { ...query }
  for (const key in query) {
    const value = query[key] ?? ''
    filled[key] =
      typeof value === 'string' ? fillPlaceholders(value, saved) : value.map((text) => fillPlaceholders(text, saved))
  }
  return filled
}

/** Returns the request's expectation, with its placeholders filled from the values saved so far. */
export function expectationOf({ expect }: RequestTemplate, saved: SavedValues): ReplyExpectation | null {
  if (expect === null) return null
  const body = expect.body.map((item) => (item.is === 'equal' ? { ...item, to: fillValue(item.to, saved) } : item))
  return { ...expect, body }
}

function savedText(saved: SavedValues, name: string): string {
  const value = saved.get(name)
  return typeof value === 'string' ? value : JSON.stringify(value ?? '')
}

/** Saves the values that the template's `save` names. Returns the fields that the reply lacks. */
export function saveFrom(
  template: Pick<RequestTemplate, 'save'>,
  reply: VaultReply,
  saved: SavedValues,
): readonly string[] {
  const missing: string[] = []
  for (const save of template.save) {
    const value = save.from === 'index' ? (reply.index ?? undefined) : valueAt(reply.body, save.path)
    if (value === undefined || value === null)
      missing.push(save.from === 'index' ? 'X-Vault-Index' : save.path.join('.'))
    else saved.set(save.name, value)
  }
  return missing
}

/** Returns the value at a path. A key may contain dots, as in `tls.crt`, and `keys[0]` means `keys.0`. */
export function valueAt(body: JsonValue, path: BodyPath, from: number = 0): JsonValue | undefined {
  if (from === path.length) return body
  let key = ''
  for (let at = from; at < path.length; at++) {
    key += `${at === from ? '' : '.'}${path[at]}`
    const child = findChild(body, key)
    const value = child === undefined ? undefined : valueAt(child, path, at + 1)
    if (value !== undefined) return value
  }
  return undefined
}

function findChild(value: JsonValue | undefined, key: string): JsonValue | undefined {
  if (isJsonObject(value) && Object.hasOwn(value, key)) return value[key]
  const [, list, position = ''] = /^(.+)\[(\d+)\]$/.exec(key) ?? []
  if (list !== undefined) return findChild(findChild(value, list), position)
  return Array.isArray(value) ? (value as readonly JsonValue[])[Number(key)] : undefined
}
