/**
 * Places the labels of a job's timeline. Invariant: labels of one kind neither overlap nor cross the timeline's edge.
 */

import type { Geometry, Lane } from './geometry.ts'
import { MARK_RADIUS, MARK_SPACE, type Label, type Mark, type Zone, type ZoneKind } from './marks.ts'
import { shorten, textWidth } from './text-width.ts'

const STEP_SIZE = 12.5
/** A step joins a label if it is closer than this many pixels to the label's first step. */
const STEPS_TOGETHER = 100
/** Labels that would be closer than this many pixels are joined, because they would read as one text. */
const STEP_GAP = 28
const STEP_SEPARATOR = ' → '
const STEPS_WIDTH = 560

interface StepLabel extends Label {
  readonly words: readonly string[]
  /** The x positions of the first and the last mark that the label describes. */
  readonly first: number
  readonly last: number
}

/** Whether the node of a lane is active at the position `x`. */
type IsActiveAt = (lane: Lane, x: number) => boolean

/** Steps share a label if they are close, or if their labels would overlap. */
export function stepLabels(marks: readonly Mark[], geometry: Geometry, isActiveAt: IsActiveAt): readonly Label[] {
  const { width, lanes } = geometry
  return lanes.flatMap((lane): Label[] => {
    const own = marks.filter((mark) => mark.lane === lane && mark.x <= width)
    const place = (words: readonly string[], first: number, last: number): StepLabel => ({
      words,
      first,
      last,
      ...placeStep(textOf(words, width), [first, last], lane, own, geometry, isActiveAt),
    })
    const labels: StepLabel[] = []
    for (const { x, words } of own) {
      let added = place([words], x, x)
      // A merged label can be long enough to overlap earlier labels, so merging repeats.
      while (labels.some((before) => belongTogether(before, added))) {
        const before = labels.pop()
        if (before !== undefined) added = place([...before.words, ...added.words], before.first, added.last)
      }
      labels.push(added)
    }
    return labels
  })
}

/** Joins steps, as in `logs in → tries again ×3`. If the text is too wide, its first steps are dropped. */
function textOf(words: readonly string[], width: number): string {
  const parts = words.flatMap((word, at) => {
    if (word === words[at - 1]) return []
    const end = words.findIndex((other, later) => later > at && other !== word)
    const times = (end < 0 ? words.length : end) - at
    return [times === 1 ? word : `${word} ×${times}`]
  })
  const room = Math.min(width - 24, STEPS_WIDTH)
  const join = (from: number): string => [...(from > 0 ? ['…'] : []), ...parts.slice(from)].join(STEP_SEPARATOR)
  let from = 0
  while (from < parts.length - 1 && textWidth(join(from), STEP_SIZE) > room) from += 1
  return shorten(join(from), STEP_SIZE, room)
}

const belongTogether = (before: StepLabel, { first, x, y }: StepLabel): boolean =>
  first - before.first < STEPS_TOGETHER || (y === before.y && Math.min(first, x) < before.x + before.width + STEP_GAP)

/**
 * Places a label next to its marks inside an active lane if it fits, or else outside the lane, left of the right edge.
 */
function placeStep(
  text: string,
  [first, last]: readonly [number, number],
  lane: Lane,
  marks: readonly Mark[],
  { width, lanes, namesAt }: Geometry,
  isActiveAt: IsActiveAt,
): Label {
  const own = textWidth(text, STEP_SIZE)
  const { top, height } = lane
  const inside = last + MARK_RADIUS + 6
  const next = Math.min(namesAt, ...marks.flatMap(({ x }) => (x > last ? [x - MARK_RADIUS] : [])))
  if (isActiveAt(lane, last) && isActiveAt(lane, inside + own) && inside + own + 4 <= next)
    return { text, x: inside, y: top + height / 2 + STEP_SIZE / 3, width: own, on: 'active' }
  const isAbove = lane === lanes[0] && !lane.isActive
  return {
    text,
    x: Math.max(2, Math.min(first - MARK_RADIUS, width - own - 4)),
    y: isAbove ? top - 7 : top + height + 15,
    width: own,
    on: isAbove || lane === lanes.at(-1) ? 'page' : 'threads',
  }
}

const ZONE_SIZE = 13
const ZONE_TEXTS: Readonly<Record<Exclude<ZoneKind, 'bad'>, string>> = { fwd: 'forwarded', old: 'stale read' }

/** Places a zone's label clear of its marks. If room is short, returns only the part before the colon, or null. */
export function zoneLabel(
  { kind, flag, lane, from, to }: Omit<Zone, 'label'>,
  marks: readonly Mark[],
  { namesAt }: Geometry,
  refusal: number,
): Label | null {
  const word = kind === 'bad' ? String(refusal) : ZONE_TEXTS[kind]
  const end = Math.min(to ?? namesAt, namesAt)
  const inside = marks.filter((mark) => mark.lane === lane && mark.x > from - MARK_RADIUS && mark.x < end + MARK_RADIUS)
  const [first, second] = inside
  const x = first !== undefined && first.x < from + MARK_SPACE * 2 ? first.x + MARK_RADIUS + 8 : from + 8
  const until = (first !== undefined && first.x > x ? first : second)?.x ?? Infinity
  const room = Math.min(end, until - MARK_RADIUS) - x - 4
  const whole = `${word}: ${flag.what === 'token' ? 'token' : 'write'} not here yet`
  const text = [whole, word].find((one) => textWidth(one, ZONE_SIZE) <= room)
  if (text === undefined) return null
  return { text, x, y: lane.top + lane.height / 2 + ZONE_SIZE / 3, width: textWidth(text, ZONE_SIZE), on: 'standby' }
}
