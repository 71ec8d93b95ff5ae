/**
 * Checks the `X-Vault-Index` that a session sends, if it remembers the values that it has received. Retries are exempt,
 * because they repeat the same request, as in the Go client.
 * Writing a secret raises both indexes in the header, and creating a token only the local one, so it can happen that
 * neither of two values covers the other. The Go client may forget one of these
 * (docs/reference/clients.md#merge-states). Until one value covers all others, only the last value must be sent.
 */

import type { ReplyRecord } from '@fourtwelve/protocol'
import { counterexample, step } from '../checking/counterexample.ts'
import type { Invariant } from '../checking/invariant.ts'

/** Summarizes the `X-Vault-Index` values that a session has received. */
interface Received {
  /**
   * The local index that the session must at least send: that of the highest value, or of the last if none covers all
   * others.
   */
  readonly local: number
  readonly replicated: number
  readonly reply: ReplyRecord
  /** The highest local index in any received value. */
  readonly maxLocal: number
  readonly maxReplicated: number
}

export const SESSION_INDEX_MONOTONIC: Invariant = {
  name: 'session-index-monotonic',
  statement: 'A session that tracks X-Vault-Index never sends a lower index than it has received.',
  start(facts) {
    const ofSession = facts.calls.ofSession<Received>()
    return {
      call(call) {
        const received = ofSession.get()
        if (call.remembers !== true || call.attempt !== 1 || received === undefined) return 'not-applicable'
        let sent = 0
        for (const value of call.index) sent = Math.max(sent, facts.indexes.localOf(value) ?? 0)
        if (sent >= received.local) return 'ok'
        // Skip a request that has another cluster's value. The client cannot compare that value with this cluster's,
        // and so replaces them.
        if (facts.replication.hasOthers && !call.index.every((value) => facts.indexes.localOf(value) !== null))
          return 'index-unknown'
        if (facts.replication.hasOthers && sent === 0) return 'index-unknown'
        const { method, path, session, id } = call
        const index = sent === 0 ? 'without X-Vault-Index' : `with X-Vault-Index ${sent}`
        return () =>
          counterexample(
            [
              step(`${session} received X-Vault-Index ${received.local} (call ${received.reply.id})`, received.reply),
              step(`${session} sent ${method} ${path} ${index} (call ${id})`, call),
            ],
            `Expected at least ${received.local}.`,
          )
      },
      replyKinds: ['index-returned'],
      reply(call, reply) {
        if (call.remembers !== true) return 'not-applicable'
        const issued = facts.indexes.find(reply.index ?? '')
        if (issued === undefined || issued.local === null) return 'index-unknown'
        ofSession.set(receive(ofSession.get(), issued.local, issued.replicated, reply))
        return 'not-applicable'
      },
    }
  },
}

function receive(before: Received | undefined, local: number, replicated: number, reply: ReplyRecord): Received {
  const { maxLocal = 0, maxReplicated = 0 } = before ?? {}
  if (
    before?.local === maxLocal &&
    before.replicated === maxReplicated &&
    local <= maxLocal &&
    replicated <= maxReplicated
  )
    return before
  return {
    local,
    replicated,
    reply,
    maxLocal: Math.max(local, maxLocal),
    maxReplicated: Math.max(replicated, maxReplicated),
  }
}
