/**
 * Checks each 412, or OpenBao's 429, against everything that may have caused it: the index in the token, the index in a
 * token in the body, or an `X-Vault-Index` value.
 * What counts is the node's state when the request arrived, or when its wait ended. An election changes nothing: issued
 * indexes are committed, so the new active node has them. A former active node is checked like a standby.
 */

import { hasBodyToken, type CallRecord, type ReplyRecord, type TokenRecord } from '@fourtwelve/protocol'
import { areIndexesMissing, explainIndexesMet, INDEXES_SHOWN_MAX } from '../facts/required-indexes.ts'
import { isIndexError } from '../calls/reply-evidence.ts'
import { counterexample, indexReturned, nameToken, served, tokenCreated } from '../checking/counterexample.ts'
import type { CheckResult, Invariant } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { SkipReason } from '../skips/reasons.ts'

export const JUSTIFIED_412: Invariant = {
  name: '412-justified',
  statement:
    'A node returns 412 (OpenBao: 429) only if it has not applied an index that the token or X-Vault-Index requires.',
  start: (facts) => ({
    replyKinds: ['behind'],
    reply: (call, reply) => (isIndexError(reply) ? check412(call, reply, facts) : 'not-applicable'),
  }),
}

interface Exchange {
  readonly call: CallRecord
  readonly reply: ReplyRecord
  readonly facts: RunFacts
  readonly byActive: boolean
  /** What the node that returned the 412 had applied when the request arrived there; undefined if unknown. */
  readonly applied: number | undefined
}

/**
 * The result for one possible cause of a 412: `cause` if it justifies the 412, a skip reason if that is unknown, or a
 * function that explains why it does not. The explanation is lazy because it is rarely needed.
 */
type Finding = 'cause' | SkipReason | (() => string | null)

function check412(call: CallRecord, reply: ReplyRecord, facts: RunFacts): CheckResult {
  const { node = call.node, servedBy = node } = reply
  const applied = servedBy === node ? (reply.nodeApplied ?? reply.applied) : reply.applied
  const exchange: Exchange = { call, reply, facts, byActive: facts.isServedByActive(call, reply), applied }
  const findings =
    facts.dialect.newToken === 'behind'
      ? [checkOwnToken(exchange), checkHeaders(exchange), checkBodyToken(exchange)]
      : [checkHeaders(exchange)]
  if (findings.includes('cause')) return 'ok'
  const skip = findings.find((finding) => typeof finding === 'string' && finding !== 'cause')
  return skip ?? (() => explain(exchange, findings))
}

function checkOwnToken(exchange: Exchange): Finding {
  const { call, facts } = exchange
  if (facts.calls.checksOf(call).token === 'unchecked') return () => `${call.path} does not check the token`
  return checkToken(call.token, exchange)
}

function checkBodyToken(exchange: Exchange): Finding {
  const { call, facts, byActive } = exchange
  if (!hasBodyToken(call.path)) return NO_REASON
  if (call.bodyToken !== undefined)
    return call.bodyToken.type === 'none' ? NO_REASON : checkToken(call.bodyToken, exchange)
  return !byActive && facts.checksIndexes && facts.standbysCheckTokens ? 'token-unknown' : NO_REASON
}

const NO_REASON = (): null => null
const COMMUNITY = (): string => 'the Community edition checks no index'

function checkToken(token: TokenRecord, { reply, facts, byActive, applied }: Exchange): Finding {
  const { epoch, servedBy } = reply
  if (!facts.checksIndexes) return COMMUNITY
  if (token.type !== 'service') return () => `${nameToken(token)} requires no index`
  if (epoch !== undefined && token.epoch < epoch && !facts.checksOldEpochs) {
    return () => `the token's epoch ${token.epoch} is older than the node's epoch ${epoch}`
  }
  // A node also compares the index in another cluster's token with its own log, so such a token can cause a 412.
  const mayBeForeign = facts.replication.hasOthers && facts.tokens.byId(token.id) === undefined
  if (mayBeForeign && facts.switches.foreign_token === '403' && facts.replication.tokenOfOther(token) !== undefined)
    return () => `${nameToken(token)} is of another cluster`
  if (byActive && epoch === token.epoch && facts.activeHasItsEpoch && !mayBeForeign) {
    return () => `${servedBy} is the active node, which has all indexes of epoch ${epoch}`
  }
  // A forwarded request was served by an active node, even if `byActive` is false because that node had only just taken
  // over.
  const byStandby = !byActive && reply.forwarded == null
  if (byStandby && !facts.standbysCheckTokens) return () => 'with this storage, standbys do not check tokens'
  if (token.index <= (applied ?? 0)) return () => `${applied ?? 0} >= ${token.index}`
  return applied === undefined ? 'state-unknown' : 'cause'
}

function checkHeaders({ call, reply, facts, applied, byActive }: Exchange): Finding {
  if (!facts.checksIndexes) return COMMUNITY
  if (call.index.length === 0) return () => 'there was no X-Vault-Index'
  const isFirst = facts.dialect.indexCheck === 'first'
  if (isFirst && byActive) return () => `${reply.servedBy} is the active node, which accepts every index`
  if (!isFirst && !facts.calls.checksOf(call).index) return () => `${call.path} does not check X-Vault-Index`
  switch (areIndexesMissing(call.index, applied, facts)) {
    case 'yes':
      return 'cause'
    case 'unknown':
      return applied === undefined ? 'state-unknown' : 'index-unknown'
    case 'no':
      return () => explainIndexesMet(call.index, applied, facts)
  }
}

function explain({ call, reply, facts, applied }: Exchange, findings: readonly Finding[]) {
  const { token, bodyToken } = call
  const ids = new Set([token, bodyToken].flatMap((one) => (one?.type === 'service' ? [one.id] : [])))
  const issued = call.index.slice(0, INDEXES_SHOWN_MAX).flatMap((value) => facts.indexes.find(value) ?? [])
  const sent = [
    nameToken(token),
    ...(bodyToken === undefined || bodyToken.type === 'none' ? [] : [`${nameToken(bodyToken)} in the body`]),
    ...issued.map(({ local }) => `X-Vault-Index ${local}`),
  ]
  const state = applied === undefined ? '' : `, after applying index ${applied}`
  const reasons = findings.flatMap((finding) => (typeof finding === 'function' ? (finding() ?? []) : []))
  return counterexample(
    [
      ...[...ids].map((id) => tokenCreated(facts.tokens.byId(id))),
      ...issued.map(indexReturned),
      served(call, reply, undefined, ` with ${sent.join(' and ')}${state}`),
    ],
    `Expected no ${reply.status}: ${[...new Set(reasons)].join(', and ')}.`,
  )
}
