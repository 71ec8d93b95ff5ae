/**
 * The HTTP server of one node. It translates requests of Vault's HTTP API into `VaultRequest` objects, and the node's
 * replies into HTTP responses. An Upgrade header is ignored, unless the node accepts the request as a subscription to
 * events.
 */

import { vaultRequest, type ServerConfig } from '@fourtwelve/protocol'
import { NODE_HEADER } from '../wire/debug-headers.ts'
import { NO_STORE } from './http-response.ts'
import { createHttpServer, type HttpServer, type HttpServerOptions } from './http-server.ts'
import { DEFAULT_LIMITS, type VaultServerOptions } from './options.ts'
import { createRequestHandler, timedOut } from './request-handler.ts'
import { readVaultHeaders } from './request-headers.ts'

export type VaultServer = HttpServer

export const createVaultServer = (options: VaultServerOptions): VaultServer =>
  createHttpServer(configureVaultServer(options))

/**
 * Returns the HTTP server options for one node. They are exported separately so that `simulate` can serve in-memory
 * connections without listening on a port.
 */
export const configureVaultServer = (options: VaultServerOptions): HttpServerOptions => ({
  limits: { ...DEFAULT_LIMITS, ...options.limits },
  handle: createRequestHandler(options),
  admitSnapshot(path, headers) {
    const { token, wrapTtl } = readVaultHeaders(headers)
    return options.isPermitted(vaultRequest('POST', path, { token, wrapTtl }))
  },
  timedOut,
  commonHeaders: options.hasDebugHeaders ? [...NO_STORE, NODE_HEADER, options.node] : NO_STORE,
  tls: options.tls,
})

/**
 * Returns the names of the optional response headers that identify a node and that this configuration enables. The
 * result is meant for the `nodeHeaders` option.
 */
export function listNodeHeaders(config: ServerConfig): readonly string[] {
  return [
    ...(config.enable_response_header_hostname === true ? ['X-Vault-Hostname'] : []),
    ...(config.enable_response_header_raft_node_id === true && config.switches.storage === 'raft'
      ? ['X-Vault-Raft-Node-ID']
      : []),
  ]
}
