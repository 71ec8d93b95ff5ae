/**
 * Removes the luck of the load balancer from a sample. Of 200 requests to five nodes, the active node may get 30 or 50,
 * so its load would be off by a quarter.
 */

import { sumBy, type ClusterName, type NodeId } from '@fourtwelve/protocol'
import type { NodeWork } from '@fourtwelve/scenario'

interface StepWork {
  readonly onActive: ReadonlyMap<ClusterName, NodeWork>
  readonly onStandby: ReadonlyMap<NodeId, NodeWork>
}

const countArrivals = ({ handled, forwarded }: NodeWork): number => handled + forwarded

/**
 * Returns the work for one step of a job, as if every node had got the same number of its requests. The work stays as
 * it is if the requests were not spread over all nodes of one cluster, or were refused, because a retry may stay on its
 * node.
 */
export function evenOutRouting(work: StepWork, standbyCount: number): StepWork {
  const [first, ...others] = work.onActive
  const standbys = [...work.onStandby.values()]
  if (first === undefined || others.length > 0 || standbys.length !== standbyCount) return work
  const [cluster, active] = first
  const handledForStandbys = active.received - active.stored
  const atActive = active.handled - handledForStandbys
  const atStandbys = sumBy(standbys, countArrivals)
  if (atActive <= 0 || atStandbys === 0 || [active, ...standbys].some(({ refused }) => refused > 0)) return work

  const perNode = (atActive + atStandbys) / (standbyCount + 1)
  const factor = (perNode * standbyCount) / atStandbys
  const evenActive = {
    ...active,
    handled: perNode + factor * handledForStandbys,
    received: factor * active.received,
    stored: factor * active.stored,
  }
  const evenStandby = (own: NodeWork): NodeWork => {
    const scale = perNode / countArrivals(own)
    return { ...own, handled: scale * own.handled, begun: scale * own.begun, forwarded: scale * own.forwarded }
  }
  return {
    onActive: new Map([[cluster, evenActive]]),
    onStandby: new Map(Array.from(work.onStandby, ([node, own]) => [node, evenStandby(own)])),
  }
}
