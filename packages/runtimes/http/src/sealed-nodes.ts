/**
 * Lets an operator initialize and unseal a cluster through a load balancer that has no healthy node
 * (docs/reference/live-cluster.md#load-balancer).
 */

import type { NodeId } from '@fourtwelve/protocol'
import type { Backend } from './proxy.ts'
import type { HttpRequest } from './server/request-reader.ts'

/** The path `sys/leader` is included because Vault's CLI reads it after each status and each unseal key. */
const SEAL_PATH = /^\/v1\/sys\/(?:seal-status|health|leader|init|unseal)(?:\?|$)/

/** Returns whether a request asks for a node's status, or initializes or unseals it. */
export const isSealRequest = ({ target }: HttpRequest): boolean => SEAL_PATH.test(target)

export interface SealedNode extends Backend {
  readonly isInitialized: boolean
}

type ChooseSealedNode = (sealed: readonly SealedNode[], leader: NodeId | null) => SealedNode | undefined

/**
 * Returns a function that chooses the same node as long as it is sealed, because each node counts its own key shares.
 * A new choice prefers the Raft leader, which alone can be initialized, and which serves as soon as it is unsealed.
 */
export function createSealedNodeChooser(): ChooseSealedNode {
  let chosen: SealedNode | undefined
  return (sealed, leader) => {
    const previous = sealed.find(({ node }) => node === chosen?.node)
    if (previous?.isInitialized === true) return previous
    chosen = sealed.find(({ node }) => node === leader) ?? previous ?? sealed[0]
    return chosen
  }
}
