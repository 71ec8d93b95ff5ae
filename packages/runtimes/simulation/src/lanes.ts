/** Gives each lane of a link its network delay, and delivers its messages as events of the kernel. */

import type { Distribution } from '@fourtwelve/runtime-contract'
import type { Micros, NodeId } from '@fourtwelve/protocol'
import { EVENT_KINDS } from './event-heap.ts'
import type { Kernel } from './kernel.ts'
import { createPeerLink } from './peer-link.ts'
import type { LinkDeps } from './simulated-links.ts'
import type { SimulationOptions } from './simulation-options.ts'

interface LaneDeps {
  readonly kernel: Kernel
  readonly network: SimulationOptions['network']
  /** Returns a function that draws delays from the random stream with this name. */
  readonly delayOf: (stream: string, distribution: Distribution) => () => Micros
  readonly ordinalOf: (node: NodeId) => number
}

/**
 * Each lane has a random stream, and an option that sets its delay. The streams are separate, so that heartbeats do not
 * change the delays of other messages.
 */
const LANE_DELAYS = {
  log: ['delivery', 'replication'],
  calls: ['forward', 'forwarding'],
  leadership: ['leadership', 'replication'],
} as const

export function createLanes({ kernel, network, delayOf, ordinalOf }: LaneDeps): LinkDeps['lane'] {
  return (from, to, lane) => {
    const [name, delay] = LANE_DELAYS[lane]
    const kind = lane === 'leadership' ? EVENT_KINDS.leadership : EVENT_KINDS.message
    const ordinal = ordinalOf(to)
    return createPeerLink(delayOf(`${name} ${from}->${to}`, network[delay]), kernel.now, (after, detail, run) =>
      kernel.post(after, kind, ordinal, detail, run),
    )
  }
}
