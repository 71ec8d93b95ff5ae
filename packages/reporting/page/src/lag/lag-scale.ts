/**
 * Defines the scale of the page's draggable lag handle, which is chosen to fit the initial lag. All lags are in
 * milliseconds.
 */

import { bisectRight, quantileSorted } from 'd3-array'

/**
 * The highest lag on the default scale, in milliseconds. For a longer initial lag, the scale ends at a multiple of this
 * value.
 */
const USUAL_END = 6_000
const STEPS = 60
const TICKS = 6
const STEPS_WITH_SHIFT = 5
/**
 * An initial lag above 0 and below this many milliseconds gets a logarithmic scale, because it would fall within the
 * first few pixels of a linear one.
 */
const SHORT_LAG = 500

/**
 * The lags on the logarithmic scale, ten for each power of ten. They extend as far as the default scale, so that the
 * user can still see what a stall of several seconds would do.
 */
const LOGARITHMIC_STEPS: readonly number[] = [
  0,
  ...[1, 10, 100, 1000].flatMap((unit) =>
    [10, 12, 15, 20, 25, 30, 40, 50, 60, 80].map((tenths) => (tenths * unit) / 10),
  ),
].filter((lag) => lag <= USUAL_END)

export interface LagScale {
  /**
   * All lags that the handle can be set to, in increasing order. They include the lag that the scale was created for.
   */
  readonly lags: readonly number[]
  readonly max: number
  /** The lags that are labeled on the axis. */
  readonly ticks: readonly number[]
  /** Returns the position of a lag on the scale, from 0 at the left end to 1 at the right end. */
  readonly place: (lag: number) => number
  readonly lagAt: (place: number) => number
}

export function createScale(lag: number): LagScale {
  const max = USUAL_END * Math.max(1, Math.ceil(lag / USUAL_END))
  const divide = (parts: number): readonly number[] => Array.from({ length: parts + 1 }, (_, at) => (at * max) / parts)
  const isShort = lag > 0 && lag < SHORT_LAG
  const steps = isShort ? LOGARITHMIC_STEPS : divide(STEPS)
  return {
    lags: steps.includes(lag) ? steps : [...steps, lag].toSorted((a, b) => a - b),
    max,
    ticks: isShort ? [0, 5, 30, 200, 1000, max] : divide(TICKS),
    place(one) {
      const at = Math.min(steps.length - 1, bisectRight(steps, one)) - 1
      const [low = 0, high = max] = [steps[at], steps[at + 1]]
      return Math.min(1, (at + (one - low) / (high - low)) / (steps.length - 1))
    },
    lagAt: (at) => quantileSorted([...steps], at) ?? 0,
  }
}

/** The default scale, which the playground uses for its built-in job. It goes from 0 to 6 s in steps of 100 ms. */
export const USUAL_SCALE: LagScale = createScale(0)

/** Returns `scale` if the lag is one of its values, and otherwise a new scale that includes the lag. */
export const refitScale = (scale: LagScale, lag: number): LagScale =>
  scale.lags.includes(lag) ? scale : createScale(lag)

export const findNearest = ({ lags }: LagScale, lag: number): number =>
  lags.reduce((nearest, one) => (Math.abs(one - lag) <= Math.abs(nearest - lag) ? one : nearest))

/**
 * Returns the lag after a key press on the lag handle. Arrow keys move by one step, or by five with Shift. Home and End
 * move to the ends of the scale. Returns null for any other key.
 */
export function lagAfterKey(
  { key, shiftKey }: Pick<KeyboardEvent, 'key' | 'shiftKey'>,
  lag: number,
  scale: LagScale,
): number | null {
  const { lags, max } = scale
  const at = lags.indexOf(findNearest(scale, lag))
  const step = shiftKey ? STEPS_WITH_SHIFT : 1
  switch (key) {
    case 'ArrowRight':
    case 'ArrowUp':
      return lags[at + step] ?? max
    case 'ArrowLeft':
    case 'ArrowDown':
      return lags[at - step] ?? 0
    case 'Home':
      return 0
    case 'End':
      return max
    default:
      return null
  }
}
