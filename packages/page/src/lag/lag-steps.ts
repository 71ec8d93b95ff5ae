/** What handles and keys can set: a lag from 0 to the end of a scale, in equal steps. All lags are in milliseconds. */

/** The end of the usual scale. */
export const LAG_MAX = 6_000
/** Where a handle is for the lag `raft`: an entry waits for the next one, or for a timeout of the leader. */
export const RAFT_LAG_MS = 100
const STEPS = 60
const STEPS_WITH_SHIFT = 5

/** The end of the scale for a lag: 6 s, 12 s, 18 s, ... */
export const scaleFor = (lag: number): number => LAG_MAX * Math.max(1, Math.ceil(lag / LAG_MAX))

export const stepOf = (max: number): number => max / STEPS

/** All that a handle can have. */
export const lagsUpTo = (max: number): readonly number[] =>
  Array.from({ length: STEPS + 1 }, (_, at) => at * stepOf(max))

/** The nearest lag that a handle can have. */
export const clampLag = (lag: number, max: number = LAG_MAX): number =>
  Math.min(max, Math.max(0, Math.round(lag / stepOf(max)) * stepOf(max)))

/** Arrow keys move by a step, and by five with Shift. Null for a key that does not change the lag. */
export function lagAfterKey({ key, shiftKey }: KeyboardEvent, lag: number, max: number = LAG_MAX): number | null {
  const step = stepOf(max) * (shiftKey ? STEPS_WITH_SHIFT : 1)
  switch (key) {
    case 'ArrowRight':
    case 'ArrowUp':
      return clampLag(lag + step, max)
    case 'ArrowLeft':
    case 'ArrowDown':
      return clampLag(lag - step, max)
    case 'Home':
      return 0
    case 'End':
      return max
    default:
      return null
  }
}
