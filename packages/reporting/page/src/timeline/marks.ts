/** The requests of a job as marks on the lanes. Invariant: marks in one lane are at least MARK_SPACE apart. */

import type { Geometry, Lane, Way } from './geometry.ts'
import type { Step } from './steps.ts'

/** What happens to a request on a lagging standby: it is refused (`bad`), forwarded (`fwd`) or a stale read (`old`). */
export type ZoneKind = 'bad' | 'fwd' | 'old'

/** Says how a standby treats a job's requests while it lacks the job's token, and while it lacks the job's write. */
export interface ZoneKinds {
  readonly token: ZoneKind
  readonly write: ZoneKind
}

export interface Mark extends Step {
  readonly x: number
  readonly y: number
  readonly lane: Lane
}

/** An entry that the job wrote, or one of another job that it missed. */
export interface Flag {
  readonly index: number
  readonly what: 'token' | 'write' | 'missed write'
  readonly x: number
  /** The lane of the node that wrote the entry. */
  readonly lane: Lane
  /** The flag's text, or null if the previous flag is too close. */
  readonly text: string | null
}

/** A hatched part of a standby's lane, during which the standby lacks the log entry in `flag`. */
export interface Zone {
  readonly kind: ZoneKind
  readonly flag: Flag
  readonly lane: Lane
  /** Where the line of the entry starts and ends. */
  readonly way: Way
  /** The x position at which the zone starts. This is right of the flag if another entry's zone lasts until there. */
  readonly from: number
  /** The x position at which the zone ends, or null if the standby never applies the entry in the recording. */
  readonly to: number | null
  readonly label: Label | null
}

export interface Label {
  readonly text: string
  readonly x: number
  readonly y: number
  readonly width: number
  /** The background on which the label is drawn. */
  readonly on: 'page' | 'threads' | 'active' | 'standby'
}

/**
 * A line in a job's timeline. It shows the wait for a response (`wait`), the way to the next request (`next`), the
 * pause before a retry (`pause`), or forwarding to the active node (`forward`).
 */
export interface Link {
  readonly kind: 'wait' | 'next' | 'pause' | 'forward'
  readonly isForwarded: boolean
  readonly path: string
}

export const MARK_SPACE = 17
/** Consecutive marks on different lanes are aligned vertically if they are closer than this many pixels. */
const MARK_ALIGNED = 5
export const MARK_RADIUS = 8

export function placeMarks(steps: readonly Step[], { lanes, x }: Geometry): readonly Mark[] {
  const marks: Mark[] = []
  for (const step of steps) {
    const lane = lanes.find(({ node }) => node === step.request.node)
    if (lane === undefined) continue
    const wanted = x(step.request.began)
    const before = marks.findLast((mark) => mark.lane === lane)
    const [last] = marks.slice(-1)
    const aligned =
      last !== undefined && last.lane !== lane && Math.abs(last.x - wanted) < MARK_ALIGNED ? last.x : wanted
    marks.push({
      ...step,
      x: before === undefined ? aligned : Math.max(aligned, before.x + MARK_SPACE),
      y: lane.top + lane.height / 2,
      lane,
    })
  }
  return marks
}
