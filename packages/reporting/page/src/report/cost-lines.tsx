/** Draws what a mitigation costs over the range of a sweep. */

import type { JSX } from 'preact'
import { formatSpacedShare, formatTime } from '../frame/format.ts'
import type { ComparedRow, CurvePoint } from './comparison-data.ts'

interface CostFigure {
  readonly key: 'time' | 'load' | 'maxRate'
  readonly title: string
  readonly format: (value: number) => string
}

const FIGURES: readonly CostFigure[] = [
  { key: 'time', title: 'p95', format: formatTime },
  { key: 'load', title: 'load', format: formatSpacedShare },
  { key: 'maxRate', title: 'highest rate', format: (rate) => `${rate} jobs/s` },
]

const LABEL_HEIGHT = 24
const LINE_HEIGHT = 34
const CHART_HEIGHT = LABEL_HEIGHT + LINE_HEIGHT
export const COST_LINES_HEIGHT: number = FIGURES.length * CHART_HEIGHT

interface CostLinesProps {
  readonly points: readonly (CurvePoint & { readonly x: number })[]
  /** All rows of the sweep share the scale of each figure, which starts at 0. */
  readonly rows: readonly ComparedRow[]
  readonly top: number
  readonly width: number
}

const listValues = (points: readonly CurvePoint[], { key }: CostFigure): readonly number[] =>
  points.flatMap((point) => point[key] ?? [])

function describeFigure(points: readonly CurvePoint[], figure: CostFigure): string {
  const values = listValues(points, figure)
  const ends = new Set([Math.min(...values), Math.max(...values)].map(figure.format))
  return `${figure.title}: ${values.length === 0 ? 'unknown' : [...ends].join(' to ')}`
}

export const describeCosts = (points: readonly CurvePoint[]): string =>
  FIGURES.map((figure) => describeFigure(points, figure)).join(', ')

export const CostLines = ({ points, rows, top, width }: CostLinesProps): JSX.Element => (
  <>
    {FIGURES.map((figure, nth) => {
      const highest = rows.reduce((most, { curve }) => Math.max(most, ...listValues(curve, figure)), 0) || 1
      const dots = points.flatMap(({ x, text, [figure.key]: value }) =>
        value === null
          ? []
          : {
              x: x.toFixed(1),
              y: (CHART_HEIGHT - (LINE_HEIGHT * value) / highest).toFixed(1),
              title: `${text}: ${figure.format(value)}`,
            },
      )
      return (
        <g key={figure.key} class="cost-line" transform={`translate(0 ${top + nth * CHART_HEIGHT})`}>
          <text y={LABEL_HEIGHT - 8}>{describeFigure(points, figure)}</text>
          <path class="base" d={`M0 ${CHART_HEIGHT}H${width}`} />
          <polyline points={dots.map(({ x, y }) => `${x},${y}`).join(' ')} />
          {dots.map(({ x, y, title }) => (
            <circle key={title} cx={x} cy={y} r="3">
              <title>{title}</title>
            </circle>
          ))}
        </g>
      )
    })}
  </>
)
