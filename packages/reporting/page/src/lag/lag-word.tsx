/** The lag as a word in a sentence that can be dragged. */

import type { JSX } from 'preact'
import { keepUnits } from '../frame/keep-units.tsx'
import { dragAlongScale, type LagControl } from './lag-control.ts'

/** The drag distance from no lag to the end of the scale. */
const PIXELS = 360

interface LagWordProps {
  readonly control: LagControl
  readonly children: string
}

export const LagWord = ({ control, children }: LagWordProps): JSX.Element => (
  <span class="lag-word" {...dragAlongScale(control, PIXELS)}>
    {keepUnits(children)}
  </span>
)
