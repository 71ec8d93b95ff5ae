/** Tracks what the tokens of refused requests do in the rest of the log. */

import { NO_TOKEN } from '../log/digest.ts'
import type { LoggedRequest, RequestLog } from '../log/request-log.ts'

export class TokenUses {
  /** Maps each token to the time at which its last accepted request began. */
  readonly #lastAccepted = new Map<number, number>()
  /**
   * The rows of the refused requests after which the same token's next request was a different one, and was accepted.
   */
  readonly #survived = new Set<number>()

  /** Tracks the tokens of the `refused` rows. `rows` are all requests, and must be sorted by time. */
  constructor(log: RequestLog, rows: Uint32Array, refused: readonly number[]) {
    const tokens = new Set(refused.map((row) => log.at(row).token))
    tokens.delete(NO_TOKEN)
    const lastRefused = new Map<number, number>()
    for (const row of tokens.size === 0 ? [] : rows) {
      const { token, began, refusal, operation } = log.at(row)
      // Logins are skipped, because the token in a login's entry is the one that it issues, not one that it uses.
      if (!tokens.has(token) || operation.action === 'login') continue
      if (refusal !== null) {
        lastRefused.set(token, row)
        continue
      }
      this.#lastAccepted.set(token, began)
      const previous = lastRefused.get(token)
      if (previous !== undefined && log.at(previous).operation !== operation) this.#survived.add(previous)
      lastRefused.delete(token)
    }
  }

  /** Whether the token may have been revoked or used up: it was accepted before this request, and never afterward. */
  mayBeSpent({ token, began }: LoggedRequest): boolean {
    return (this.#lastAccepted.get(token) ?? Infinity) < began
  }

  /** Whether the client continued after this refused request with a different request, which was accepted. */
  goesOnAfter({ row }: LoggedRequest): boolean {
    return this.#survived.has(row)
  }
}
