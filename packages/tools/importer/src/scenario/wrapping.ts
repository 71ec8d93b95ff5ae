/** Generates the scenario's requests for wrapped responses, and the requests that unwrap them. */

import type { JsonObject } from '@fourtwelve/protocol'
import type { Written } from './flow-line.ts'

/** The TTL of the wrapping tokens in a scenario. It is longer than the pauses and retries of a job. */
const WRAP_TTL = '5m'

/** Makes a request ask for a wrapped response and save the wrapping token. The request then saves no other value. */
export function wrapResponse(written: Written, label: string): Written {
  const name = `wrapped${label}`
  const wrapping = { wrap_ttl: WRAP_TTL, save: { [name]: 'wrap_info.token' } }
  const { path = '', folder = null } = written.wrote ?? {}
  return { ...written, request: { ...written.request, ...wrapping }, wrote: { path, folder, wrappingToken: name } }
}

/**
 * A request that wraps arbitrary data. It replaces a wrapped request whose response may be empty, because Vault does
 * not wrap an empty response.
 */
export const WRAP_ANY_DATA: JsonObject = { post: 'sys/wrapping/wrap', body: { value: '${session}' } }

/**
 * Generates an unwrap request. If `isOwnToken` is true, the wrapping token authenticates the request. Otherwise it is
 * sent in the body, and the job's token authenticates the request.
 */
export const writeUnwrap = (path: string, wrappingToken: string, isOwnToken: boolean): Written =>
  isOwnToken
    ? { request: { post: path }, token: wrappingToken }
    : { request: { post: path, body: { token: `\${${wrappingToken}}` } } }
