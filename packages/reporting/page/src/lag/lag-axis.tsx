/** The lag axis above the mitigations' charts, with a knob that changes the lag. */

import type { JSX } from 'preact'
import { formatLag, formatRoundTime } from '../frame/format.ts'
import { dragAlongScale, type LagControl } from './lag-control.ts'
import { lagAfterKey } from './lag-scale.ts'

const KNOB_WIDTH = 60
/** Half the width of an axis label, in pixels. */
const LABEL_REACH = 20

export interface LagAxisProps {
  readonly control: LagControl
  /** The width of the charts, in pixels. */
  readonly width: number
  /** The result at the current lag, for screen readers. */
  readonly result: string
}

export function LagAxis({ control, width, result }: LagAxisProps): JSX.Element {
  const scale = control.scale.value
  const { max, ticks } = scale
  const lag = control.lag.value
  const x = (time: number): number => scale.place(time) * width
  /** The knob stays within the charts' width, even when the lag is at one end of the scale. */
  const knobAt = Math.min(width - KNOB_WIDTH / 2, Math.max(KNOB_WIDTH / 2, x(lag)))
  const isCovered = (time: number): boolean => {
    const at = Math.min(width - LABEL_REACH, Math.max(LABEL_REACH, x(time)))
    return Math.abs(at - knobAt) < KNOB_WIDTH / 2 + LABEL_REACH
  }
  return (
    <>
      <svg width={width} height="34" aria-hidden="true">
        {ticks
          .filter((time) => !isCovered(time))
          .map((time) => (
            <text key={time} x={x(time)} y="30" text-anchor={time === 0 ? 'start' : time === max ? 'end' : 'middle'}>
              {time === 0 ? 'no lag' : formatRoundTime(time)}
            </text>
          ))}
      </svg>
      <button
        type="button"
        class="knob"
        role="slider"
        aria-label="Lag of the standbys"
        aria-valuemin={0}
        aria-valuemax={max / 1000}
        aria-valuenow={lag / 1000}
        aria-valuetext={`${formatLag(lag)}: ${result}`}
        ref={(knob) => {
          knob?.style.setProperty('left', `${knobAt}px`)
        }}
        onKeyDown={(event) => {
          const next = lagAfterKey(event, lag, scale)
          if (next === null) return
          event.preventDefault()
          control.setLag(next)
        }}
        {...dragAlongScale(control, width)}
      >
        {formatLag(lag)}
      </button>
    </>
  )
}
