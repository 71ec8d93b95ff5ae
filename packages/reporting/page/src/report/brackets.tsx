/** Faults, as brackets below the lanes of their nodes. */

import type { JSX } from 'preact'
import { formatTime } from '../frame/format.ts'
import type { Geometry } from '../timeline/geometry.ts'
import { FLAG_WIDTH, flagTop } from '../timeline/shapes.tsx'
import type { Story } from '../timeline/story.ts'
import { textWidth } from '../timeline/text-width.ts'
import type { Recording } from '../recording/recording.ts'
import { lastingFaults } from './lasting-faults.ts'

const SIZE = 12.5
/** The gap between a bracket and its label, in pixels. */
const SPACE = 6

interface Bracket {
  readonly left: number
  readonly right: number
  readonly y: number
  /** The label, or null if there is no room for it. */
  readonly text: string | null
  readonly textAt: number
}

interface Box {
  readonly left: number
  readonly right: number
  /** The vertical position of the box's center. */
  readonly y: number
}

const overlap = (a: Box, b: Box): boolean => Math.abs(a.y - b.y) < LINE && a.left < b.right && b.left < a.right
const LINE = 17

/**
 * A bracket is tried at these distances below its lane: directly below it, and below the labels of steps. Under the
 * last lane, it always goes below those labels.
 */
const OFFSETS = [17, 35]
const BELOW_LAST = [30]

function placeBrackets(recording: Recording, geometry: Geometry, story: Story): readonly Bracket[] {
  const taken: Box[] = [
    ...story.steps.map(({ x, y, width }) => ({ left: x - 4, right: x + width + 4, y: y - 4 })),
    ...story.flags.map(({ x, lane }) => ({ left: x - FLAG_WIDTH, right: x, y: flagTop(lane) + 8 })),
  ]
  return lastingFaults(recording).flatMap(({ node, began, ended, present }): Bracket[] => {
    const lane = geometry.lanes.find((one) => one.node === node)
    if (lane === undefined) return []
    const [left, right] = [Math.max(0, geometry.x(began)), Math.min(geometry.width, geometry.x(ended))]
    if (right <= left) return []
    const text = `${node} ${present} for ${formatTime(Math.round(ended - began))}`
    const textAt = placeText(left, right, textWidth(text, SIZE), geometry)
    const offsets = lane === geometry.lanes.at(-1) ? BELOW_LAST : OFFSETS
    const boxes = offsets.map((offset) => ({
      left: Math.min(left, textAt),
      right: Math.max(right, textAt + textWidth(text, SIZE)),
      y: lane.top + lane.height + offset,
    }))
    const free = boxes.find((box) => textAt >= 0 && !taken.some((other) => overlap(box, other)))
    const y = (free ?? boxes[0])?.y ?? 0
    if (free !== undefined) taken.push(free)
    return [{ left, right, y, text: free === undefined ? null : text, textAt }]
  })
}

/** Returns the x position of a label: centered in its bracket, or beside it if the bracket is too short. */
function placeText(left: number, right: number, own: number, { width }: Geometry): number {
  if (right - left >= own + 4 * SPACE) return (left + right - own) / 2
  return right + SPACE + own <= width ? right + SPACE : left - SPACE - own
}

interface BracketsProps {
  readonly recording: Recording
  readonly geometry: Geometry
  readonly story: Story
}

export function Brackets({ recording, geometry, story }: BracketsProps): JSX.Element {
  return (
    <>
      {placeBrackets(recording, geometry, story).map(({ left, right, y, text, textAt }) => (
        <g key={`${y} ${left}`} class="bracket">
          <path d={`M${left} ${y - 5}v5H${right}v-5`} />
          {text === null ? null : (
            <>
              <rect class="behind-note" x={textAt - 4} y={y - 9} width={textWidth(text, SIZE) + 8} height="18" />
              <text x={textAt} y={y + 4}>
                {text}
              </text>
            </>
          )}
        </g>
      ))}
    </>
  )
}
