/**
 * Checks requests that a standby has forwarded, by the cause that it names (docs/vault/requests.md#where-handled).
 *
 * | cause | allowed if |
 * |---|---|
 * | header | the request has X-Vault-Forward, and `allow_forwarding_via_header` is on |
 * | inconsistent-header | it has X-Vault-Inconsistent, the same setting is on, and an X-Vault-Index is not applied |
 * | new-token | `allow_forwarding_via_token` is on, and the token's index is not applied |
 * | missing-header | `consistency_missing_header_forward` is on, and it has neither header of this cluster |
 * | unknown-token | the dialect is OpenBao; whether the standby knew the token is not checked |
 * | limited-use | the token has a use limit |
 * | primary | the request is not a read |
 * | write | the request is not a read; where a standby makes no RPCs, as for `rpc` |
 * | rpc | the request is not a read, or stored something: a wrapped response, a lease |
 * | always, plain-standby, unknown-entity | not checked, because the history does not say enough |
 *
 * The causes `primary` and `write` also allow a read of a transit key, which can change the key.
 */

import type { CallRecord, ForwardCause, ReplyRecord, TokenRecord } from '@fourtwelve/protocol'
import { areIndexesMissing } from '../facts/required-indexes.ts'
import { isRead, isSuccess } from '../facts/outcome.ts'
import { counterexample, nameToken, step } from '../checking/counterexample.ts'
import type { Invariant } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'

export const FORWARDING_ALLOWED: Invariant = {
  name: 'forwarding-allowed',
  statement: 'A standby forwards only writes, limited-use tokens, and what its forwarding settings allow.',
  start: (facts) => ({
    replyKinds: ['forwarded'],
    reply(call, reply) {
      const { forwarded, node = call.node } = reply
      if (forwarded == null) return 'not-applicable'
      const problem = PROBLEMS[forwarded](call, reply, facts)
      if (problem === 'unknown') return 'cause-unknown'
      if (problem === null) return 'ok'
      const { method, path, id, token } = call
      const sent = `${method} ${path} with ${nameToken(token)}`
      return () =>
        counterexample(
          [step(`${node} forwarded ${sent} (${forwarded}), but ${problem} (call ${id})`, reply, call)],
          `Expected ${node} to serve it.`,
        )
    },
  }),
}

/**
 * The reason why a request should not have been forwarded. It is null if forwarding was allowed, and `unknown` if the
 * history does not say enough.
 */
type Problem = string | null

const PROBLEMS: Readonly<Record<ForwardCause, (call: CallRecord, reply: ReplyRecord, facts: RunFacts) => Problem>> = {
  header(call, _, facts) {
    if (!facts.asksForActive(call))
      return call.forward === 'forward' ? 'OpenBao ignores X-Vault-Forward' : 'there was no X-Vault-Forward'
    return facts.forwarding?.header === false ? 'allow_forwarding_via_header is off' : null
  },
  'inconsistent-header'(call, { nodeApplied }, facts) {
    if (facts.dialect.name === 'vault' ? call.forward !== 'inconsistent' : call.forward === '')
      return 'there was no X-Vault-Inconsistent'
    if (call.inconsistent?.includes('fail') === true) return 'X-Vault-Inconsistent was fail'
    if (facts.forwarding?.header === false) return 'allow_forwarding_via_header is off'
    const missing = areIndexesMissing(call.index, nodeApplied, facts)
    if (missing === 'unknown') return 'unknown'
    return missing === 'yes' ? null : `had applied what X-Vault-Index requires (index ${nodeApplied})`
  },
  'new-token'({ token, bodyToken }, { nodeApplied }, { forwarding }) {
    if (forwarding?.token === false) return 'allow_forwarding_via_token is off'
    if (nodeApplied === undefined) return 'unknown'
    const isAhead = [token, bodyToken].some((one) => isTokenAhead(one, nodeApplied))
    return isAhead ? null : `had applied what the token requires (index ${nodeApplied})`
  },
  'limited-use'({ token }, _, { tokens }) {
    const lifecycle = tokens.lifecycleOf(token)
    if (lifecycle === undefined) return 'unknown'
    return lifecycle.initialUses === 0 ? 'the token has no use limit' : null
  },
  primary: checkWrite,
  write: (call, reply, { dialect }) =>
    dialect.callsActive || TRANSIT_KEY.test(call.path) ? checkWrite(call, reply) : checkStored(call, reply),
  rpc: (call, reply, { dialect }) => (dialect.callsActive ? checkStored(call, reply) : 'OpenBao makes no RPCs'),
  always: () => 'unknown',
  'plain-standby': () => 'unknown',
  'unknown-entity': () => 'unknown',
  'unknown-token': (_, __, { dialect }) =>
    dialect.unknownToken === 'forwarded' ? 'unknown' : 'Vault does not forward unknown tokens',
  'missing-header'(call, _, { listener, indexes }) {
    if (listener === null) return 'unknown'
    if (!listener.consistency_missing_header_forward) return 'consistency_missing_header_forward is off'
    if (call.forward === 'inconsistent') return 'it had X-Vault-Inconsistent'
    return call.index.every((value) => indexes.readUnsigned(value) === 'none') ? null : 'it had X-Vault-Index'
  },
}

/**
 * Reading or exporting a transit key rotates it if a rotation is due, and a backup is recorded in the key. A history
 * lacks the types of the mounts, so this pattern matches the end of a path, and excludes the paths of KV version 2.
 */
const TRANSIT_KEY = /(?<!\/(?:meta)?data(?:\/.*)?)\/(?:keys|backup|export\/[^/]+(?:\/[^/]+)?)\/[^/]+$/

function checkWrite(call: CallRecord, reply: ReplyRecord): Problem {
  if (!isRead(call)) return null
  if (!TRANSIT_KEY.test(call.path)) return `a ${call.method} writes nothing`
  // A forwarded read of a transit key is no violation, even if it stored nothing. The lagging standby may have
  // forwarded it to rotate the key automatically, although the active node had already done so.
  return checkStored(call, reply) === null ? null : 'unknown'
}

function checkStored(call: CallRecord, reply: ReplyRecord): Problem {
  if (!isRead(call)) return null
  if (!isSuccess(reply) || reply.lastWritten === undefined) return 'unknown'
  return reply.lastWritten > 0 ? null : `the ${call.method} stored nothing`
}

const isTokenAhead = (token: TokenRecord | undefined, applied: number): boolean =>
  token?.type === 'service' && token.index > applied
