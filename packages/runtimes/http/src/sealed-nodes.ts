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

/** Chooses the same node as long as it is sealed, because each node counts its own key shares. */
export class SealedNodeChooser {
  #chosen: NodeId | undefined

  /** A new choice prefers the Raft leader, which alone can be initialized, and which serves once it is unsealed. */
  choose(sealed: readonly SealedNode[], leader: NodeId | null): SealedNode | undefined {
    const previous = sealed.find(({ node }) => node === this.#chosen)
    if (previous?.isInitialized === true) return previous
    const next = sealed.find(({ node }) => node === leader) ?? previous ?? sealed[0]
    this.#chosen = next?.node
    return next
  }

  /** Ends the choice of a node that is unsealed, because another node may be the leader after the next seal. */
  noteUnsealed(unsealed: readonly Backend[]): void {
    if (unsealed.some(({ node }) => node === this.#chosen)) this.#chosen = undefined
  }
}
