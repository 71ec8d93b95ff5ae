/**
 * Finds out that two workloads have the same run without running both: they differ only in how often clients may retry,
 * and clients needed no more retries than they had. So `go-retry-5` costs nothing where `go` is enough.
 */

import type { ClientPolicy, RetryPolicy } from '@fourtwelve/client'
import { dialectOf, isEqualJson } from '@fourtwelve/protocol'
import { resolvePolicy, type Scenario } from '@fourtwelve/scenario'
import type { JobTotals } from './results.ts'

/** Returns a key that is equal for workloads that differ only in the mitigations of their clients. */
export const withoutMitigations = (scenario: Scenario): string =>
  JSON.stringify({ ...scenario, clients: scenario.clients.map((client) => ({ ...client, mitigation: null })) })

/** Whether `other` would run exactly as `earlier` did. `withoutMitigations` must give the same key for both. */
export function isSameRun(earlier: Scenario, { failed }: JobTotals, other: Scenario): boolean {
  const { clients, faults, steps } = earlier
  // Without expectations, a job fails unless each of its responses is a success. With a fault, a client may follow
  // redirects, and presets differ in how many.
  if (failed > 0 || faults.length + steps.length > 0 || clients.some(({ flow }) => flow.some(({ expect }) => expect)))
    return false
  const dialect = dialectOf(earlier.server)
  return clients.every((client, at) => {
    const more = other.clients[at]
    return more !== undefined && onlyAddsRetries(resolvePolicy(client, dialect), resolvePolicy(more, dialect))
  })
}

function onlyAddsRetries(a: ClientPolicy, b: ClientPolicy): boolean {
  const isEqual = (['index', 'forward', 'inconsistent', 'timeout', 'neverRetries'] as const).every((part) =>
    isEqualJson(a[part] ?? null, b[part] ?? null),
  )
  return isEqual && beginsWith(b.retry, a.retry)
}

/** Whether the policy `more` behaves like `few` until `few` has no retries left. */
function beginsWith(more: RetryPolicy, few: RetryPolicy): boolean {
  if (few.kind === 'none') return true
  if (few.kind !== 'linear-jitter' || more.kind !== 'linear-jitter' || more.max < few.max) return false
  return isEqualJson({ ...more, max: few.max }, { ...few })
}
