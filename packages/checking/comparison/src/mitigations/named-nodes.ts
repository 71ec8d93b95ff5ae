/** Finds the requests that a change of the load balancer cannot affect, because the scenario names their nodes. */

import type { NodeId } from '@fourtwelve/protocol'
import type { ClientLoad } from '@fourtwelve/scenario'

/** Returns the node of each request in the client's flow that passes no load balancer. */
export const listNamedNodes = ({ routing, flow }: ClientLoad): readonly NodeId[] =>
  flow.flatMap(({ node }) => node ?? (routing.kind === 'node' ? routing.node : []))
