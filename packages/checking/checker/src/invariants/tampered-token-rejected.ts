/**
 * Checks requests with a token that a test has modified, or that has the id of a known token with another index, epoch
 * or MAC.
 * Servers reject such a token in different ways (switch `invalid_token`), so only a reply that proves its acceptance is
 * a violation. With `accepted`, nothing is checked.
 */

import { provesTokenAccepted } from '../calls/reply-evidence.ts'
import { counterexample, describeToken, formatDigest, served, tokenCreated } from '../checking/counterexample.ts'
import type { Invariant } from '../checking/invariant.ts'

export const TAMPERED_TOKEN_REJECTED: Invariant = {
  name: 'tampered-token-rejected',
  statement: 'A token with one changed bit is rejected.',
  start: (facts) => ({
    reply(call, reply) {
      const { token, tampered } = call
      const origin = facts.tokens.modifiedFrom(token)
      if (tampered !== true && origin === undefined) return 'not-applicable'
      if (reply.status === 0) return 'no-response'
      if (!facts.checksToken(call)) return facts.whyTokenIsUnchecked(call)
      if (!provesTokenAccepted(reply)) return 'ok'
      const mac = token.type === 'service' && token.macDigest !== undefined ? formatDigest(token.macDigest) : null
      const sent = `${describeToken(token)}${mac === null ? '' : ` and MAC ${mac}`}`
      return () =>
        counterexample(
          [tokenCreated(origin), served(call, reply, `accepted ${sent} for`)],
          'Expected an error, because no server has created this token.',
        )
    },
  }),
}
