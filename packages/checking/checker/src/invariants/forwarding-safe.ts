/**
 * Checks the committed log: no request creates two tokens, or two versions of a secret. A client's retry is another
 * request. A request for a wrapped response may create one wrapping token in addition.
 *
 * Checks replies to forwarded requests: if the token was accepted, the active node had not applied its revocation. For
 * an RPC, which is only a part of a request, the active node checks no token.
 */

import type { EntryFact, EntryRecord } from '@fourtwelve/protocol'
import { provesTokenAccepted, whyNotAccepted } from '../calls/reply-evidence.ts'
import { counterexample, entryWritten, nameToken, served, step, tokenRevoked } from '../checking/counterexample.ts'
import type { Invariant } from '../checking/invariant.ts'
import { isOfRequest } from '../calls/request-writes.ts'

/** The maximum number of requests that are remembered. When it is reached, all are forgotten. */
const REQUESTS_MAX = 16_384

interface Created {
  readonly fact: EntryFact
  readonly entry: EntryRecord
}

export const FORWARDING_SAFE: Invariant = {
  name: 'forwarding-safe',
  statement: 'A forwarded request runs once, and the active node authorizes it again.',
  start(facts) {
    /** The last token or version that a request created. */
    const created = new Map<string, Created>()
    /**
     * Maps the ID of each new token to the log entry that stored its accessor. Only a later entry shows whether the
     * token is a wrapping token.
     */
    const begun = new Map<string, EntryRecord>()
    return {
      fact(fact, current) {
        if (begun.size >= REQUESTS_MAX) begun.clear()
        if (fact.what === 'accessor') begun.set(fact.id, current)
        const entry = fact.what === 'token' ? begun.get(fact.id) : fact.what === 'secret' ? current : undefined
        if (fact.what === 'token') begun.delete(fact.id)
        if (entry === undefined || !isOfRequest(entry)) return 'not-applicable'
        if (facts.writeAt(entry) === undefined) return 'log-unknown'
        const key = `${entry.request} ${looksLikeWrappingToken(fact)}`
        const before = created.get(key)
        if (created.size >= REQUESTS_MAX) created.clear()
        created.set(key, { fact, entry })
        if (before === undefined || !isSecond(before.fact, fact)) return 'ok'
        const what = fact.what === 'secret' ? `a version of ${fact.key}` : 'a token'
        const call = facts.callOf(entry)
        return () =>
          counterexample(
            [
              call === undefined ? null : step(`${call.method} ${call.path} was sent once (call ${call.id})`, call),
              entryWritten(before.entry, `created ${what} for request ${entry.request}`),
              entryWritten(entry, `created ${what} for request ${entry.request}`),
            ],
            'Expected the request to run once.',
          )
      },
      replyKinds: ['forwarded'],
      reply(call, reply) {
        const { forwarded, applied, servedBy, node } = reply
        if (forwarded === 'rpc' || servedBy === node) return 'not-applicable'
        if (!provesTokenAccepted(reply)) return whyNotAccepted(reply)
        if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
        if (applied === undefined) return 'state-unknown'
        if (!facts.ledger.knows(applied)) return 'log-unknown'
        const token = facts.tokens.lifecycleOf(call.token)
        if (token === undefined) return facts.whyTokenIsUnknown(call.token)
        if (!token.isRevokedAt(applied)) return 'ok'
        const accepted = served(
          call,
          reply,
          `accepted ${nameToken(call.token, token)} for`,
          `, after applying index ${applied}`,
        )
        return () => counterexample([tokenRevoked(token), accepted], 'Expected 403.')
      },
    }
  },
}

const looksLikeWrappingToken = (fact: EntryFact): boolean =>
  fact.what === 'token' && fact.parent === '' && fact.uses === 1 && fact.maxTtl > 0

const isSecond = (a: EntryFact, b: EntryFact): boolean =>
  a.what === 'secret' ? b.what === 'secret' && a.key === b.key && a.version !== b.version : a.what === b.what
