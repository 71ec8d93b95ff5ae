/** The lag as a word in a sentence that can be dragged. */

import type { ComponentChildren, JSX } from 'preact'
import { dragAlongScale, type LagControl } from './lag-control.ts'

/** The drag distance from no lag to the end of the scale. */
const PIXELS = 360

interface LagWordProps {
  readonly control: LagControl
  readonly children: ComponentChildren
}

export const LagWord = ({ control, children }: LagWordProps): JSX.Element => (
  <span class="lag-word" {...dragAlongScale(control, PIXELS)}>
    {children}
  </span>
)
