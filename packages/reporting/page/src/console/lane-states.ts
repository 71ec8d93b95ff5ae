/** When a node was active, and when it was not running or paused: what its lane looks like. */

import type { ClusterStatus } from '@fourtwelve/runtime-contract'
import type { NodeId } from '@fourtwelve/protocol'
import type { Recording } from '../recording/recording.ts'

export interface Span {
  readonly node: NodeId
  readonly from: number
  readonly to: number
}

export const activeSpans = ({ active }: Recording, now: number): readonly Span[] =>
  active.map(([from, node], at) => ({ node, from, to: active[at + 1]?.[0] ?? now })).filter(({ to }) => to > 0)

export interface Stop extends Span {
  readonly words: 'not running' | 'paused'
}

const STOPS = [
  { begin: 'kill', end: 'restart', words: 'not running' },
  { begin: 'pause', end: 'resume', words: 'paused' },
] as const

/**
 * Returns the periods in which nodes were killed or paused. A node that stopped by itself has no recorded fault, so its
 * period comes from its status.
 */
export function stopsOf({ faults }: Recording, { nodes }: ClusterStatus, now: number): readonly Stop[] {
  return nodes.flatMap(({ node, running, paused }) =>
    STOPS.flatMap(({ begin, end, words }): Stop[] => {
      const own = faults.filter(({ fault, target }) => target === node && (fault === begin || fault === end))
      const stops = own.flatMap(({ fault, at }, place): Stop[] =>
        fault === begin ? [{ node, from: at, to: own[place + 1]?.at ?? now, words }] : [],
      )
      const isStopped = words === 'paused' ? running && paused : !running
      return isStopped && own.at(-1)?.fault !== begin ? [...stops, { node, from: 0, to: now, words }] : stops
    }),
  )
}
