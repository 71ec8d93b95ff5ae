/** A request and its response as text. Invariant: it has no token, only the beginning of one. */

import type { SendResult } from '@fourtwelve/runtime-contract'
import {
  formatWithoutTokens,
  hideTokens,
  inconsistentValues,
  type JsonObject,
  type VaultReply,
  type VaultRequest,
} from '@fourtwelve/protocol'

export interface ExchangeText {
  readonly request: string
  readonly response: string
}

export function exchangeText(request: VaultRequest, result: SendResult): ExchangeText {
  const hide = (text: string): string => hideTokens(text, request.token ? [request.token] : [])
  const response = result.kind === 'reply' ? responseText(result.value.reply) : `no response: ${result.reason}`
  return { request: hide(requestText(request)), response: hide(response) }
}

function requestText(request: VaultRequest): string {
  const { method, path, query, token, index, forward, wrapTtl, body } = request
  const parameters = new URLSearchParams(
    Object.entries(query).flatMap(([name, value]) => [value].flat().map((one): [string, string] => [name, one])),
  ).toString()
  const headers: readonly (readonly [name: string, value: string])[] = [
    ['X-Vault-Token', token ?? ''],
    ...index.map((value) => ['X-Vault-Index', value] as const),
    ['X-Vault-Forward', forward],
    ...inconsistentValues(request).map((value) => ['X-Vault-Inconsistent', value] as const),
    ['X-Vault-Wrap-TTL', wrapTtl],
  ]
  return [
    `${method} /v1/${path}${parameters === '' ? '' : `?${parameters}`}`,
    ...headers.flatMap(([name, value]) => (value === '' ? [] : [`${name}: ${value}`])),
    ...(body.kind === 'json' ? [bodyText(body.value)] : []),
  ].join('\n')
}

const responseText = ({ status, index, headers, body, text }: VaultReply): string =>
  [
    statusLine(status),
    ...(index === null ? [] : [`X-Vault-Index: ${index}`]),
    ...(headers?.['Retry-After'] === undefined ? [] : [`Retry-After: ${headers['Retry-After']}`]),
    ...(body === null ? [] : [bodyText(body)]),
    ...(text === undefined ? [] : [limited(text.body)]),
  ].join('\n')

const REASONS: Readonly<Record<number, string>> = {
  200: 'OK',
  204: 'No Content',
  307: 'Temporary Redirect',
  400: 'Bad Request',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  412: 'Precondition Failed',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
}

/** Returns a text such as `412 Precondition Failed`, or only the number for a status such as Vault's 473. */
export const statusLine = (status: number): string => `${status} ${REASONS[status] ?? ''}`.trim()

const BODY_LENGTH_MAX = 2_000

const bodyText = (body: JsonObject): string => limited(formatWithoutTokens(body))

const limited = (text: string): string =>
  text.length <= BODY_LENGTH_MAX
    ? text
    : `${text.slice(0, BODY_LENGTH_MAX)}… and ${text.length - BODY_LENGTH_MAX} more characters`
