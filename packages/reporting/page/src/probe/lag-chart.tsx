/** The lag of one standby over the time of a probe. */

import { nice, ticks } from 'd3-array'
import type { JSX } from 'preact'
import { useWidth } from '../frame/use-width.ts'
import type { ProbeData, ProbedStandby } from './probe-data.ts'

const WIDTH = 1286
const HEIGHT = 190
const MARGIN = { top: 12, right: 24, bottom: 26, left: 56 }
const TICK_GAP_MIN = 76
/** The possible distances between labels of the time axis, in seconds. */
const TIME_STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400, 28_800, 86_400, 172_800]
/** If the highest lag is this many times the median, a linear axis would press the usual lag flat. */
const LOGARITHMIC_FROM = 20

interface LagAxis {
  readonly isLogarithmic: boolean
  readonly ticks: readonly number[]
  /** Maps a lag to its height, from 0 at the bottom to 1 at the top. */
  readonly place: (ms: number) => number
}

/** Chooses one axis for all standbys, so that their charts can be compared. */
export function chooseLagAxis({ standbys }: ProbeData): LagAxis {
  const top = Math.max(1, ...standbys.flatMap(({ points }) => points.map(({ max }) => max)))
  const usual = Math.max(
    10,
    Math.min(...standbys.flatMap(({ points, medianMs }) => (points.length > 0 ? medianMs : []))),
  )
  if (top < LOGARITHMIC_FROM * usual) {
    const [, end] = nice(0, top, 4)
    return { isLogarithmic: false, ticks: ticks(0, end, 4), place: (ms) => ms / end }
  }
  const decades = Math.ceil(Math.log10(top))
  const powers = Array.from({ length: decades + 1 }, (_, power) => 10 ** power)
  return { isLogarithmic: true, ticks: powers, place: (ms) => Math.log10(Math.max(1, ms)) / decades }
}

const formatLag = (ms: number): string =>
  ms < 1000 ? `${Number(ms.toPrecision(3))}ms` : `${Number((ms / 1000).toPrecision(4))}s`

function formatElapsed(seconds: number): string {
  const parts = { h: Math.floor(seconds / 3600), m: Math.floor(seconds / 60) % 60, s: Math.floor(seconds % 60) }
  return Object.entries(parts).reduce((text, [unit, value]) => (value > 0 ? text + value + unit : text), '') || '0s'
}

interface LagChartProps {
  readonly data: ProbeData
  readonly standby: ProbedStandby
  readonly axis: LagAxis
}

export function LagChart({ data, standby, axis }: LagChartProps): JSX.Element {
  const [element, width] = useWidth(WIDTH)
  const duration = Math.max(1, data.durationSeconds)
  const [left, right, bottom] = [MARGIN.left, width - MARGIN.right, HEIGHT - MARGIN.bottom]
  const x = (seconds: number): number => left + Math.min(1, Math.max(0, seconds / duration)) * (right - left)
  const y = (ms: number): number => bottom - axis.place(ms) * (bottom - MARGIN.top)
  const step = TIME_STEPS.find((seconds) => (seconds / duration) * (right - left) >= TICK_GAP_MIN) ?? duration
  const isCrowded = data.standbys.some(({ points }) => points.length > width / 6)
  const times = Array.from({ length: Math.floor(duration / step) + 1 }, (_, at) => at * step)
  return (
    <div ref={element}>
      <svg viewBox={`0 0 ${width} ${HEIGHT}`} role="img" aria-label={`The lag of ${standby.address} over time`}>
        {standby.stuckAt === null ? null : (
          <path class="stuck" d={`M${x(standby.stuckAt)} ${MARGIN.top}H${right}V${bottom}H${x(standby.stuckAt)}Z`} />
        )}
        {axis.ticks.map((ms) => (
          <g key={ms}>
            <path class="rule" d={`M${left} ${y(ms)}H${right}`} />
            <text x={left - 8} y={y(ms) + 4} text-anchor="end">
              {formatLag(ms)}
            </text>
          </g>
        ))}
        {times.map((seconds) => (
          <text key={seconds} x={x(seconds)} y={HEIGHT - 4} text-anchor="middle">
            {formatElapsed(seconds)}
          </text>
        ))}
        {data.failovers.map((seconds) => (
          <path key={seconds} class="failover" d={`M${x(seconds)} ${MARGIN.top}V${bottom}`} />
        ))}
        <path class="median" d={`M${left} ${y(standby.medianMs)}H${right}`} />
        {standby.points.map(({ at, mean, max }, place) => (
          <g key={place} class="point">
            <title>{`${formatElapsed(at)}: ${formatLag(mean)}${max > mean ? `, at most ${formatLag(max)}` : ''}`}</title>
            <path d={`M${x(at).toFixed(1)} ${y(mean).toFixed(1)}V${y(max).toFixed(1)}`} />
            <circle cx={x(at).toFixed(1)} cy={y(mean).toFixed(1)} r={isCrowded ? 1.5 : 3} />
          </g>
        ))}
      </svg>
    </div>
  )
}
