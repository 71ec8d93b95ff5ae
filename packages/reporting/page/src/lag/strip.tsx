/**
 * Draws a small chart of the share of jobs that fail or read stale data at each lag, and marks the lag above which jobs
 * fail.
 */

import { SEARCHED_LAG_MAX } from '@fourtwelve/comparison'
import { MICROS_PER_MS } from '@fourtwelve/protocol'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { formatLag } from '../frame/format.ts'
import { textWidth } from '../timeline/text-width.ts'
import { OutcomeAreas, withStepsBetween } from './outcome-areas.tsx'
import type { LagScale } from './lag-scale.ts'
import type { WrongJobs } from '../frame/fates.ts'
import { figuresAt, getShares, nameOverloadedNode, type Limit, type NodeLoads, type SweepData } from './sweep-data.ts'

const WORDS = 13
const WORDS_SIZE = 11.5
const CHART = 25
/** The fraction of the scale, at its left end, in which the highest safe lag is not marked with a vertical line. */
const LEFT_EDGE = 0.05
const NONE: WrongJobs = { failed: 0, oldValue: 0, missedHandOver: 0 }

/**
 * What the chart's caption claims for lags up to the limit. `right` means that all jobs work, and `no failures` only
 * that none fails. `overloaded` replaces the limit, because a node cannot keep up. The other two values mean that no
 * job fails, but some read stale values or miss another job's write.
 */
export type Claim = 'right' | 'no failures' | 'overloaded' | 'stale values' | 'missed hand-overs'

/** Returns the claim that names an overload or the kind of stale data that the jobs read, or else `otherwise`. */
export function chooseClaim(jobs: readonly (WrongJobs & NodeLoads)[], otherwise: Claim): Claim {
  if (jobs.some((loads) => nameOverloadedNode(loads) !== null)) return 'overloaded'
  if (jobs.some(({ missedHandOver }) => missedHandOver > 0)) return 'missed hand-overs'
  return jobs.some(({ oldValue }) => oldValue > 0) ? 'stale values' : otherwise
}

export interface StripProps {
  readonly sweep: SweepData
  readonly answer: string
  readonly scale: LagScale
  readonly width: number
  readonly limit: Limit
  readonly claim: Claim
}

/**
 * Draws the chart of job outcomes by lag for one mitigation (`answer`). It is memoized, so that it is not redrawn when
 * the user drags the lag or a result for another mitigation arrives.
 */
export function Strip(props: StripProps): JSX.Element {
  const { sweep, answer, width } = props
  return useMemo(() => drawStrip(props), [sweep.answers[answer], answer, width, props.scale, props.limit, props.claim])
}

export function describeLimit(limit: Limit, claim: Claim): string {
  if (limit === null) return ''
  if (limit === 'unconfirmed') return 'safe lag unknown'
  if (limit === 0) return 'unsafe at any lag'
  if (claim === 'overloaded') return 'can overload a node'
  const upTo =
    limit === 'any'
      ? 'at any lag'
      : `up to ${limit * MICROS_PER_MS >= SEARCHED_LAG_MAX ? `at least ${limit / 1000} s` : formatLag(limit)}`
  if (claim === 'right') return `jobs work ${upTo}`
  return claim === 'no failures' ? `no failures ${upTo}` : `${claim}, but no failures ${upTo}`
}

function drawStrip({ sweep, answer, scale, width, limit, claim }: StripProps): JSX.Element {
  const { max, place } = scale
  const x = (lag: number): number => place(lag) * width
  const points = sweep.lags.map((lag) => {
    const figures = figuresAt(sweep, answer, lag)
    return { x: x(lag), ...(figures === null ? NONE : getShares(figures)) }
  })
  const fitting =
    textWidth(describeLimit(limit, claim), WORDS_SIZE) <= width || claim === 'right' || claim === 'overloaded'
      ? claim
      : 'no failures'
  // Omit the caption "at any lag" if the chart shows failures. The search for the limit simulates only a few jobs, so
  // the chart is more reliable.
  const words = limit === 'any' && points.some(({ failed }) => failed > 0) ? '' : describeLimit(limit, fitting)
  // Draw the line at the limit only if no job fails to the left of it. With a random lag, the axis shows the median, so
  // jobs can fail before the median reaches the limit.
  const hasLine =
    typeof limit === 'number' &&
    place(limit) >= LEFT_EDGE &&
    limit <= max &&
    points.every((point) => point.x >= x(limit) || point.failed === 0)
  const namesLimit = typeof limit === 'number' && claim !== 'overloaded'
  // The caption has its own SVG element, so that it can cover the line that marks the current lag.
  return (
    <>
      <svg class="strip caption" width={width} height={WORDS} aria-hidden="true">
        <text
          class={limit === 'any' ? 'never' : 'words'}
          y="10"
          {...placeCaption(words, namesLimit ? x(limit) : width)}
        >
          {words}
        </text>
      </svg>
      <svg
        class="strip"
        width={width}
        height={CHART}
        role="img"
        aria-label={words || 'Failed jobs and stale reads at each lag'}
      >
        <OutcomeAreas
          id={`strip-${answer.replaceAll('+', '-')}`}
          points={withStepsBetween(points)}
          top={0}
          height={CHART}
        />
        {hasLine ? <path class="limit" d={`M${x(limit)} 0V${CHART}`} /> : null}
      </svg>
    </>
  )
}

/**
 * Places a caption so that it ends at the position `end`, above the lags that it describes. A caption that is too long
 * for that starts at the left edge.
 */
const placeCaption = (words: string, end: number): { readonly x: number; readonly 'text-anchor': 'start' | 'end' } =>
  textWidth(words, WORDS_SIZE) <= end ? { x: end, 'text-anchor': 'end' } : { x: 0, 'text-anchor': 'start' }
