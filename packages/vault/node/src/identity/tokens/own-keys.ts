/** Lets an auth method verify this cluster's own identity tokens without fetching the keys over the network. */

import type { Micros } from '@fourtwelve/protocol'
import { publicKeyOf, type PublicKey } from '@fourtwelve/vault-sdk/formats'
import { mountAt } from '../../mounts/mount.ts'
import { addressOf, defaultAddressOf, type NodeState } from '../../state/node-state.ts'
import { issuerOf } from './issuer.ts'
import { publishedKeys } from './token-role.ts'

const PUBLISHED = /^(?<issuer>(?<address>https?:\/\/[^/]+)\/v1\/(?<path>.*identity\/)oidc)(?:\/\.well-known\/keys)?\/?$/

/**
 * Returns the public keys for the issuer URL or JWKS URL of one of this cluster's identity mounts, or null for any
 * other URL.
 */
export function keysPublishedAt(node: NodeState, url: string, now: Micros): readonly PublicKey[] | null {
  const { issuer = '', address = '', path = '' } = PUBLISHED.exec(url)?.groups ?? {}
  const mount = mountAt(node, path)
  if (mount === undefined) return null
  // The default addresses count too, so that the same `given` data works in every runtime.
  const addresses = node.raft.voters.flatMap((id) => [addressOf(node, id).api, defaultAddressOf(id).api])
  const isOwn = issuer === issuerOf(node, mount) || addresses.includes(address)
  return isOwn ? publishedKeys(node, mount, now).map(publicKeyOf) : null
}
