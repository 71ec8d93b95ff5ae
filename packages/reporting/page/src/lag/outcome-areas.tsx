/** An area chart over the lag. Failed jobs are solid, and jobs that missed a write are hatched on top of them. */

import type { JSX } from 'preact'
import { countWrong, type WrongJobs } from '../frame/fates.ts'

/** The fields of WrongJobs are shares of all jobs here, from 0 to 1. */
export interface OutcomePoint extends WrongJobs {
  /** The horizontal position, in pixels. */
  readonly x: number
}

interface OutcomeAreasProps {
  readonly id: string
  readonly points: readonly OutcomePoint[]
  readonly top: number
  readonly height: number
}

/** More digits would only make the file larger. */
const round = (pixels: number): number => Math.round(pixels * 10) / 10

export function OutcomeAreas({ id, points, top, height }: OutcomeAreasProps): JSX.Element {
  const width = points.at(-1)?.x ?? 0
  const y = (share: number): number => round(top + height * (1 - share))
  const shape = (low: (point: OutcomePoint) => number, high: (point: OutcomePoint) => number): string => {
    const upper = points.map((point) => `${round(point.x)} ${y(high(point))}`)
    const lower = points.map((point) => `${round(point.x)} ${y(low(point))}`)
    return `M${[...upper, ...lower.toReversed()].join('L')}z`
  }
  return (
    <>
      <defs>
        <pattern id={id} width="4" height="4" patternUnits="userSpaceOnUse" patternTransform="rotate(-45)">
          <rect class="stripe old" width="2" height="4" />
        </pattern>
      </defs>
      <path class="base" d={`M0 ${top + height - 0.5}H${width}`} />
      <path fill={`url(#${id})`} d={shape(({ failed }) => failed, countWrong)} />
      <path
        class="failed"
        d={shape(
          () => 0,
          ({ failed }) => failed,
        )}
      />
    </>
  )
}

/** Turns the points into a step function, in which each value lasts until the next point. */
export const withStepsBetween = (points: readonly OutcomePoint[]): readonly OutcomePoint[] =>
  points.flatMap((point, at) => {
    const before = points[at - 1]
    return before === undefined ? [point] : [{ ...before, x: point.x }, point]
  })
