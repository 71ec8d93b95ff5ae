/** Decides which of a scenario's delays a live run applies. Timers cannot keep a delay below a millisecond. */

import { MICROS_PER_MS } from '@fourtwelve/protocol'
import { quantileOf, sampler, type Cluster, type Distribution } from '@fourtwelve/runtime-contract'
import { DEFAULT_DELAYS, type Scenario } from '@fourtwelve/scenario'
import { isDeepStrictEqual } from 'node:util'
import { callAt } from './live-schedule.ts'

/** A distribution of delays is applied if this quantile is at least a millisecond. */
const APPLIED_QUANTILE = 0.99

export const isAppliedLive = (delay: Distribution): boolean => quantileOf(delay)(APPLIED_QUANTILE) >= MICROS_PER_MS

/** Lists the keys that differ from their defaults, but have no effect on a live cluster. */
export function listNotApplied({ network, disk, serviceTime }: Scenario): readonly string[] {
  const delays = { ...network, ...disk }
  const isStated = (key: keyof typeof delays): boolean => !isDeepStrictEqual(delays[key], DEFAULT_DELAYS[key])
  return Object.entries({
    'network.client': isStated('client') && !isAppliedLive(network.client),
    'network.forwarding': isStated('forwarding') && !isAppliedLive(network.forwarding),
    'network.replication': isStated('replication'),
    'disk.flush': isStated('flush'),
    'server.service_time': serviceTime.read + serviceTime.write + serviceTime.login > 0,
  }).flatMap(([key, isLeftOut]) => (isLeftOut ? [key] : []))
}

/** Returns a cluster whose requests and responses each take `delay` between the client and the node. */
export function delayClients(cluster: Cluster, delay: Distribution): Cluster {
  if (!isAppliedLive(delay)) return cluster
  const draw = sampler(delay, cluster.random('network'))
  const travel = (arrive: () => void): void => callAt(cluster, cluster.now() + draw(), arrive)
  return {
    ...cluster,
    send: (node, id, request, onResult) =>
      travel(() => cluster.send(node, id, request, (result) => travel(() => onResult(result)))),
  }
}
