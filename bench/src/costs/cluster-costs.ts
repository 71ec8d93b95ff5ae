/** Derives the costs of the model of load from the CPU times that `cluster-times.ts` and `token-end.ts` have stored. */

import type { ClusterCosts } from '@fourtwelve/comparison'
import type { DialectName } from '@fourtwelve/protocol'
import { readResult } from '../result.ts'

/** The position of the standby that forwards every request, also on OpenBao. */
export const FORWARDER = 2

export const CONNECTIONS_UNDER_LOAD = 16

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

const readRows = (name: string): readonly TimesRow[] => readResult<{ rows: TimesRow[] }>(name).rows

const readTimes =
  (rows: readonly TimesRow[], product: string, standbys: number = 2) =>
  (request: string, sentTo: number = 0, node: number = 0): number =>
    rows.find(
      (row) =>
        row.server.startsWith(product) && row.request === request && row.standbys === standbys && row.sentTo === sentTo,
    )?.cpuMicros[node] ?? Number.NaN

/**
 * The rows `single` were measured with one request at a time, as the service times were. The cost of applying comes
 * from the rows `underLoad`, because Raft replicates several writes at once before a node is full.
 */
export function deriveCosts(): Readonly<Record<DialectName, ClusterCosts>> {
  const single = readRows('cluster-times-1')
  const underLoad = readRows(`cluster-times-${CONNECTIONS_UNDER_LOAD}`)
  const tokenEnds = readRows('token-end')
  const ofOpenBao = readTimes(single, 'OpenBao')
  const derive = (product: string): ClusterCosts => {
    const [time, loaded] = [readTimes(single, product), readTimes(underLoad, product)]
    const [endAlone, endInCluster] = [readTimes(tokenEnds, product, 0), readTimes(tokenEnds, product)]
    return {
      forward: divide(time('read', FORWARDER, FORWARDER), time('read')),
      receive: divide(time('read', FORWARDER) - time('read'), time('read')),
      // A standby of Vault Community refuses nothing, so both dialects get the figure of OpenBao.
      refuse: divide(ofOpenBao('refusal', 1, 1), ofOpenBao('read')),
      applyWrite: divide(loaded('write', 0, 1), loaded('write')),
      applyToken: divide(loaded('login', 0, 1), loaded('login')),
      // In the model, an AppRole login takes as long as a write, so a ratio to that login is a number of writes.
      endToken: divide(endAlone('expiry'), endAlone('login')),
      applyTokenEnd: divide(endInCluster('revocation', 0, 1), endInCluster('login')),
    }
  }
  return { vault: derive('Vault'), openbao: derive('OpenBao') }
}
