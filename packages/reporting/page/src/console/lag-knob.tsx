/** The lag of a standby as a knob on a scale that fits it. */

import type { JsonValue, NodeId } from '@fourtwelve/protocol'
import type { JSX } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { RAFT_LAG_MS } from '../lag/handle-lag.ts'
import { createScale, findNearest, lagAfterKey } from '../lag/lag-scale.ts'
import { TARGET } from '../timeline/shapes.tsx'
import { followsBy } from './controls.ts'
import { lagOf, lagText, medianOf, withMedian } from './lag-handle.ts'
import type { Console } from './store.ts'

/** The distance in pixels that the knob moves from one end of the scale to the other. */
const TRAVEL = 120
const KNOB_WIDTH = 56
/** The knob keeps a sent lag for this long, so that the cluster's new status can arrive. */
const SETTLE_MS = 300

const ROUNDING = 0.01

const getTime = (lag: JsonValue): number => medianOf(lag) ?? RAFT_LAG_MS

export function LagKnob({ state, node }: { readonly state: Console; readonly node: NodeId }): JSX.Element {
  const status = state.status.value
  const actual = lagOf(status, node)
  const isHeld = followsBy(status, node, 'held')
  /** The knob shows `wanted` during a drag, and until SETTLE_MS after the command's response. */
  const [wanted, setWanted] = useState<JsonValue | null>(null)
  const drag = useRef<{ readonly x: number; readonly lag: JsonValue } | null>(null)
  const lag = wanted ?? actual
  const median = getTime(lag)
  const fitted = useRef(createScale(median))
  // A lag that was set elsewhere and is not a step of the scale gets a new scale. The tolerance is needed because the
  // median of a scaled distribution is rounded.
  if (Math.abs(findNearest(fitted.current, median) - median) > median * ROUNDING) fitted.current = createScale(median)
  const scale = fitted.current
  const place = scale.place(median) * TRAVEL

  const change = (from: JsonValue, ms: number): JsonValue => {
    const next = withMedian(from, findNearest(scale, ms))
    setWanted(next)
    return next
  }
  const send = (next: JsonValue): void =>
    void state
      .send({ fault: 'lag', body: { link: node, lag: next } })
      .then(() => setTimeout(() => setWanted((now) => (now === next ? null : now)), SETTLE_MS))

  return (
    <svg class="knob-scale" width={TRAVEL + KNOB_WIDTH} height="24">
      <path class="rail" d={`M${KNOB_WIDTH / 2} 12h${TRAVEL}`} />
      <g
        class={isHeld ? 'pill lag held' : 'pill lag'}
        transform={`translate(${place + KNOB_WIDTH / 2} 12)`}
        role="slider"
        // SVG attribute names are case-sensitive, so `tabIndex` would not work.
        tabindex={0}
        aria-label={`Lag of ${node}`}
        aria-valuemin={0}
        aria-valuemax={scale.max / 1000}
        aria-valuenow={median / 1000}
        aria-valuetext={lagText(lag)}
        onPointerDown={(event) => {
          drag.current = { x: event.clientX, lag }
          event.currentTarget.setPointerCapture(event.pointerId)
        }}
        onPointerMove={({ clientX }) => {
          if (drag.current === null) return
          const { x, lag: from } = drag.current
          if (clientX !== x) change(from, scale.lagAt(scale.place(getTime(from)) + (clientX - x) / TRAVEL))
        }}
        onLostPointerCapture={() => {
          drag.current = null
          if (wanted !== null) send(wanted)
        }}
        onKeyDown={(event) => {
          const next = lagAfterKey(event, median, scale)
          if (next === null) return
          event.preventDefault()
          send(change(lag, next))
        }}
      >
        <title>{`Lag of ${node}: ${lagText(lag)}. Drag it.`}</title>
        <rect class="target" x={-KNOB_WIDTH / 2} y={-TARGET / 2} width={KNOB_WIDTH} height={TARGET} />
        <rect x={-KNOB_WIDTH / 2} y="-12" width={KNOB_WIDTH} height="24" rx="9" />
        <text y="4.5" text-anchor="middle">
          {isHeld ? 'held' : lagText(lag)}
        </text>
      </g>
    </svg>
  )
}
