/**
 * Sends requests to one real server. The graded client's requests are passed on without their connection headers, and
 * the grader's own requests are sent as JSON.
 */

import type { HttpRequest, HttpResponse } from '@fourtwelve/http'
import type { JsonObject, JsonValue } from '@fourtwelve/protocol'
import { Pool } from 'undici'
import { fieldOf, parseBody } from '../gateway/exchanges.ts'

export type ServerRequest = Pick<HttpRequest, 'method' | 'target' | 'headers' | 'body'>

/** The headers that are not passed on between the client and the server, because each connection sets its own. */
const HOP_HEADERS = ['connection', 'keep-alive', 'transfer-encoding', 'content-length', 'date']
const RESPONSE_MS_MAX = 60_000

/**
 * Returns `headers`, a flat list of alternating names and values, without the headers in `names`. `names` must be in
 * lower case.
 */
export const omitHeaders = (headers: readonly string[], names: readonly string[]): string[] =>
  headers.filter((_, at) => !names.includes(headers[at - (at % 2)]?.toLowerCase() ?? ''))

/**
 * Returns the string in the field `name` of a response body, or '' if there is none. If the field is a list, such as
 * the unseal keys, returns its first item.
 */
export function readText(answer: JsonValue, name: string): string {
  const value = fieldOf(answer, name)
  const [text]: readonly JsonValue[] = Array.isArray(value) ? value : [value]
  return typeof text === 'string' ? text : ''
}

export class ServerApi {
  readonly #pool: Pool
  #sent = 0

  constructor(address: string, ca: string | undefined) {
    this.#pool = new Pool(address, {
      headersTimeout: RESPONSE_MS_MAX,
      bodyTimeout: RESPONSE_MS_MAX,
      connect: ca === undefined ? {} : { ca, servername: 'localhost' },
    })
  }

  async send({ method, target, headers, body }: ServerRequest): Promise<HttpResponse> {
    const sent = {
      method,
      path: target,
      headers: omitHeaders(headers, HOP_HEADERS),
      body: body.length > 0 ? body : null,
    }
    const response = await this.#pool.request(sent)
    const lines = Object.entries(response.headers).flatMap(([name, values = []]) =>
      [values].flat().flatMap((value) => [capitalize(name), value]),
    )
    return {
      status: response.statusCode,
      headers: omitHeaders(lines, HOP_HEADERS),
      body: Buffer.from(await response.body.arrayBuffer()),
    }
  }

  /**
   * Sends one of the grader's own requests. Each call claims a new client address to avoid rate limits, which are
   * counted per address.
   */
  call(method: string, path: string, token: string | null, body?: JsonObject): Promise<HttpResponse> {
    const address = `2001:db8::${(++this.#sent % 0x10000).toString(16)}`
    return this.send({
      method,
      target: `/v1/${path}`,
      headers: ['X-Forwarded-For', address, ...(token === null ? [] : ['X-Vault-Token', token])],
      body: Buffer.from(body === undefined ? '' : JSON.stringify(body)),
    })
  }

  /**
   * Sends one of the grader's own requests, and returns the parsed body. Throws for any error status other than 404.
   */
  async ask(method: string, path: string, token: string | null = null, body?: JsonObject): Promise<JsonValue> {
    const { status, body: answer } = await this.call(method, path, token, body)
    if (status >= 400 && status !== 404)
      throw new Error(`${method} ${path} returned ${status} ${String(answer).trim()}`)
    return parseBody(answer)
  }

  /**
   * Lists all keys below `prefix` recursively. `prefix` must end in `/`, and `base` is the endpoint to list, such as
   * `sys/raw/`.
   */
  async listAll(base: string, prefix: string, token: string): Promise<readonly string[]> {
    const names = fieldOf(
      fieldOf(await this.ask('GET', `${base}${encodeURI(prefix)}?list=true`, token), 'data'),
      'keys',
    )
    const keys: string[] = []
    for (const name of Array.isArray(names) ? names.map(String) : [])
      keys.push(...(name.endsWith('/') ? await this.listAll(base, prefix + name, token) : [prefix + name]))
    return keys
  }

  close(): Promise<void> {
    return this.#pool.destroy()
  }
}

/**
 * Capitalizes a header name as Go does, such as `Content-Type`, because a script may search the output of `curl -i` for
 * that spelling.
 */
const capitalize = (name: string): string => name.replaceAll(/\b[a-z]/g, (letter) => letter.toUpperCase())
