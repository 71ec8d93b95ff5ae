/** The space bar starts and stops the playback of a timeline, at real speed from the time cursor. */

export interface Playback {
  /** All times are in milliseconds of the run. */
  readonly cursor: () => number
  readonly end: () => number
  /** The times of the job's steps. With `prefers-reduced-motion`, the cursor jumps from one to the next. */
  readonly steps: () => readonly number[]
  readonly moveTo: (time: number) => void
}

/** Selects the elements that use the space bar themselves. Our sliders are buttons, but do not use it. */
const USES_SPACE = 'a, button:not([role=slider]), summary, select, textarea, input:not([type=radio], [type=range])'

/** Returns a function that gives Space its usual meaning again. */
export function playWithSpace({ cursor, end, steps, moveTo }: Playback): () => void {
  let frame: number | null = null
  const stop = (): void => {
    if (frame !== null) cancelAnimationFrame(frame)
    frame = null
  }
  const play = (): void => {
    const jumps = matchMedia('(prefers-reduced-motion: reduce)').matches ? [cursor(), ...steps()] : null
    const offset = cursor() - performance.now()
    const draw = (): void => {
      const time = Math.min(end(), offset + performance.now())
      const shown = jumps === null ? time : Math.max(...jumps.filter((one) => one <= time))
      if (shown !== cursor()) moveTo(shown)
      if (time < end()) frame = requestAnimationFrame(draw)
      else stop()
    }
    draw()
  }
  const onKey = (event: KeyboardEvent): void => {
    const wasPlaying = frame !== null
    stop()
    if (event.key !== ' ' || (event.target instanceof Element && event.target.closest(USES_SPACE) !== null)) return
    // By default, the space bar scrolls the page.
    event.preventDefault()
    if (!wasPlaying && !event.repeat) play()
  }
  addEventListener('pointerdown', stop)
  addEventListener('keydown', onKey)
  return () => {
    stop()
    removeEventListener('pointerdown', stop)
    removeEventListener('keydown', onKey)
  }
}
