/** What becomes of the jobs at each lag, and from which one on they fail. */

import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { formatTime } from '../frame/format.ts'
import { OutcomeAreas, withStepsBetween } from './outcome-areas.tsx'
import { figuresAt, type Limit, type SweepData } from './sweep-data.ts'

const WORDS = 13
const CHART = 25
const STRIP_HEIGHT = WORDS + CHART
/** A limit below this lag has no line. */
const SHORT_LAG = 300

export interface StripProps {
  readonly sweep: SweepData
  readonly answer: string
  readonly width: number
  readonly limit: Limit
  /** What holds up to the limit. */
  readonly claim: 'jobs succeed' | 'jobs stay right'
}

/** Neither a drag of the lag nor a result of another answer changes it. */
export function Strip(props: StripProps): JSX.Element {
  const { sweep, answer, width } = props
  return useMemo(() => drawStrip(props), [sweep.answers[answer], answer, width, props.limit])
}

export function describeLimit(limit: Limit, claim: string): string {
  if (limit === null) return ''
  if (limit === 0) return 'can go wrong at any lag'
  return limit === 'any' ? `${claim} at any lag` : `${claim} up to ${limit < 1000 ? `${limit} ms` : formatTime(limit)}`
}

function drawStrip({ sweep, answer, width, limit, claim }: StripProps): JSX.Element {
  const max = sweep.lags.at(-1) ?? 1
  const x = (lag: number): number => (lag / max) * width
  const points = sweep.lags.map((lag) => {
    const { jobs = 0, failed = 0, oldValue = 0, weighed } = figuresAt(sweep, answer, lag) ?? {}
    return { x: x(lag), failed: failed / (jobs || 1), oldValue: oldValue / (jobs || 1), ...weighed }
  })
  const words = describeLimit(limit, claim)
  // The axis shows the median of a random lag, whose tail passes the limit earlier.
  const hasLine =
    typeof limit === 'number' &&
    limit >= SHORT_LAG &&
    limit <= max &&
    points.every((point) => point.x >= x(limit) || point.failed === 0)
  return (
    <svg
      class="strip"
      width={width}
      height={STRIP_HEIGHT}
      role="img"
      aria-label={words || 'Jobs that go wrong at each lag'}
    >
      <OutcomeAreas
        id={`strip-${answer.replaceAll('+', '-')}`}
        points={withStepsBetween(points)}
        top={WORDS}
        height={CHART}
      />
      {hasLine ? <path class="limit" d={`M${x(limit)} ${WORDS}V${STRIP_HEIGHT}`} /> : null}
      <text class={limit === 'any' ? 'never' : 'words'} x={width} y="10" text-anchor="end">
        {words}
      </text>
    </svg>
  )
}
