/** Builds HTTP responses with the headers and bytes that Vault sends (Vault 1.14.8, http/handler.go). */

import { STATUS_CODES } from 'node:http'
import type { Duplex, Writable } from 'node:stream'
import type { JsonObject } from '@fourtwelve/protocol'

export interface HttpResponse {
  readonly status: number
  /** The headers that are specific to this response, as alternating names and values. */
  readonly headers: readonly string[]
  /** Null is an empty body. */
  readonly body: string | Buffer | null
  /**
   * A 101 response has this function, which takes over the socket and writes the response with the given headers. The
   * socket is null if the connection was already lost.
   */
  readonly takeOver?: (socket: Duplex | null, headers: readonly string[]) => void
}

const NO_HEADERS: readonly string[] = []
/** Vault sends this header with every response. */
export const NO_STORE: readonly string[] = ['Cache-Control', 'no-store']
const JSON_TYPE: readonly string[] = ['Content-Type', 'application/json']
const TEXT_TYPE: readonly string[] = ['Content-Type', 'text/plain; charset=utf-8']
const HTML_TYPE: readonly string[] = ['Content-Type', 'text/html; charset=utf-8']

/** A response of Vault itself. It has the content type of JSON even if it is empty. */
export const jsonResponse = (
  status: number,
  body: JsonObject | null,
  headers: readonly string[] = NO_HEADERS,
): HttpResponse => ({
  status,
  headers: JSON_TYPE.concat(headers),
  body: body === null ? null : goJson(body),
})

export const errorResponse = (status: number, ...errors: readonly string[]): HttpResponse =>
  jsonResponse(status, { errors })

/** A response of Go's HTTP server, which rejects a request before Vault sees it. */
export const textResponse = (status: number, text: string): HttpResponse => ({ status, headers: TEXT_TYPE, body: text })

export const emptyResponse = (status: number): HttpResponse => ({ status, headers: NO_HEADERS, body: null })

export const redirectToActive = (location: string, headers: readonly string[]): HttpResponse => ({
  status: 307,
  headers: ['Location', location, ...headers],
  body: null,
})

/** Returns the redirect that Go's ServeMux sends to a normalized path. Only a GET gets an HTML body. */
export const redirectToClean = (status: number, location: string, isGet: boolean): HttpResponse => ({
  status,
  headers: ['Location', location, ...(isGet ? HTML_TYPE : NO_HEADERS)],
  body: isGet ? `<a href="${escapeHtml(location)}">${STATUS_CODES[status]}</a>.\n\n` : null,
})

export function writeResponse(
  to: Writable,
  { status, headers, body }: HttpResponse,
  commonHeaders: readonly string[],
  isHead: boolean,
): void {
  const sent = status === 204 || isHead ? null : (body ?? '')
  const bytes = Buffer.byteLength(sent ?? '')
  const head =
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n${headerLines(headers)}${headerLines(commonHeaders)}` +
    `${dateLine()}${sent === null ? '' : `Content-Length: ${bytes}\r\n`}\r\n`
  if (sent === null) return void to.write(head, 'latin1')
  // Most bodies are ASCII, and one write takes half the time of two.
  if (typeof sent === 'string' && bytes === sent.length) return void to.write(head + sent, 'latin1')
  to.cork()
  to.write(head, 'latin1')
  to.write(sent)
  to.uncork()
}

export function headerLines(headers: readonly string[]): string {
  let lines = ''
  for (let at = 0; at < headers.length; at += 2) lines += `${headers[at]}: ${headers[at + 1]}\r\n`
  return lines
}

let dateSecond = 0
let date = ''

/** Returns the Date header line, which is formatted at most once per second. */
function dateLine(): string {
  const second = Math.floor(Date.now() / 1000)
  if (second !== dateSecond) {
    dateSecond = second
    date = `Date: ${new Date(second * 1000).toUTCString()}\r\n`
  }
  return date
}

const HTML_IN_JSON = /[<>&\u2028\u2029]/g

/**
 * JSON as Go's encoder writes it, with HTML characters escaped. Most bodies have none, and a search costs less than a
 * replacement.
 */
function goJson(body: JsonObject): string {
  const json = JSON.stringify(body)
  return `${json.search(HTML_IN_JSON) === -1 ? json : json.replaceAll(HTML_IN_JSON, escapeCharacter)}\n`
}

const escapeCharacter = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

const HTML_ESCAPES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&#34;',
  "'": '&#39;',
}
const escapeHtml = (text: string): string =>
  text.replace(/[&<>"']/g, (character) => HTML_ESCAPES[character] ?? character)
