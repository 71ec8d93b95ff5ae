/**
 * Reports what `exec` must know about a request, but a history does not store: whether the request had the root token,
 * which keys a lagging node stores its token and policies under, and whether lag caused its 403.
 *
 * A standby posts each of its 403s to the active node before it responds, and the active node judges the posted 403s
 * before each of its steps. So no response is delayed, and what the client does next cannot change the verdict.
 */

import { BroadcastChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads'
import {
  isBehind,
  micros,
  NO_BODY,
  type CryptoPort,
  type Micros,
  type NodeId,
  type ServedReply,
  type VaultRequest,
} from '@fourtwelve/protocol'
import {
  digestTokenKeys,
  isSecondary,
  judgeDenial,
  type Denial,
  type DenialCause,
  type NodeState,
} from '@fourtwelve/vault-node'
import type { LagNotesSetup } from '../setup/node-setup.ts'

/**
 * A note is about the request with its `id`. The node that returns a 403 reports the cause `unknown`, and the active
 * node then reports the real cause.
 */
export type LagNote =
  | { readonly kind: 'root-token'; readonly id: number }
  | { readonly kind: 'token-keys'; readonly id: number; readonly keys: readonly number[] }
  | { readonly kind: 'denial'; readonly id: number; readonly cause: DenialCause }

interface PostedDenial extends Denial {
  readonly id: number
  /**
   * Only the node that the standby follows may judge the 403, because a paused former leader still reports that it is
   * active.
   */
  readonly active: NodeId
}

export interface LagNotes {
  /** Reports the notes about a request, and must be called before its response is sent. */
  noteResponse(id: number, request: VaultRequest, response: ServedReply, at: Micros): void
  /** Judges the 403s that standbys have posted until now. */
  judgePosted(): void
  close(): void
}

/**
 * Judging a 403 copies every stored key. The 403s that wait at one time are judged only up to this many keys, so that a
 * flood of them cannot block the active node. The cause of the others stays unknown.
 */
const COPIED_KEYS_MAX = 200_000

export function openLagNotes(
  setup: LagNotesSetup,
  node: NodeState,
  crypto: CryptoPort,
  report: (note: LagNote) => void,
): LagNotes {
  const channel = new BroadcastChannel(setup.channel)
  // Node.js accepts a BroadcastChannel here, although its types do not.
  const receive = (): PostedDenial | undefined =>
    receiveMessageOnPort(channel as unknown as MessagePort)?.message as PostedDenial | undefined
  const judgeFrom = (first: PostedDenial | undefined): void => {
    const batch: PostedDenial[] = []
    for (let denial = first; denial !== undefined; denial = receive())
      if (denial.active === node.id && batch.length * node.store.size < COPIED_KEYS_MAX) batch.push(denial)
    for (const denial of batch) report({ kind: 'denial', id: denial.id, cause: judgeDenial(node, denial, crypto) })
  }
  channel.onmessage = (event) => judgeFrom((event as { readonly data: PostedDenial }).data)

  return {
    noteResponse(id, request, { reply, served }, at) {
      const { token } = request
      const isOwn = served.servedBy === node.id
      const isOfStandby = isOwn && node.role !== 'active'
      const mayLackWrite = (isOfStandby && served.applied < node.raft.log.lastIndex) || (isOwn && isSecondary(node))
      if (token !== null && token === setup.rootToken) report({ kind: 'root-token', id })
      else if (token !== null && mayLackWrite && !isBehind(reply))
        report({ kind: 'token-keys', id, keys: digestTokenKeys(node, token, micros(at + node.clockSkew), crypto) })
      if (reply.status !== 403) return
      if (isOfStandby || isSecondary(node)) report({ kind: 'denial', id, cause: 'unknown' })
      const { active, clockSkew } = node
      // The body of a snapshot has a function, which cannot be sent to another thread.
      const sent = request.body.kind === 'snapshot' ? { ...request, body: NO_BODY } : request
      if (isOfStandby && active !== null)
        channel.postMessage({
          id,
          active,
          request: sent,
          applied: served.applied,
          at,
          clockSkew,
        } satisfies PostedDenial)
    },
    judgePosted: () => judgeFrom(receive()),
    close: () => channel.close(),
  }
}
