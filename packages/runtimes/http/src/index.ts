/**
 * This package serves Vault's HTTP API for a node, and provides the load balancer and the control API. The HTTP client
 * has its own entry point, `@fourtwelve/http/transport`, so that servers do not have to load it.
 */

export { DEFAULT_LIMITS, type VaultServerOptions } from './server/options.ts'
export { configureVaultServer, createVaultServer, listNodeHeaders } from './server/vault-server.ts'
export { createBalancer, createWorstCaseBalancer, type Balancer } from './balancer.ts'
export { parseCommands } from './control/commands.ts'
export { createControlServer, formatRejection } from './control/server.ts'
export { explainNoActiveNode, statusJson } from './control/status.ts'
export { targetNodes } from './control/targets.ts'
export { nodeAddressAt } from './node-paths.ts'
export { createProxy, RESPONSE_TIMEOUT_MS, type Backend, type ProxyOptions } from './proxy.ts'
export { Connection, type Respond } from './server/connection.ts'
export { errorResponse, jsonResponse, type HttpResponse } from './server/http-response.ts'
export { readVaultHeaders } from './server/request-headers.ts'
export { API_PREFIX, readTarget } from './server/request-target.ts'
export type { HttpRequest } from './server/request-reader.ts'
export { CERTIFICATE_HEADER, debugHeaders, parseDebugHeaders } from './wire/debug-headers.ts'
export { chooseWorstNode } from './worst-case.ts'
