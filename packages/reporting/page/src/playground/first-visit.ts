/** On the first visit, animates the lag from 0 to its initial value, to show what dragging it does. */

import { readStored, store } from '../frame/stored.ts'
import type { Playground } from './store.ts'

const KEY = 'visited'
const DURATION_MS = 900

/** Skips the animation if the URL has a state, or if the user prefers reduced motion. */
export function showOnFirstVisit(state: Playground): void {
  const isMotionUnwanted = matchMedia('(prefers-reduced-motion: reduce)').matches
  if (location.hash !== '' || isMotionUnwanted || readStored(KEY) !== null) return
  store(KEY, 'yes')
  const { lag } = state.data.initial
  const stop = new AbortController()
  const end = (): void => {
    stop.abort()
    state.isShowing.value = false
  }
  /** A click or a key stops the animation at the lag that is shown. */
  for (const event of ['pointerdown', 'keydown'])
    addEventListener(event, end, { signal: stop.signal, capture: true, once: true })
  const began = performance.now()
  const step = (): void => {
    if (stop.signal.aborted) return
    const left = Math.max(0, 1 - (performance.now() - began) / DURATION_MS)
    state.setLag(lag * (1 - left ** 3))
    if (left === 0) end()
    else requestAnimationFrame(step)
  }
  state.isShowing.value = true
  step()
}
