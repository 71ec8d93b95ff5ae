/** The state of a lag that the user can drag in several places: the summary, the timeline and the table. */

import { signal, type Signal } from '@preact/signals'
import type { PointerEventHandler } from 'preact'
import { createScale, findNearest, type LagScale } from './lag-scale.ts'

/** All lags are in milliseconds. */
export interface LagControl {
  readonly lag: Signal<number>
  readonly scale: Signal<LagScale>
  /** The pointer's position in pixels and the lag at the start of the current drag, or null if there is no drag. */
  readonly drag: Signal<{ readonly x: number; readonly lag: number } | null>
  /** Sets the lag to the nearest step of the scale. */
  setLag(lag: number): void
}

export function createLagControl(initial: number, first: LagScale = createScale(initial)): LagControl {
  const scale = signal(first)
  const lag = signal(initial)
  return {
    lag,
    scale,
    drag: signal(null),
    setLag: (value) => {
      lag.value = findNearest(scale.peek(), value)
    },
  }
}

interface DragProps {
  readonly onPointerDown: PointerEventHandler<Element>
  readonly onPointerMove: PointerEventHandler<Element>
  readonly onLostPointerCapture: PointerEventHandler<Element>
}

/**
 * Returns the pointer handlers for dragging a lag. `move` computes the lag after a distance in pixels. The start of the
 * drag is kept in `control`, because each new lag renders the handle again, with new handlers.
 */
export const dragLag = (control: LagControl, move: (lag: number, pixels: number) => number): DragProps => ({
  onPointerDown(event) {
    control.drag.value = { x: event.clientX, lag: control.lag.peek() }
    event.currentTarget.setPointerCapture(event.pointerId)
    event.preventDefault()
  },
  onPointerMove({ clientX }) {
    const from = control.drag.peek()
    if (from !== null) control.setLag(move(from.lag, clientX - from.x))
  },
  onLostPointerCapture() {
    control.drag.value = null
  },
})

/** Returns the pointer handlers for a handle whose whole scale is `width` pixels long. */
export const dragAlongScale = (control: LagControl, width: number): DragProps =>
  dragLag(control, (lag, pixels) => {
    const { place, lagAt } = control.scale.peek()
    return lagAt(place(lag) + pixels / width)
  })
