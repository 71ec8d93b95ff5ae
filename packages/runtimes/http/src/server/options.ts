/** Options and limits of the HTTP server of a node. */

import type { SendResult, Subscriber } from '@fourtwelve/runtime-contract'
import {
  micros,
  MICROS_PER_SECOND,
  type DialectName,
  type Micros,
  type NodeId,
  type VaultRequest,
} from '@fourtwelve/protocol'

export interface VaultServerOptions {
  readonly node: NodeId
  /** The default dialect is `vault`. */
  readonly dialect?: DialectName
  /** Passes a request to the node. Only the first call of `onResult` counts. */
  serve(request: VaultRequest, onResult: (result: SendResult) => void, subscriber?: Subscriber): void
  /** Whether `serve` takes a subscriber. Otherwise, the node sees a WebSocket handshake as a plain GET. */
  readonly carriesWebSockets?: boolean
  /**
   * Returns whether this is the active node and the token permits the request. Only then is the body of a large
   * snapshot restore kept in memory.
   */
  isPermitted(request: VaultRequest): boolean
  /** The address of a node, such as `http://127.0.0.1:8200`, for the Location of a 307; null if it is unknown. */
  addressOf(node: NodeId): string | null
  /** Whether requests and responses may have `X-Fourtwelve-*` headers. */
  readonly hasDebugHeaders: boolean
  /** Vault's own headers that name the node that answered, such as `X-Vault-Hostname`. */
  readonly nodeHeaders?: readonly string[]
  readonly limits?: Partial<ServerLimits>
  /** The server's key and certificate in PEM. Without them, the server speaks plain HTTP. */
  readonly tls?: { readonly key: string; readonly cert: string }
}

export interface ServerLimits {
  /** The maximum size of a request body in bytes (Vault's `max_request_size`). */
  readonly body: number
  /** The maximum size of a request's headers in bytes. The default is the same as in Go. */
  readonly headers: number
  /** The maximum time from the end of a request to its response (Vault's `max_request_duration`). */
  readonly response: Micros
  /** The maximum time from a request's first byte to the end of its headers (Vault's `http_read_header_timeout`). */
  readonly readHeaders: Micros
  /** The maximum time from a request's first byte to its last (Vault's `http_read_timeout`). */
  readonly readRequest: Micros
  /** The maximum time between two requests on a connection (Vault's `http_idle_timeout`). */
  readonly idle: Micros
}

/** The defaults of a Vault listener (docs/vault/http.md#request-limits). */
export const DEFAULT_LIMITS: ServerLimits = {
  body: 32 * 1024 * 1024,
  headers: 1024 * 1024,
  response: micros(90 * MICROS_PER_SECOND),
  readHeaders: micros(10 * MICROS_PER_SECOND),
  readRequest: micros(30 * MICROS_PER_SECOND),
  idle: micros(300 * MICROS_PER_SECOND),
}

/** How deeply a JSON body may be nested: Vault's `max_json_depth`. So recursion over a body is safe. */
export const JSON_DEPTH_MAX = 500

/** How long a rejected client may continue to send, in milliseconds, so that it can read the response. Go's value. */
export const LINGER_MS = 500

/** How long requests may still take when the server closes, in milliseconds. */
export const CLOSE_GRACE_MS = 1_000
