/** What a policy adds to a request: remembered states, and the header that asks a standby to forward. */

import { inconsistentFields, inconsistentValues, type VaultRequest } from '@fourtwelve/protocol'
import type { ClientPolicy } from './client-policy.ts'
import { keepHighestLocal, type IndexMemory } from './index-memory.ts'

/** The only value of each header that has an effect in Vault (docs/vault/requests.md#forwarding-headers). */
const FORWARD_INCONSISTENT = 'forward-active-node'
const FORWARD_ALWAYS = 'active-node'

/**
 * The request as it is sent. Headers that it already has are kept, and preparing it again changes nothing. Call it once
 * for each call, not for each attempt: the Go client sets its headers before the first attempt and repeats the same
 * request, even if a response in between had a newer state (api/client.go rawRequestWithContext).
 */
export function prepare(policy: ClientPolicy, memory: IndexMemory, request: VaultRequest): VaultRequest {
  const index = chooseIndex(policy, memory, request.index)
  if (policy.inconsistent !== undefined && inconsistentValues(request).length === 0)
    return { ...request, index, ...inconsistentFields(policy.inconsistent) }
  switch (policy.forward) {
    case 'never':
      return index === request.index ? request : { ...request, index }
    case 'conditional':
      // Without an index the header has no effect, except a 400 from a server that does not allow it.
      return index.length === 0
        ? { ...request, index }
        : { ...request, index, inconsistent: request.inconsistent || FORWARD_INCONSISTENT }
    case 'always':
      return { ...request, index, forward: request.forward || FORWARD_ALWAYS }
  }
}

function chooseIndex(policy: ClientPolicy, memory: IndexMemory, given: readonly string[]): readonly string[] {
  if (policy.index.kind === 'forget') return given
  if (policy.inconsistent === undefined || given.length === 0) return withRemembered(given, memory)
  // OpenBao refuses a second X-Vault-Index.
  return policy.sendsHigherIndex === true ? given.reduce(keepHighestLocal, memory) : given
}

/** Appends the remembered values after the request's own, as the Go client does. */
function withRemembered(own: readonly string[], memory: IndexMemory): readonly string[] {
  if (memory.length === 0) return own
  return [...own, ...memory.filter((header) => !own.includes(header))]
}
