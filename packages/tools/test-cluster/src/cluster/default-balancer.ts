/** Decides whether `exec` and `startCluster` add a load balancer that the user has not asked for. */

import { statedLag, type LagModel } from '@fourtwelve/runtime-contract'
import type { ServeConfig } from '@fourtwelve/scenario'
import type { Listening } from './free-ports.ts'

const isAboveZero = (model: LagModel): boolean =>
  model.kind === 'raft' || (model.spikes?.add ?? 0) > 0 || statedLag(model)?.quantile(1) !== 0

/** A stated lag needs a load balancer, because a client that reaches only the active node would never notice it. */
export const chooseDefaultBalancer = ({ isLagStated, lag }: ServeConfig): Listening['balancer'] =>
  isLagStated === true && [lag.default, ...lag.links.map((link) => link.lag)].some(isAboveZero)
    ? { port: 0, mode: 'worst-case' }
    : null
