/**
 * `auth/token/revoke`, by token, accessor or the request's own token: with all its children, or alone
 * (docs/vault/tokens.md#revocation). The response leaves when everything is revoked.
 */

import { errorOutcome, fieldsOf, readString, wrappedErrorOutcome } from '@fourtwelve/vault-sdk'
import { tokenOf, type RequestContext } from '../../backend/context.ts'
import type { PathSpec } from '../../backend/path-spec.ts'
import type { Outcome } from '../../messages/outcome.ts'
import type { TokenEntry } from '../../records/token-entry.ts'
import { canRevoke, TOO_MANY_REVOCATIONS } from '../../state/revoke-job.ts'
import { findToken, LEASE_MISSING, type TokenLookup } from '../../tokens/find-token.ts'
import { startRevocation } from '../../tokens/revoke-tree.ts'
import { ACCESSOR_FIELDS, forNamedAccessor, hasUnstoredToken } from './lookup.ts'

const TOKEN_FIELDS = { token: readString } as const

export const REVOKE_PATHS: readonly PathSpec[] = [
  {
    path: 'revoke',
    fields: TOKEN_FIELDS,
    bodyToken: 'token',
    subject: 'token',
    movesTo: 'subject',
    revokes: true,
    operations: { write: { on: 'active', handle: revokeNamed } },
  },
  {
    path: 'revoke-self',
    movesTo: 'caller',
    fields: {},
    revokes: true,
    operations: { write: { on: 'active', handle: revokeSelf } },
  },
  {
    path: 'revoke-accessor',
    subject: 'accessor',
    fields: ACCESSOR_FIELDS,
    revokes: true,
    operations: { write: { on: 'active', handle: revokeByAccessor } },
  },
  {
    path: 'revoke-orphan',
    sudo: 'vault',
    fields: TOKEN_FIELDS,
    bodyToken: 'token',
    subject: 'token',
    movesTo: 'subject',
    revokes: true,
    operations: { write: { on: 'active', handle: revokeAlone } },
  },
]

/** An unknown token counts as revoked. */
function revokeNamed(context: RequestContext): Outcome {
  return forNamedToken(context, (lookup) => revokeFound(context, lookup, { kind: 'done' }))
}

function revokeSelf(context: RequestContext): Outcome {
  return hasUnstoredToken(context) ? { kind: 'done' } : revoke(context, tokenOf(context).entry)
}

function revokeByAccessor(context: RequestContext): Outcome {
  const unknown: Outcome = { kind: 'done', warnings: ['No token found with this accessor'] }
  return forNamedAccessor(context, { unknown }, (lookup) =>
    revokeFound(context, lookup, errorOutcome(400, 'token not found')),
  )
}

/** A standby that has a token but not yet its lease returns an error, and not the response for an absent token. */
function revokeFound(context: RequestContext, lookup: TokenLookup, ifAbsent: Outcome): Outcome {
  if (lookup.kind === 'lease-missing') return wrappedErrorOutcome(500, LEASE_MISSING)
  return lookup.kind === 'found' ? revoke(context, lookup.token.entry) : ifAbsent
}

/**
 * Revokes a token, and leaves its children as orphans (docs/vault/tokens.md#revocation). Without `sudo`, Vault 1.19.0
 * and 2.0.1 return 403 before this handler runs, and OpenBao 2.7.2 returns the 400 below.
 */
function revokeAlone(context: RequestContext): Outcome {
  return forNamedToken(context, (lookup) => {
    if (!context.sudo) return errorOutcome(400, 'root or sudo privileges required to revoke and orphan')
    if (lookup.kind === 'lease-missing')
      return wrappedErrorOutcome(500, `error when looking up token to revoke: ${LEASE_MISSING}`)
    if (lookup.kind !== 'found') return errorOutcome(400, 'token to revoke not found')
    return revoke(context, lookup.token.entry, true)
  })
}

function forNamedToken(context: RequestContext, handle: (lookup: TokenLookup) => Outcome): Outcome {
  const { node, crypto, now } = context.turn
  const { token = '' } = fieldsOf(context.data, TOKEN_FIELDS)
  return token === '' ? errorOutcome(400, 'missing token ID') : handle(findToken(node, crypto, now, token))
}

function revoke({ turn, request }: RequestContext, entry: TokenEntry, orphanChildren = false): Outcome {
  if (entry.type === 'batch') return errorOutcome(400, 'batch tokens cannot be revoked')
  if (!canRevoke(turn.node)) return TOO_MANY_REVOCATIONS
  startRevocation(turn, { saltedId: entry.saltedId, orphanChildren, request })
  return { kind: 'later' }
}
