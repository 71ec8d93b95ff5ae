/** Reads from an audit entry how its request ended. */

import { asObject, asText, type JsonObject } from '@fourtwelve/protocol'
import type { Operation } from './operation.ts'

/**
 * The categories of errors that the importer reports. It never prints the logged text of an error, because that text
 * may quote sensitive parts of the request.
 */
export const FAILURES = ['permission denied', 'invalid credentials', 'invalid request', 'other'] as const
export type Failure = (typeof FAILURES)[number]

/**
 * The numeric codes for how a request ended. A failed request has the code `failed` plus the index of its error in
 * FAILURES, so every code from `failed` upward is a failure.
 */
export const OUTCOME = { unanswered: 0, succeeded: 1, forwarded: 2, failedOrForwarded: 3, failed: 4 } as const

/**
 * Matches the errors that a standby logs for a request that it then forwards. The active node logs that request again.
 * After version 2.7, OpenBao logs the field `forwarding` instead of such an error.
 */
const FORWARDING_ERROR = /readonly storage|please forward|read-only/
/**
 * Matches the vague errors that an OpenBao standby logs if it cannot store a new token or look up that token's lease.
 * The log does not show whether such a request failed or was forwarded.
 */
const TOKEN_NOT_STORED = /internal error|invalid request/
const ISSUING_KEY = /^(?:login|create|lookup|oidc\/callback)/

export function readOutcome(entry: JsonObject, { mount, key }: Operation): number {
  const error = asText(entry['error'])
  if (entry['forwarding'] === true || FORWARDING_ERROR.test(error)) return OUTCOME.forwarded
  if (mount.startsWith('auth/') && ISSUING_KEY.test(key) && TOKEN_NOT_STORED.test(error))
    return OUTCOME.failedOrForwarded
  if (error === '' && entry['type'] !== 'response') return OUTCOME.unanswered
  // An engine may report its error only as the field `error` in the response's data, where the text is hashed.
  const data = asObject(asObject(entry['response'])['data'])
  if (error === '' && !('error' in data && Object.keys(data).length === 1)) return OUTCOME.succeeded
  return OUTCOME.failed + FAILURES.findIndex((failure) => failure === 'other' || error.includes(failure))
}

/**
 * All the ways in which a request can be refused: the FAILURES, a 404, and the error of a quota. A row stores a refusal
 * as its index in this list plus 1, and stores 0 for an accepted request.
 */
export const REFUSALS: readonly Refusal[] = [...FAILURES, 'not found', 'quota']
export type Refusal = Failure | 'not found' | 'quota'

export const METHODS = ['read', 'list', 'write', 'patch', 'delete'] as const
export type Method = (typeof METHODS)[number]

/**
 * Returns the method of an entry's request. `create` and `update` both become `write`, because a lagging standby may
 * log one where the active node would log the other.
 */
export function readMethod(entry: JsonObject): Method {
  const operation = asText(asObject(entry['request'])['operation'])
  if (operation === 'create' || operation === 'update') return 'write'
  if (operation === 'scan') return 'list'
  return METHODS.find((method) => method === operation) ?? 'read'
}

/**
 * Returns the error with which a node refused the request, or null if the node accepted it, forwarded it, or has not
 * answered yet.
 */
export function readRefusal(entry: JsonObject, outcome: number): Refusal | null {
  if (outcome === OUTCOME.unanswered || outcome === OUTCOME.forwarded) return null
  if (asText(entry['error']).includes('quota exceeded')) return 'quota'
  if (outcome !== OUTCOME.succeeded) return FAILURES[outcome - OUTCOME.failed] ?? 'other'
  const response = asObject(entry['response'])
  const status = Number(asObject(response['data'])['http_status_code'])
  if (status >= 400) return status === 404 ? 'not found' : 'other'
  const method = readMethod(entry)
  return (method === 'read' || method === 'list') && !hasContent(entry) ? 'not found' : null
}

/** Whether the response in an entry has any content. The entry of a 404 has neither an error nor any content. */
function hasContent(entry: JsonObject): boolean {
  const response = asObject(entry['response'])
  return ['data', 'wrap_info', 'auth', 'secret', 'redirect'].some((key) => response[key] != null)
}
