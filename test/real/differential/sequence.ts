/**
 * A sequence of requests in the format of `test/real/recordings`: both servers receive the same one. `${name}` stands
 * for a value that an earlier response contained, which differs between the servers.
 */

import { isJsonObject, type JsonObject, type JsonValue } from '@fourtwelve/protocol'

export interface Step {
  readonly request: StepRequest
  /** Values to save: the name of each, and its place in the response, such as `auth.client_token`. */
  readonly save?: Readonly<Record<string, string>>
}

export interface StepRequest {
  readonly method: string
  /** Below `/v1/`, with the query. */
  readonly path: string
  /** Name of a saved value; `root` is always there. Null sends no token. */
  readonly token: string | null
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: JsonObject
  /** Sent unchanged, in place of a body. */
  readonly raw?: string
}

export type Sequence = readonly Step[]

/** What a name stands for on one server. */
export type Saved = Map<string, string>

/** The request for one server; null if it names a value that no response contained. */
export function fillRequest(request: StepRequest, saved: Saved): StepRequest | null {
  const text = JSON.stringify(request)
  const names = [...text.matchAll(/\$\{(\w+)\}/g)].map(([, name = '']) => name)
  if (request.token !== null) names.push(request.token)
  if (names.some((name) => !saved.has(name))) return null
  const filled = JSON.parse(text.replaceAll(/\$\{(\w+)\}/g, (_, name: string) => saved.get(name) ?? '')) as StepRequest
  return { ...filled, token: request.token === null ? null : (saved.get(request.token) ?? null) }
}

/** The value at `auth.client_token` or `data.keys.0`, or null if there is no text. */
export function textAt(body: JsonValue, place: string): string | null {
  const found = place.split('.').reduce<JsonValue | undefined>(itemOf, body)
  return typeof found === 'string' && found !== '' ? found : null
}

/**
 * Returns whether `place` is the first of several listed keys. The ids of leases are random and are listed in sorted
 * order, so the first id can belong to a different lease on each server.
 */
export const isFirstOfSeveral = (body: JsonValue, place: string): boolean =>
  place === 'data.keys.0' && textAt(body, 'data.keys.1') !== null

function itemOf(inside: JsonValue | undefined, key: string): JsonValue | undefined {
  if (Array.isArray(inside)) return (inside as readonly JsonValue[])[Number(key)]
  return isJsonObject(inside) ? inside[key] : undefined
}

/** Reads a file with `steps`, as in `test/real/recordings`. Other keys, such as the recorded response, are ignored. */
export function parseSequence(text: string): Sequence {
  const { steps } = JSON.parse(text) as { readonly steps: readonly (Step | { readonly sleep: number })[] }
  return steps.filter((step): step is Step => 'request' in step)
}

/** One line: `a POST kv1/${run}/x {"a":1}`. */
export function stepText({ request, save }: Step): string {
  const { method, path, token, headers, body, raw } = request
  const parts = [`[${token ?? 'no token'}]`, method, path]
  if (headers !== undefined) parts.push(JSON.stringify(headers))
  if (body !== undefined || raw !== undefined) parts.push(raw ?? JSON.stringify(body))
  if (save !== undefined) parts.push(`-> ${Object.keys(save).join(', ')}`)
  return parts.join(' ')
}
