/**
 * Requests that may have changed when a token expires, for histories that have only calls and replies.
 * When in doubt it has changed: a lost request may have been carried out.
 */

import type { CallRecord, TokenRecord } from '@fourtwelve/protocol'
import { isRead } from './outcome.ts'
import { LruMap } from '../memory/lru-map.ts'
import { isSecretPath } from '../calls/secrets.ts'

/**
 * The maximum number of renewals that are tracked individually. Beyond that, every token counts as possibly renewed.
 */
const RENEWED_MAX = 65_536

/** Matches requests that may end any token early, such as revocations, removals of mounts and changes to identities. */
const MAY_END_OTHERS = /(?:^|\/)(?:revoke|tidy|identity\/|sys\/(?:auth|mounts|remount|leases))/
/** Creating a mount or looking up a lease revokes nothing. */
const REVOKES_NOTHING = /^(?:(?:POST|PUT) sys\/(?:auth|mounts)\/[^/]+|(?:POST|PUT) sys\/leases\/(?:lookup|count).*)$/
/** Matches renewals for which the history does not show the token. A renewal can also shorten a lease. */
const MAY_RENEW_OTHERS = /(?:^|\/)(?:renew-accessor|sys\/(?:leases\/renew|renew))/
/** Matches snapshot restores and replication changes, after which acknowledged writes may be lost. */
const MAY_LOSE_STATE = /(?:^|\/)sys\/(?:replication|storage\/raft\/snapshot)/

export class ExpiryChanges {
  readonly #renewed = new LruMap<string, true>(RENEWED_MAX)
  #renewals = 0
  #mayEndAny = false
  #mayRenewAny = false

  observe(call: CallRecord): void {
    if (isRead(call) || (this.#mayEndAny && this.#mayRenewAny)) return
    const { method, path, token, bodyToken } = call
    if (isSecretPath(call) || REVOKES_NOTHING.test(`${method} ${path}`)) return
    if (path.endsWith('auth/token/renew-self')) this.#renew(token)
    else if (path.endsWith('auth/token/renew')) this.#renew(bodyToken)
    else if (MAY_LOSE_STATE.test(path) || MAY_RENEW_OTHERS.test(path)) this.#mayRenewAny = this.#mayEndAny = true
    else if (MAY_END_OTHERS.test(path)) this.#mayEndAny = true
  }

  /** Whether a token may end before the TTL that it was created with. */
  mayEndEarly(token: TokenRecord): boolean {
    return this.#mayEndAny || this.#mayBeRenewed(token)
  }

  /** Returns whether a token may outlive the TTL that it was created with, or exceed its initial number of uses. */
  mayEndLate(token: TokenRecord): boolean {
    return this.#mayRenewAny || this.#mayBeRenewed(token)
  }

  #mayBeRenewed(token: TokenRecord): boolean {
    return 'id' in token && token.id !== undefined && this.#renewed.get(token.id) === true
  }

  #renew(token: TokenRecord | undefined): void {
    const id = token !== undefined && 'id' in token ? token.id : undefined
    if (id === undefined || ++this.#renewals > RENEWED_MAX) this.#mayRenewAny = this.#mayEndAny = true
    else this.#renewed.set(id, true)
  }
}
