/** Makes the time cursor follow the pointer. A click keeps the cursor at that time. */

import { useComputed, useSignal, type ReadonlySignal } from '@preact/signals'
import type { PointerEventHandler, MouseEventHandler } from 'preact'
import type { Geometry } from './geometry.ts'
import { MARK_RADIUS, type Mark } from './marks.ts'

interface PointedTime {
  /** The time to draw, in milliseconds of the run. */
  readonly cursor: ReadonlySignal<number>
  readonly listen: (geometry: Geometry, marks: readonly Mark[]) => Listeners
}

interface Listeners {
  readonly onPointerMove?: PointerEventHandler<SVGSVGElement>
  readonly onPointerLeave?: PointerEventHandler<SVGSVGElement>
  readonly onClick?: MouseEventHandler<SVGSVGElement>
}

/** Returns a cursor that follows the pointer, and otherwise shows `kept`. Without `onMove`, it always shows `kept`. */
export function usePointedTime(
  kept: ReadonlySignal<number>,
  onMove: ((time: number) => void) | undefined,
): PointedTime {
  /** The pointer's time applies only until `kept` changes, as it does during playback or with the keyboard. */
  const pointed = useSignal<{ readonly time: number; readonly kept: number } | null>(null)
  const cursor = useComputed(() => (pointed.value?.kept === kept.value ? pointed.value.time : kept.value))
  if (onMove === undefined) return { cursor, listen: () => ({}) }
  return {
    cursor,
    listen: (geometry, marks) => ({
      onPointerMove(event) {
        // Touch moves scroll the page, and moves with a pressed button drag a handle, so both are ignored.
        if (event.pointerType === 'touch' || event.buttons !== 0) return
        const time = timeUnder(event, geometry, marks)
        pointed.value = time === null ? null : { time, kept: kept.peek() }
      },
      onPointerLeave() {
        pointed.value = null
      },
      onClick(event) {
        const time = timeUnder(event, geometry, marks)
        if (time !== null && event.target instanceof Element && event.target.closest('.pill') === null) onMove(time)
      },
    }),
  }
}

/**
 * Returns the time under the pointer, or the start of the request whose mark is there. Returns null outside the lanes
 * and the axis. The axis counts, so that its handle stays under the pointer.
 */
function timeUnder(
  { clientX, clientY, currentTarget }: MouseEvent & { readonly currentTarget: SVGSVGElement },
  { lanes, height, width, timeAt }: Geometry,
  marks: readonly Mark[],
): number | null {
  const { right, top } = currentTarget.getBoundingClientRect()
  const [x, y] = [clientX - right + width, clientY - top]
  if (x < 0 || x > width || y < (lanes[0]?.top ?? 0) || y > height) return null
  const mark = marks.find((one) => Math.hypot(one.x - x, one.y - y) <= MARK_RADIUS)
  return mark?.request.began ?? timeAt(x)
}
