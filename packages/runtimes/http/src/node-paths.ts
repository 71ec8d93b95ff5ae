/**
 * Makes every node reachable through the load balancer's port: `/n1/v1/...` goes to n1. Node addresses in responses are
 * rewritten to this form, using the request's Host header, because a container does not know which host and port it is
 * mapped to.
 *
 * Invariant: stored data is never rewritten, even if it contains a node's address.
 */

import type { Backend, ProxyOptions } from './proxy.ts'
import type { HttpResponse } from './server/http-response.ts'
import { toWebSocketUrl } from './server/web-socket.ts'

type Handle = ProxyOptions['handle']

/** Matches the API paths whose request or response bodies contain node addresses, which have to be rewritten. */
const WITH_ADDRESSES =
  /^\/v1\/sys\/(?:leader|ha-status|config\/state\/sanitized|replication\/(?:\w+\/)?status|replication\/performance\/secondary\/update-primary)\/?(?:\?|$)/
/**
 * Matches a valid Host header. Any other value is not used, because it could break the header or the JSON that it is
 * inserted into.
 */
const HOST = /^(?:[\w.-]+|\[[\d.:a-f]+\])(?::\d+)?$/i

/** Returns the URL at which a node is reached through the load balancer at `origin`. */
export const nodeAddressAt = (origin: string, node: string): string => `${origin}/${node}`

/**
 * Wraps a load balancer's handler, so that a request whose path starts with a node's name, such as `/n1/`, goes to that
 * node. All other requests go to `balance`.
 */
export function withNodePaths(balance: Handle, backends: readonly Backend[]): Handle {
  return async (request, forward, peer) => {
    const named = backends.find(({ node }) => request.target.startsWith(`/${node}/`))
    const prefix = named === undefined ? '' : `/${named.node}`
    const target = request.target.slice(prefix.length)
    const addresses = pairAddresses(backends, request.headers)
    const inward = addresses.map(([inner, outer]): Change => [outer, inner])
    const body = WITH_ADDRESSES.test(target) ? replaceStrings(request.body, inward) : request.body
    // Look up the node's direct address, because a load balancer that gets its nodes from the control API knows only
    // their addresses through this port.
    const send = (chosen: Backend): Promise<HttpResponse | null> =>
      forward(backends.find(({ node }) => node === chosen.node) ?? chosen, body, target)
    const response = await (named === undefined ? balance(request, send, peer) : send(named))
    return response && replaceAddresses(response, target, addresses, prefix)
  }
}

type Change = readonly [from: string, to: string]

/** Replaces the node addresses in the response to a request for `target`. */
export function replaceAddresses(
  response: HttpResponse,
  target: string,
  changes: readonly Change[],
  prefix = '',
): HttpResponse {
  const { headers, body } = response
  return {
    ...response,
    headers: headers.map((value, at) =>
      at % 2 === 1 && headers[at - 1] === 'Location' ? relocate(value, prefix, changes) : value,
    ),
    body: WITH_ADDRESSES.test(target) && body !== null ? replaceStrings(body, changes) : body,
  }
}

/**
 * Returns a pair for each node: its direct address, and its address through the load balancer. Returns an empty list if
 * the request has no valid Host header.
 */
function pairAddresses(backends: readonly Backend[], headers: readonly string[]): readonly Change[] {
  const host = headers.find((_, at) => at % 2 === 1 && headers[at - 1] === 'host') ?? ''
  if (!HOST.test(host)) return []
  return backends.map(({ node, address }) => [address, nodeAddressAt(address.replace(/\/\/.*/, `//${host}`), node)])
}

/**
 * Rewrites the Location header of a redirect so that it goes through the load balancer. A Location without a host, as
 * in a redirect to a normalized path, gets the request's node prefix so that it stays on that node.
 */
function relocate(location: string, prefix: string, addresses: readonly Change[]): string {
  if (location.startsWith('/')) return prefix + location
  const pairs = location.startsWith('ws') ? addresses.map((pair) => pair.map(toWebSocketUrl)) : addresses
  const [inner = '', outer = ''] = pairs.find(([from]) => location.startsWith(`${from}/`)) ?? []
  return outer + location.slice(inner.length)
}

/**
 * Replaces the JSON strings that equal a `from` address with the matching `to` address. It matches whole strings in a
 * single pass, because one address can be a prefix of another.
 */
function replaceStrings(json: string | Buffer, changes: readonly Change[]): Buffer {
  const replacements = new Map(changes)
  const text = Buffer.from(json)
    .toString('latin1')
    .replaceAll(/(?<=")https?:\/\/[^"]+(?=")/g, (address) => replacements.get(address) ?? address)
  return Buffer.from(text, 'latin1')
}
