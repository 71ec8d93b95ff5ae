/**
 * Checks reads of secrets: those that one node serves to a session, and those that the session sends to the active
 * node, whichever it is. From node to node, reads may go back. Concurrent reads have no order.
 */

import type { CallRecord, NodeId, ReplyRecord } from '@fourtwelve/protocol'
import { isRead, outcomeOf } from '../facts/outcome.ts'
import { counterexample, served } from '../checking/counterexample.ts'
import type { Invariant, Violation } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'

interface Read {
  readonly version: number
  readonly call: CallRecord
  readonly reply: ReplyRecord
}

/** Where reads come from: a node, or the active node of the moment. */
type Source = NodeId | 'active node'

/** The maximum number of sources that are remembered for one secret in one session. No cluster has this many nodes. */
const SOURCES_MAX = 256

interface NewestRead {
  readonly source: Source
  read: Read
}

export const MONOTONIC_READS: Invariant = {
  name: 'monotonic-reads',
  statement: 'Reads of a session never go back, whether on one node or forwarded.',
  start(facts) {
    const { calls } = facts
    const newestReads = calls.ofSecret<readonly NewestRead[]>()
    const readBefore = calls.ofCall<Read>()
    const newestFrom = (source: Source): NewestRead | undefined =>
      newestReads.get()?.find((newest) => newest.source === source)
    return {
      call(call) {
        const newest = isRead(call) ? newestFrom(requestedSource(call, facts)) : undefined
        if (newest !== undefined) readBefore.set(newest.read)
      },
      replyKinds: ['version-returned'],
      reply(call, reply) {
        const { version = 0 } = reply
        if (!isRead(call) || outcomeOf(call, reply, facts) !== 'ok') return 'not-applicable'
        if (calls.mayHaveStartedAgain) return 'secret-may-be-replaced'
        const source = sourceOf(call, reply, facts)
        if (source === null) return 'forwarded'
        const newest = newestFrom(source)
        if (newest === undefined) {
          const first = { source, read: { version, call, reply } }
          newestReads.set([...(newestReads.get() ?? []), first].slice(-SOURCES_MAX))
        } else if (version > newest.read.version) newest.read = { version, call, reply }
        const before = source === requestedSource(call, facts) ? readBefore.get() : undefined
        if (before === undefined) return 'not-applicable'
        return version >= before.version ? 'ok' : explain(before, version, call, reply)
      },
    }
  },
}

const explain =
  (before: Read, version: number, call: CallRecord, reply: ReplyRecord): Violation =>
  () =>
    counterexample(
      [
        served(before.call, before.reply, `returned version ${before.version} for`),
        served(call, reply, `returned version ${version} for`),
      ],
      `Expected version ${before.version} or later for ${call.session}.`,
    )

const requestedSource = (call: CallRecord, facts: RunFacts): Source =>
  facts.asksForActive(call) ? 'active node' : call.node

/**
 * Returns where a read was served. Returns null if a standby may have forwarded it for any reason but
 * `X-Vault-Forward`, because the source can then change from read to read.
 */
function sourceOf(call: CallRecord, { node, forwarded }: ReplyRecord, facts: RunFacts): Source | null {
  if (facts.asksForActive(call) && (node === undefined || forwarded === 'header')) return 'active node'
  // OpenBao forwards for reasons that a client cannot see, such as a token that the standby does not know.
  if (node === undefined && (call.forward === 'inconsistent' || facts.dialect.name === 'openbao')) return null
  return forwarded == null ? call.node : null
}
