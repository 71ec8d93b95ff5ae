/** Records what a program sends to Vault and gets back, so that the effects of two runs can be compared. */

import { readVaultHeaders, type HttpRequest, type HttpResponse } from '@fourtwelve/http'
import { isJsonObject, isSuccessStatus, type JsonValue } from '@fourtwelve/protocol'
import { isAnswered, parseBody, type Exchange } from '../gateway/exchanges.ts'

/** One recorded request, with the body that the program sent and the body that Vault returned. */
export interface Transfer {
  readonly exchange: Exchange
  /** The request's path, prefixed with its namespace and without a trailing slash. */
  readonly path: string
  readonly sent: JsonValue
  /** The status that Vault returned, even if the response never reached the program, or 0 if Vault did not respond. */
  readonly status: number
  readonly returned: JsonValue
}

export interface Recording {
  readonly transfers: readonly Transfer[]
  /** The texts that the program has printed to stdout and to stderr. Of very long output, only the end is kept. */
  readonly printed: readonly string[]
  /** Whether all bodies were recorded. It is false if they were too large to keep, and values are then not compared. */
  readonly hasBodies: boolean
}

export const RECORDED_MEGABYTES_MAX = 64

export class Recorder {
  readonly #transfers: Transfer[] = []
  #bytes = 0

  add(exchange: Exchange, request: HttpRequest, response: HttpResponse | null): void {
    if (exchange.kind === 'status') return
    this.#bytes += request.body.length + (response?.body?.length ?? 0)
    const { namespace } = readVaultHeaders(request.headers)
    const segments = `${namespace ?? ''}/${exchange.path}`.split('/').filter((segment) => segment !== '')
    this.#transfers.push({
      exchange,
      path: segments.join('/'),
      sent: this.#hasRoom() ? parseRequestBody(request.body) : null,
      status: response?.status ?? 0,
      returned: this.#hasRoom() ? parseBody(response?.body ?? null) : null,
    })
  }

  finish(printed: readonly string[]): Recording {
    return { transfers: this.#transfers, printed, hasBodies: this.#hasRoom() }
  }

  #hasRoom(): boolean {
    return this.#bytes <= RECORDED_MEGABYTES_MAX * 2 ** 20
  }
}

/** Parses a request body as JSON, or else as a URL-encoded form, because Vault accepts both. */
const parseRequestBody = (body: Buffer): JsonValue =>
  parseBody(body) ?? Object.fromEntries(new URLSearchParams(body.toString()))

/** Returns whether Vault did what a request asked for. A lagging standby can report a success and store nothing. */
export const isExecuted = ({ status, exchange }: Transfer): boolean =>
  isSuccessStatus(status) && (!exchange.isWrong || exchange.served.lastWritten > 0)

/** Returns whether Vault executed the request and the program received a response that was not stale. */
export const isReceived = (transfer: Transfer): boolean => isExecuted(transfer) && isAnswered(transfer.exchange)

export type Scalar = string | number | boolean | null

export interface Leaf {
  /** The object keys that lead to the value. List indexes are left out, because the order of a list can vary. */
  readonly keys: readonly string[]
  readonly value: Scalar
}

const DEPTH_MAX = 32

export function listLeaves(value: JsonValue, keys: readonly string[] = [], depth: number = 0): readonly Leaf[] {
  if (typeof value !== 'object' || value === null) return [{ keys, value }]
  if (depth >= DEPTH_MAX) return []
  if (!isJsonObject(value)) return value.flatMap((item) => listLeaves(item, keys, depth + 1))
  return Object.entries(value).flatMap(([key, inner]) => listLeaves(inner ?? null, [...keys, key], depth + 1))
}
