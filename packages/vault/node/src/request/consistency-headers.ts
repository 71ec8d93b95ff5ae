/**
 * Checks X-Vault-Index and X-Vault-Inconsistent as OpenBao does, before it serves a request
 * (docs/openbao.md#headers).
 * Invariant: every node refuses malformed headers, and only a standby that serves reads compares the index.
 */

import {
  FALLBACK_BEHAVIORS,
  inconsistentValues,
  readOpenBaoHeader,
  type FallbackBehavior,
  type VaultRequest,
} from '@fourtwelve/protocol'
import { reject, type Decision } from '../messages/outcome.ts'
import type { NodeState, Role } from '../state/node-state.ts'

/** The node has not applied `index`. If `waits` is true, the request waits for that index before `fallback` applies. */
export interface MissingIndex {
  readonly kind: 'missing-index'
  readonly index: number
  readonly waits: boolean
  readonly fallback: FallbackBehavior
}

/** Returns null if the request may pass. The gateway of `grade --real-server` uses this function, too. */
export function checkConsistencyHeaders(
  node: Pick<NodeState, 'cluster' | 'config' | 'localIndex'>,
  role: Role,
  http: Pick<VaultRequest, 'index' | 'inconsistent' | 'inconsistentLines'>,
): Decision | MissingIndex | null {
  if (http.index.length > 1) return reject(400, 'expected at most one value for "X-Vault-Index"')
  const header = readOpenBaoHeader(http.index[0] ?? '', node.cluster)
  if (header === 'malformed') return reject(400, 'failed to decode "X-Vault-Index"')
  const values = inconsistentValues(http)
  const error = validateInconsistent(values)
  if (error !== null) return reject(400, error)
  const { listener } = node.config
  if (header === 'none') {
    const isForwarded = listener.consistency_missing_header_forward && values.length === 0 && role !== 'active'
    return isForwarded ? { kind: 'forward', cause: 'missing-header' } : null
  }
  const waits = values[0] === AWAIT_STATE
  // OpenBao treats an unreadable index as applied, except under `await-state`, where the wait for it times out.
  const index = header === 'unreadable' ? (waits ? Infinity : 0) : header
  if (role !== 'performance-standby' || index <= node.localIndex) return null
  const fallback = values.find(isFallback) ?? (waits ? listener.consistency_fallback_behavior : 'fail')
  return { kind: 'missing-index', index, waits, fallback }
}

const AWAIT_STATE = 'await-state'

const isFallback = (value: string): value is FallbackBehavior => FALLBACK_BEHAVIORS.some((known) => known === value)

function validateInconsistent(values: readonly string[]): string | null {
  const [first, second] = values
  if (first === undefined) return null
  if (values.length > 2) return 'expected at most two values for "X-Vault-Inconsistent"'
  if (isFallback(first))
    return second === undefined ? null : `X-Vault-Inconsistent=${first} cannot be used with more than one value`
  if (first !== AWAIT_STATE) return 'unknown value for "X-Vault-Inconsistent" header'
  return second === undefined || isFallback(second)
    ? null
    : 'unknown second value for "X-Vault-Inconsistent": must either be "fail" or "forward-active-node"'
}
