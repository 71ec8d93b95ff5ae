/**
 * Sends single requests to the nodes and the control API of a live fourtwelve cluster. The TLS certificate is not
 * verified, because it is self-signed or issued for another name, so never use this file to contact a real Vault
 * cluster.
 */

import type { JsonObject } from '@fourtwelve/protocol'
import { request as plainRequest, type IncomingMessage, type RequestOptions } from 'node:http'
import { request as tlsRequest } from 'node:https'

type Options = Pick<RequestOptions, 'method' | 'headers' | 'timeout'>

/**
 * Sends one request, and resolves with its response. It always opens a new connection, because an existing one may
 * still work when the node has stopped accepting connections.
 */
export function requestLocally(url: string, options: Options, body?: JsonObject): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const send = url.startsWith('https:') ? tlsRequest : plainRequest
    const request = send(url, { ...options, agent: false, rejectUnauthorized: false }, resolve)
    request.on('timeout', () => request.destroy()).on('error', reject)
    request.on('close', () => reject(new Error('the connection was closed')))
    if (body !== undefined) request.setHeader('Content-Type', 'application/json')
    request.end(body === undefined ? undefined : JSON.stringify(body))
  })
}

/** Sends a request, and resolves with its HTTP status, or with null if there was no response. */
export const fetchStatus = (url: string, options: Options = {}): Promise<number | null> =>
  requestLocally(url, options).then(
    (reply) => reply.resume().statusCode ?? null,
    () => null,
  )
