/** Derives the costs of the model of load from the CPU times that `cluster-times.ts` has measured. */

import type { ClusterCosts } from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'

/** The position of the standby that forwards every request, also on OpenBao. */
export const FORWARDER = 2

export interface TimesRow {
  readonly server: string
  readonly standbys: number
  readonly request: string
  /** The position of the node that got the requests. The active node is 0. */
  readonly sentTo: number
  /** The CPU time of each node for one request. */
  readonly cpuMicros: readonly number[]
}

const divide = (part: number, whole: number): number => Number((part / whole).toFixed(2))

const readTimes =
  (rows: readonly TimesRow[], product: string) =>
  (request: string, sentTo: number = 0, node: number = 0): number =>
    rows.find(
      (row) => row.server.startsWith(product) && row.request === request && row.standbys === 2 && row.sentTo === sentTo,
    )?.cpuMicros[node] ?? Number.NaN

/**
 * The rows `single` were measured with one request at a time, as the service times were. The cost of applying comes
 * from the rows `underLoad`, because Raft replicates several writes at once before a node is full.
 */
export function deriveCosts(
  single: readonly TimesRow[],
  underLoad: readonly TimesRow[],
): Readonly<Record<DialectName, ClusterCosts>> {
  const ofOpenBao = readTimes(single, 'OpenBao')
  const derive = (product: string): ClusterCosts => {
    const [time, loaded] = [readTimes(single, product), readTimes(underLoad, product)]
    return {
      forward: divide(time('read', FORWARDER, FORWARDER), time('read')),
      receive: divide(time('read', FORWARDER) - time('read'), time('read')),
      // A standby of Vault Community refuses nothing, so both dialects get the figure of OpenBao.
      refuse: divide(ofOpenBao('refusal', 1, 1), ofOpenBao('read')),
      applyWrite: divide(loaded('write', 0, 1), loaded('write')),
      applyToken: divide(loaded('login', 0, 1), loaded('login')),
    }
  }
  return { vault: derive('Vault'), openbao: derive('OpenBao') }
}
