/** Draws a lane for each node. A lane is dark while its node is active, and blank while the node is down. */

import type { JSX } from 'preact'
import { activePeriods, downPeriods, roleAt, type Recording } from '../recording/recording.ts'
import type { Geometry, Lane, TimeWindow } from './geometry.ts'
import { shorten, textWidth } from './text-width.ts'

interface LanesProps {
  readonly geometry: Geometry
  readonly recording: Recording
  readonly window: TimeWindow
}

export function Lanes({ geometry: { lanes, x, width }, recording, window }: LanesProps): JSX.Element {
  const parts = [
    ...activePeriods(recording, window.from, window.to).map((period) => ({ ...period, kind: 'lane active' })),
    ...downPeriods(recording).map((period) => ({ ...period, kind: 'lane down' })),
  ]
  return (
    <>
      {lanes.map(({ node, top, height, source, hasOwnSource }) => (
        <g key={node}>
          {hasOwnSource ? <path class="source" d={`M0 ${source}H${width}`} /> : null}
          <rect class="lane" x="0" y={top} width={width} height={height} />
          {parts
            .filter((part) => part.node === node)
            .map(({ from, to, kind }) => (
              <rect key={from} class={kind} x={x(from)} y={top} width={x(to) - x(from)} height={height} />
            ))}
        </g>
      ))}
    </>
  )
}

interface LaneNameProps {
  readonly lane: Lane
  readonly geometry: Geometry
  readonly recording: Recording
}

const NAME_SIZE = 12

/** Draws a node's name inside its lane, for narrow screens. The role is left out if both do not fit. */
export function LaneName({
  lane: { node, top, height },
  geometry: { width, namesAt, timeAt },
  recording,
}: LaneNameProps): JSX.Element {
  const role = roleAt(recording, node, timeAt(width))
  const isActive = role === 'active'
  const room = width - namesAt
  const whole = `${node} ${role}`
  const middle = top + height / 2
  return (
    <g>
      <rect
        class={isActive ? 'behind-step active' : 'behind-words'}
        x={namesAt}
        y={middle - 8}
        width={room}
        height="16"
      />
      <text class={isActive ? 'inside on-active' : 'inside'} x={width - 6} y={middle + 4} text-anchor="end">
        {textWidth(whole, NAME_SIZE) <= room ? whole : shorten(node, NAME_SIZE, room)}
      </text>
    </g>
  )
}
