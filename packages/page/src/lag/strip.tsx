/** What becomes of the jobs at each lag, and from which one on they fail. */

import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { formatTime } from '../format.ts'
import { OutcomeAreas, withStepsBetween } from './outcome-areas.tsx'
import { figuresAt, type SweepData } from './sweep-data.ts'

const WORDS = 13
const CHART = 25
const STRIP_HEIGHT = WORDS + CHART
/** A break point below this lag has its words at the right end, without a line. */
const SHORT_LAG = 300

export interface StripProps {
  readonly sweep: SweepData
  readonly answer: string
  readonly width: number
}

/** Neither a drag of the lag nor a result of another answer changes it. */
export function Strip(props: StripProps): JSX.Element {
  const { sweep, answer, width } = props
  return useMemo(() => drawStrip(props), [sweep.answers[answer], answer, width])
}

function limitWords(sweep: SweepData, answer: string): string {
  const limit = sweep.limits[answer]
  const first = figuresAt(sweep, answer, 0)
  if (first?.jobs === 0) return 'does not apply'
  // Without words, an empty strip looks like one in which no job fails.
  if (limit === undefined) return 'limit not known yet'
  if (limit === null) return 'no job fails'
  if (limit > 0) return `fails above ${formatTime(limit)}`
  return first?.failed === 0 ? `fails from ${formatTime(sweep.lags[1] ?? 0)}` : 'fails without lag'
}

function drawStrip({ sweep, answer, width }: StripProps): JSX.Element {
  const max = sweep.lags.at(-1) ?? 1
  const x = (lag: number): number => (lag / max) * width
  const points = sweep.lags.map((lag) => {
    const { jobs = 0, failed = 0, oldValue = 0 } = figuresAt(sweep, answer, lag) ?? {}
    return { x: x(lag), failed: failed / (jobs || 1), oldValue: oldValue / (jobs || 1) }
  })
  const limit = sweep.limits[answer] ?? null
  const words = limitWords(sweep, answer)
  const hasLine = limit !== null && limit >= SHORT_LAG
  const isRight = hasLine && x(limit) > width - 100
  return (
    <svg class="strip" width={width} height={STRIP_HEIGHT} role="img" aria-label={words}>
      <OutcomeAreas
        id={`strip-${answer.replaceAll('+', '-')}`}
        points={withStepsBetween(points)}
        top={WORDS}
        height={CHART}
      />
      {hasLine ? <path class="limit" d={`M${x(limit)} 2V${STRIP_HEIGHT}`} /> : null}
      <text
        class={limit === null ? 'never' : 'words'}
        x={hasLine ? x(limit) + (isRight ? -6 : 6) : width}
        y="10"
        text-anchor={hasLine && !isRight ? 'start' : 'end'}
      >
        {words}
      </text>
    </svg>
  )
}
