/** Decides whether a lag is so long that the advice suggests repairing the cluster. */

import { getStatedLag, type Workload } from '@fourtwelve/comparison'
import { linkEnds, seconds, type Micros } from '@fourtwelve/protocol'
import { statedLag } from '@fourtwelve/runtime-contract'

const UNHEALTHY_LAG: Micros = seconds(1)
const MEDIAN = 0.5

/**
 * Returns whether the median lag of a standby is at least `UNHEALTHY_LAG`, which points to an unhealthy cluster.
 * Replication links between clusters are ignored, because distance alone can explain their lag.
 */
export function needsRepair(workload: Workload): boolean {
  const { default: usual, links } = getStatedLag(workload)
  const toStandbys = links.filter(({ link }) => workload.topology.every(({ name }) => name !== linkEnds(link)[1]))
  return [usual, ...toStandbys.map(({ lag }) => lag)].some(
    (model) => (statedLag(model)?.quantile(MEDIAN) ?? 0) >= UNHEALTHY_LAG,
  )
}
