/**
 * Makes every node reachable through the port of a load balancer: `/n1/v1/...` goes to n1. A container does not know
 * the host and port that it is mapped to, so the addresses in a response are built from the Host of its request.
 * Invariant: stored data passes unchanged, also if it contains the address of a node.
 */

import type { Backend, ProxyOptions } from './proxy.ts'
import type { HttpResponse } from './server/http-response.ts'

type Handle = ProxyOptions['handle']

/** The paths whose bodies have addresses of nodes. */
const WITH_ADDRESSES =
  /^\/v1\/sys\/(?:leader|ha-status|config\/state\/sanitized|replication\/(?:\w+\/)?status|replication\/performance\/secondary\/update-primary)\/?(?:\?|$)/
/** Any other Host could break a header or the JSON that it is put into. */
const HOST = /^(?:[\w.-]+|\[[\d.:a-f]+\])(?::\d+)?$/i

/** The address of a node behind the load balancer at `origin`. */
export const nodeAddressAt = (origin: string, node: string): string => `${origin}/${node}`

/** `balance` gets the requests that name no node. */
export function withNodePaths(balance: Handle, backends: readonly Backend[]): Handle {
  return async (request, forward, peer) => {
    const named = backends.find(({ node }) => request.target.startsWith(`/${node}/`))
    const prefix = named === undefined ? '' : `/${named.node}`
    const target = request.target.slice(prefix.length)
    const addresses = pairAddresses(backends, request.headers)
    const hasAddresses = WITH_ADDRESSES.test(target)
    const inward = addresses.map(([inner, outer]): Change => [outer, inner])
    const body = hasAddresses ? replaceStrings(request.body, inward) : request.body
    // A balancer that has its nodes from the control API knows only their outer addresses.
    const send = (chosen: Backend): Promise<HttpResponse | null> =>
      forward(backends.find(({ node }) => node === chosen.node) ?? chosen, body, target)
    const response = await (named === undefined ? balance(request, send, peer) : send(named))
    if (response === null) return null
    return {
      ...response,
      headers: response.headers.map((value, at, all) =>
        at % 2 === 1 && all[at - 1] === 'Location' ? relocate(value, prefix, addresses) : value,
      ),
      body: hasAddresses && response.body !== null ? replaceStrings(response.body, addresses) : response.body,
    }
  }
}

type Change = readonly [from: string, to: string]

/** The inner and the outer address of each node. None without a valid Host. */
function pairAddresses(backends: readonly Backend[], headers: readonly string[]): readonly Change[] {
  const host = headers.find((_, at) => at % 2 === 1 && headers[at - 1] === 'host') ?? ''
  if (!HOST.test(host)) return []
  return backends.map(({ node, address }) => [address, nodeAddressAt(address.replace(/\/\/.*/, `//${host}`), node)])
}

/** A redirect to a clean path has no host, and stays on its node. */
function relocate(location: string, prefix: string, addresses: readonly Change[]): string {
  if (location.startsWith('/')) return prefix + location
  const [inner = '', outer = ''] = addresses.find(([from]) => location.startsWith(`${from}/`)) ?? []
  return outer + location.slice(inner.length)
}

/** Replaces whole strings of JSON in one pass, because an outer address can begin like an inner one. */
function replaceStrings(json: string | Buffer, changes: readonly Change[]): Buffer {
  const replacements = new Map(changes)
  const text = Buffer.from(json)
    .toString('latin1')
    .replaceAll(/(?<=")https?:\/\/[^"]+(?=")/g, (address) => replacements.get(address) ?? address)
  return Buffer.from(text, 'latin1')
}
