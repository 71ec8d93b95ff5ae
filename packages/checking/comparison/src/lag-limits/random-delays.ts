/** Replaces random network and disk delays with constants, so that a request takes the same time in each schedule. */

import { micros } from '@fourtwelve/protocol'
import { hasUpperEnd, quantileOf, type Distribution } from '@fourtwelve/runtime-contract'
import type { Scenario } from '@fourtwelve/scenario'

export type DelayKey = `network.${keyof Scenario['network']}` | `disk.${keyof Scenario['disk']}`

export const readDelays = ({ network, disk }: Scenario): Readonly<Record<DelayKey, Distribution>> => ({
  'network.client': network.client,
  'network.replication': network.replication,
  'network.forwarding': network.forwarding,
  'disk.flush': disk.flush,
})

/** A client's delay without an upper end is tried up to this quantile. */
const SLOW_NETWORK = 0.99

/** Returns the quantiles to try. Any other delay without an upper end is doubted, so its median is enough. */
function chooseQuantiles(key: string, delay: Distribution): readonly [quick: number, slow: number] {
  if (hasUpperEnd(delay)) return [0, 1]
  return key === 'network.client' ? [0, SLOW_NETWORK] : [0.5, 0.5]
}

/**
 * A short delay leaves a standby the least time, and a long one makes a job last. The first scenario has all delays at
 * their lower ends. The others have each delay alone at its upper end, and then all together.
 */
export function fixDelays(scenario: Scenario): readonly [Scenario, ...Scenario[]] {
  const delays = readDelays(scenario)
  const slowDown = (slow: readonly string[]): Scenario => {
    const fix = (key: DelayKey): Distribution => {
      const quantile = chooseQuantiles(key, delays[key])[slow.includes(key) ? 1 : 0]
      return { dist: 'constant', value: micros(Math.round(quantileOf(delays[key])(quantile))) }
    }
    const [client, forwarding] = [fix('network.client'), fix('network.forwarding')]
    const network = { client, forwarding, replication: fix('network.replication') }
    return { ...scenario, network, disk: { flush: fix('disk.flush') } }
  }
  const varied = Object.entries(delays).flatMap(([key, delay]) => {
    const [quick, slow] = chooseQuantiles(key, delay).map(quantileOf(delay))
    return quick === slow ? [] : [key]
  })
  return [slowDown([]), ...varied.map((key) => slowDown([key])), ...(varied.length > 1 ? [slowDown(varied)] : [])]
}

/**
 * Returns a bound for the lag that the delays can cause by themselves. Constant delays hide that lag, because all
 * standbys are then as quick as the majority. An entry and its commit each cross the network, and an entry can wait for
 * two flushes.
 */
export function findLagOfDelays(scenario: Scenario): number {
  const { network, disk } = fixDelays(scenario).at(-1) ?? scenario
  return 2 * (quantileOf(network.replication)(1) + quantileOf(disk.flush)(1))
}
