/** Reads the rate limit quotas that the requests of a run count against. */

import { encodePath } from '@fourtwelve/real-cluster'
import { isSuccess, readField, readNames, type Operator } from './operator.ts'

/** The most quotas that are read. Each takes a request, so a cluster with more is treated as having unknown quotas. */
const QUOTAS_READ_MAX = 50
const QUOTAS = 'sys/quotas/rate-limit'
/**
 * The existing mounts that a run uses, whose quotas therefore apply to it. The run's other mounts are new, so they have
 * no quotas.
 */
const SHARED_MOUNTS = ['sys/', 'auth/token/', 'identity/', 'cubbyhole/']

export interface Quota {
  readonly name: string
  readonly perSecond: number
}

/**
 * Returns the strictest rate limit quota that applies to the run, `none` if no quota applies, or `unknown` if the
 * quotas could not all be read.
 */
export async function findQuota(operator: Operator): Promise<Quota | 'none' | 'unknown'> {
  const namespace = operator.readNamespace()
  const listed = await operator.sendOnce({ method: 'GET', path: `${QUOTAS}?list=true`, isOfRoot: true })
  const names = readNames(listed)
  if (names === null || names.length > QUOTAS_READ_MAX) return 'unknown'
  const quotas: Quota[] = []
  for (const name of names) {
    const read = await operator.sendOnce({ method: 'GET', path: encodePath(`${QUOTAS}/${name}`), isOfRoot: true })
    const [path, rate, interval] = ['path', 'rate', 'interval'].map((key) => readField(read, 'data', key))
    if (!isSuccess(read) || typeof path !== 'string' || typeof rate !== 'number') return 'unknown'
    const applies = namespace.startsWith(path) || SHARED_MOUNTS.some((mount) => path.startsWith(namespace + mount))
    if (applies) quotas.push({ name, perSecond: rate / Math.max(1, typeof interval === 'number' ? interval : 1) })
  }
  return quotas.toSorted((a, b) => a.perSecond - b.perSecond)[0] ?? 'none'
}
