/**
 * Checks the committed log. A tree of tokens is revoked leaf first, one token at a time, so a tree may be half revoked
 * for a while. Exceptions: a child that became an orphan has no parent any more, and the last use of a token revokes
 * it, whatever the request is.
 */

import type { EntryFact, EntryRecord } from '@fourtwelve/protocol'
import { revokedToken } from '../calls/path-checks.ts'
import { counterexample, entryWritten, nameToken, step, tokenRevoked } from '../checking/counterexample.ts'
import type { CheckResult, Invariant } from '../checking/invariant.ts'
import type { RunFacts } from '../facts/run-facts.ts'
import type { TokenLifecycle } from '../tokens/lifecycle.ts'
import { isOfRequest } from '../calls/request-writes.ts'

export const REVOCATION_CASCADES: Invariant = {
  name: 'revocation-cascades',
  statement: 'Revoking a token revokes its children first and no other token; a revoked token gets no new children.',
  start: (facts) => ({
    fact(fact, entry, before) {
      if (fact.what === 'token-deleted') return before === undefined ? 'token-unknown' : checkDeletion(before, entry)
      if (fact.what !== 'token') return 'not-applicable'
      if (before === undefined || before.deletedBy !== null) return checkCreation(fact, entry, facts)
      const isRevocation = fact.uses < 0 && before.revokedBy === null && before.uses !== 1
      return isRevocation ? checkRevocation(before, entry, facts) : 'not-applicable'
    },
  }),
}

function checkDeletion(token: TokenLifecycle, entry: EntryRecord): CheckResult {
  const { liveChildren, id } = token
  if (liveChildren <= 0) return 'ok'
  const deleted = entryWritten(
    entry,
    `deleted token ${id}, which had ${liveChildren} valid ${liveChildren === 1 ? 'child' : 'children'}`,
  )
  return () => counterexample([tokenRevoked(token), deleted], 'Expected the children to be revoked first.')
}

function checkCreation(
  fact: Extract<EntryFact, { readonly what: 'token' }>,
  entry: EntryRecord,
  { ledger }: RunFacts,
): CheckResult {
  if (fact.parent === '') return 'not-applicable'
  const parent = ledger.token(fact.parent)
  if (parent === undefined) return 'token-unknown'
  if (parent.revokedBy === null) return 'ok'
  const created = entryWritten(entry, `created token ${fact.id} as a child of ${parent.id}`)
  return () => counterexample([tokenRevoked(parent), created], 'Expected no new children.')
}

function checkRevocation(token: TokenLifecycle, entry: EntryRecord, facts: RunFacts): CheckResult {
  const call = facts.callOf(entry)
  const requested = call === undefined ? undefined : revokedToken(call)
  const target = requested === undefined ? undefined : facts.tokens.lifecycleOf(requested)
  if (call === undefined) return isOfRequest(entry) ? 'call-unknown' : 'not-applicable'
  if (requested === undefined || target === undefined) return 'token-unknown'
  if (token === target) return 'ok'
  const isChild = isDescendant(token, target, facts)
  if (isChild === 'unknown') return 'token-unknown'
  const keepsChildren = call.path === 'auth/token/revoke-orphan'
  if (isChild && !keepsChildren) return 'ok'
  return () =>
    counterexample(
      [
        step(`${call.method} ${call.path} was sent for ${nameToken(requested, target)} (call ${call.id})`, call),
        entryWritten(entry, `revoked token ${token.id} for it, ${isChild ? 'a child' : 'which is not a child'}`),
      ],
      keepsChildren
        ? `Expected only ${target.id} to be revoked, and its children to become orphans.`
        : `Expected only ${target.id} and its children to be revoked.`,
    )
}

/** The maximum number of a token's ancestors that are searched. */
const GENERATIONS_MAX = 64

function isDescendant({ parent }: TokenLifecycle, target: TokenLifecycle, { ledger }: RunFacts): boolean | 'unknown' {
  let id = parent
  for (let generation = 0; generation < GENERATIONS_MAX; generation++) {
    if (id === target.id) return true
    if (id === '') return false
    const ancestor = ledger.token(id)
    if (ancestor === undefined) return 'unknown'
    id = ancestor.parent
  }
  return 'unknown'
}
