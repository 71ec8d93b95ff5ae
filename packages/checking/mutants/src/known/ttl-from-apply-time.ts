/**
 * A standby measures the TTL of a token from when it first looks up the lease, which stands in for when it applied it.
 */

import type { NodeState } from '@fourtwelve/vault-node'
import { defineMutant, type Mutant } from '../definition/mutant.ts'

type Find = (node: NodeState, now: number, saltedId: string, options?: unknown, presented?: string) => unknown
interface Token {
  readonly path: string
}
interface Lease {
  readonly issueTime: number
  readonly lastRenewal: number | null
}

/** For each standby and lease, the time from when the lease was granted until the standby first looked it up. */
const SEEN = new WeakMap<NodeState, Map<string, number>>()

export const TTL_FROM_APPLY_TIME: Mutant = defineMutant<Find>({
  name: 'ttl-from-apply-time',
  bug: 'A standby measures the TTL of a token from when it applied it.',
  caughtBy: 'token-lifetime',
  package: 'vault-node',
  file: 'tokens/find-token',
  replaces: 'findBySaltedId',
  by: (original) => (node, now, saltedId, options, presented) => {
    const path = (node.store.get(`sys/token/id/${saltedId}`) as Token | undefined)?.path ?? ''
    const lease = node.store.get(`sys/expire/id/${path}/${saltedId}`) as Lease | undefined
    if (node.role === 'active' || lease === undefined) return original(node, now, saltedId, options, presented)
    const seen = SEEN.get(node) ?? new Map<string, number>()
    SEEN.set(node, seen)
    const granted = lease.lastRenewal ?? lease.issueTime
    const key = `${saltedId} ${granted}`
    const late = seen.get(key) ?? now - granted
    seen.set(key, late)
    return original(node, now - late, saltedId, options, presented)
  },
})
