/** The axis below a timeline, with a handle for the time cursor. */

import type { ReadonlySignal } from '@preact/signals'
import type { JSX } from 'preact'
import { ticks } from 'd3-array'
import { formatRunTime, isLongRun } from '../frame/format.ts'
import type { Geometry, TimeWindow } from './geometry.ts'
import { HEAD_WIDTH, TARGET } from './shapes.tsx'
import { textWidth } from './text-width.ts'

const TICKS = 7
/** The minimum distance, in pixels, between axis labels. */
const TICK_GAP_MIN = 80
/** Axis labels that show days, hours and minutes are at least this many pixels apart. */
const CLOCK_GAP_MIN = 170
/** A long window has its labels at round numbers of days, hours or minutes, which have these lengths in seconds. */
const CLOCK_UNITS = [86_400, 3_600, 60]
const PILL_WIDTH = 48
/** In a window shorter than this many milliseconds, a cursor that shows seconds gets more decimals. */
const SHORT_WINDOW = 1_500

export interface TimeAxisProps {
  readonly geometry: Geometry
  readonly window: TimeWindow
  /** The time that the axis labels as 0. All times are in milliseconds of the run. */
  readonly zero: number
  readonly cursor: ReadonlySignal<number>
  readonly onMove: (time: number) => void
  /** The title of the axis, or null if there is no room for one. */
  readonly label: string | null
}

export function TimeAxis({ geometry, window, zero, onMove, label, ...props }: TimeAxisProps): JSX.Element {
  const cursor = props.cursor.value
  const { x, timeAt, height, width } = geometry
  const y = height - 9
  const length = window.to - window.from
  const digits = length < SHORT_WINDOW / 10 ? 3 : length < SHORT_WINDOW ? 2 : 1
  const isInMs = window.to - zero < 1000
  const shown = isInMs ? `${Math.round(cursor - zero)} ms` : formatRunTime(cursor - zero, digits)
  const pill = Math.max(PILL_WIDTH, textWidth(shown, 12) + 16)
  const isLong = isLongRun(window.to - zero)
  const gap = isLong ? CLOCK_GAP_MIN : TICK_GAP_MIN
  const unit = (isLong ? CLOCK_UNITS.find((each) => length / 1000 >= TICKS * each) : undefined) ?? 1
  const seconds = ticks(
    (window.from - zero) / 1000 / unit,
    (window.to - zero) / 1000 / unit,
    Math.min(TICKS, width / gap),
  ).map((tick) => tick * unit)
  const formatTick = (second: number): string => {
    if (isInMs) return `${Math.round(second * 1000)} ms`
    if (!isLongRun(second * 1000)) return `${Number(second.toFixed(3))} s`
    return formatRunTime(second * 1000, length / 1000 < TICKS ? 3 : 0)
  }
  const pillAt = Math.min(width - pill / 2, Math.max(pill / 2, x(cursor)))
  return (
    <g>
      {label === null ? null : (
        <text class="time" x={-HEAD_WIDTH} y={y}>
          {label}
        </text>
      )}
      {seconds.map((second) => {
        const at = x(zero + second * 1000)
        const text = formatTick(second)
        const reach = textWidth(text, 12) / 2
        const hasRoom = at >= reach && at <= width - reach && Math.abs(at - pillAt) >= pill / 2 + reach + 8
        return second < 0 || !hasRoom ? null : (
          <text key={second} class="time" x={at} y={y} text-anchor="middle">
            {text}
          </text>
        )
      })}
      <g
        class="pill time"
        transform={`translate(${pillAt} ${y - 4.5})`}
        onPointerDown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
        onPointerMove={(event) => {
          if (!event.currentTarget.hasPointerCapture(event.pointerId)) return
          const right = event.currentTarget.ownerSVGElement?.getBoundingClientRect().right ?? 0
          onMove(Math.min(window.to, Math.max(window.from, Math.round(timeAt(event.clientX - right + width)))))
        }}
      >
        <rect class="target" x={-pill / 2} y={13.5 - TARGET} width={pill} height={TARGET} />
        <rect x={-pill / 2} y="-11" width={pill} height="22" rx="11" />
        <text y="4.5" text-anchor="middle">
          {shown}
        </text>
      </g>
    </g>
  )
}
