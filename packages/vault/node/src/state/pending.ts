/** Responses that wait, and calls to the active node that have no reply yet. */

import type { ForwardCause, Micros, NodeId, ServeInfo, VaultReply, VaultRequest, WalIndex } from '@fourtwelve/protocol'
import { Queue } from '@fourtwelve/raft'
import type { Content } from '@fourtwelve/vault-sdk'
import type { ActiveCall, LoginDraft } from '../messages/active-call.ts'
import type { PeerReply } from '../messages/peer-message.ts'
import type { RequestId, ResolvedRequest } from '../messages/resolved-request.ts'
import { Awaiting } from './awaiting.ts'

/** A response that is built but not sent yet. */
export type PendingReply =
  | { readonly kind: 'client'; readonly id: RequestId; readonly reply: VaultReply; readonly served: ServeInfo }
  | { readonly kind: 'peer'; readonly to: NodeId; readonly call: number; readonly reply: PeerReply }

interface CommitWait {
  readonly head: WalIndex
  readonly deadline: Micros
  readonly ready: PendingReply
}

export interface ApplyWait {
  readonly index: WalIndex
  readonly deadline: Micros
  readonly warn: boolean
  readonly ready: PendingReply
  ended: boolean
}

export interface ReadWait {
  readonly id: RequestId
  readonly request: VaultRequest
  /** The deadline is in running time, which leaves out the stalls of the machine. */
  readonly deadline: number
  /** The peers that were asked and have not answered yet. */
  asked: readonly NodeId[]
  /** The last index of this node's log when the request arrived, and those in the answers of its peers. */
  readonly lastIndexes: WalIndex[]
}

export interface Waiting {
  readonly commits: Queue<CommitWait>
  /** The responses that wait for this standby to apply an index, sorted by that index. */
  readonly applies: ApplyWait[]
  /** The waits of `applies` in the order of their deadlines. Ended waits are removed lazily. */
  readonly deadlines: Queue<ApplyWait>
  /** The unanswered calls to the active node, oldest first. */
  readonly calls: Map<number, PendingCall>
  /** The unanswered calls from a secondary's active node to its primary, oldest first. */
  readonly primaryCalls: Map<number, PrimaryCall>
  /**
   * The calls that the primary has answered, but whose writes are not replicated to this cluster yet, sorted by
   * deadline.
   */
  readonly copies: Queue<CopyWait>
  /** The requests that wait for an index, which only OpenBao allows. */
  readonly states: Awaiting
  /** The requests that wait until a standby on Consul storage has every acknowledged write, oldest first. */
  readonly reads: Map<number, ReadWait>
  nextCall: number
}

export const createWaiting = (): Waiting => ({
  commits: new Queue(),
  applies: [],
  deadlines: new Queue(),
  calls: new Map(),
  primaryCalls: new Map(),
  copies: new Queue(),
  states: new Awaiting(),
  reads: new Map(),
  nextCall: 1,
})

/** Returns the earliest deadline, apart from those of `states` and `reads`, which are not on the node's clock. */
export function nextDeadline(waiting: Waiting): Micros | null {
  let next: Micros | null = waiting.commits.peek()?.deadline ?? null
  const state = waiting.deadlines.peek()
  if (state !== undefined && (next === null || state.deadline < next)) next = state.deadline
  const copy = waiting.copies.peek()
  if (copy !== undefined && (next === null || copy.deadline < next)) next = copy.deadline
  for (const calls of [waiting.calls, waiting.primaryCalls]) {
    if (calls.size === 0) continue
    for (const { deadline } of calls.values()) {
      if (next === null || deadline < next) next = deadline
      break // the oldest call has the earliest deadline
    }
  }
  return next
}

export interface PendingCall {
  readonly request: ResolvedRequest
  readonly deadline: Micros
  readonly next: AfterReply
}

export type AfterReply =
  /** The whole request was forwarded. */
  { readonly kind: 'relay'; readonly cause: ForwardCause } | AfterCall

export type AfterCall =
  /** Respond with the result. */
  | { readonly kind: 'result' }
  /** Respond with this, whatever the result is. */
  | { readonly kind: 'content'; readonly content: Content }
  /** The call returns an entity, for which this node then creates the login's batch token. */
  | { readonly kind: 'seal-login'; readonly draft: LoginDraft }

interface PrimaryCall {
  readonly caller: PrimaryCaller
  readonly deadline: Micros
}

interface CopyWait {
  readonly caller: PrimaryCaller
  readonly reply: PeerReply
  readonly deadline: Micros
}

/** The work that a secondary resumes when the primary has answered. */
export type PrimaryCaller =
  /** A request whose handler tried to write replicated data. */
  | { readonly kind: 'request'; readonly request: ResolvedRequest }
  /** A login or token creation on this node, for which the primary must first store the entity. */
  | {
      readonly kind: 'login'
      readonly request: ResolvedRequest
      readonly what: ActiveCall
      readonly next: AfterCall
    }
  /** A call from a standby, for which the primary must first store the entity. */
  | {
      readonly kind: 'standby-call'
      readonly from: NodeId
      readonly call: number
      readonly id: RequestId
      readonly what: ActiveCall
    }
