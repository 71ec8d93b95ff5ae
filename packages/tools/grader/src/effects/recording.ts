/** Records what a program sends to Vault and gets back, so that the effects of two runs can be compared. */

import { readVaultHeaders, type HttpRequest, type HttpResponse } from '@fourtwelve/http'
import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { isAnswered, parseBody, type Exchange } from '../gateway/exchanges.ts'

/** A request with its bodies. */
export interface Transfer {
  readonly exchange: Exchange
  /** The path with its namespace, and without a slash at the end. */
  readonly path: string
  readonly sent: JsonValue
  /** Vault's status and body, even if they never reached the program. The status is 0 if Vault did not respond. */
  readonly status: number
  readonly returned: JsonValue
}

export interface Recording {
  readonly transfers: readonly Transfer[]
  /** What the program has printed. */
  readonly printed: string
  /** False if the bodies were too large to keep. Values cannot be compared then. */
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

  finish(printed: string): Recording {
    return { transfers: this.#transfers, printed, hasBodies: this.#hasRoom() }
  }

  #hasRoom(): boolean {
    return this.#bytes <= RECORDED_MEGABYTES_MAX * 2 ** 20
  }
}

/** Vault reads JSON and forms. */
const parseRequestBody = (body: Buffer): JsonValue =>
  parseBody(body) ?? Object.fromEntries(new URLSearchParams(body.toString()))

export const isExecuted = ({ status }: Transfer): boolean => status >= 200 && status < 300

/** Whether the program has got a fresh and successful response. */
export const isReceived = (transfer: Transfer): boolean => isExecuted(transfer) && isAnswered(transfer.exchange)

export type Scalar = string | number | boolean | null

export interface Leaf {
  /** The keys that lead to the value. The items of a list share their keys, because their order can vary. */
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
