/** Checks requests without X-Vault-Index whose tokens have no index (docs/vault/formats.md#short-tokens). */

import { hasBodyToken, type CallRecord, type TokenRecord } from '@fourtwelve/protocol'
import { isIndexError } from '../calls/reply-evidence.ts'
import { counterexample, nameToken, served } from '../checking/counterexample.ts'
import type { Invariant } from '../checking/invariant.ts'

export const NO_INDEX_NO_412: Invariant = {
  name: 'no-index-no-412',
  statement: 'A request that requires no index never gets a 412.',
  start: () => ({
    replyKinds: ['token-without-index'],
    reply(call, reply) {
      if (requiresIndex(call)) return 'not-applicable'
      if (reply.status === 0) return 'no-response'
      if (!isIndexError(reply)) return 'ok'
      return () =>
        counterexample(
          [served(call, reply, undefined, ` with ${nameToken(call.token)} and no X-Vault-Index`)],
          `Expected no ${reply.status}, because nothing in the request requires an index.`,
        )
    },
  }),
}

const requiresIndex = ({ path, index, token, bodyToken }: CallRecord): boolean =>
  index.length > 0 || mayHaveIndex(token) || (hasBodyToken(path) && mayHaveIndex(bodyToken))

const mayHaveIndex = (token: TokenRecord | undefined): boolean =>
  token === undefined || token.type === 'service' || token.type === 'other'
