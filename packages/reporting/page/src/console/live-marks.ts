/** Draws the requests of the last seconds as marks on the lanes. Where marks would crowd, some are left out. */

import type { NodeId } from '@fourtwelve/protocol'
import type { Geometry } from '../timeline/geometry.ts'
import { MARK_SPACE } from '../timeline/marks.ts'
import { hasFailed, isOutdated, isRefused, type RecordedRequest, type Recording } from '../recording/recording.ts'

interface Refusal {
  readonly x: number
  readonly y: number
  readonly request: RecordedRequest
}

export interface LiveMarks {
  /** Each string of this interface is an SVG path. */
  readonly answered: string
  /** The lines from each request to its response, where they are long enough to see. */
  readonly waits: string
  readonly failed: string
  readonly stale: string
  /** The lines from each unanswered request to the right edge. */
  readonly open: string
  readonly rings: readonly { readonly x: number; readonly y: number }[]
  readonly refusals: readonly Refusal[]
}

const VISIBLE_WAIT = 6
const RING_SPACE = 10
/** A small mark within this many pixels of a large mark would be covered by it. */
const HIDDEN = 11

export const drawDiamond = (x: number, y: number): string => `M${x} ${y - 4.5}l4.5 4.5l-4.5 4.5l-4.5 -4.5z`

export function markRequests(recording: Recording, { lanes, x, timeAt, width }: Geometry, now: number): LiveMarks {
  const [answered, waits, failed, open]: [string[], string[], string[], string[]] = [[], [], [], []]
  const stale: string[] = []
  const rings: { x: number; y: number }[] = []
  const refusals: Refusal[] = []
  const from = timeAt(0)
  const last = new Map<string, number>()
  /** Reserves a position for a mark, unless the previous mark of its kind on this lane is closer than `space`. */
  const hasRoom = (kind: string, node: NodeId, at: number, space: number): boolean => {
    const key = `${kind} ${node}`
    if (at - (last.get(key) ?? -Infinity) < space) return false
    last.set(key, at)
    return true
  }
  for (const request of recording.requests) {
    const { node, began, ended } = request
    const isOpen = ended === null || ended > now
    if (began > now || (!isOpen && ended < from)) continue
    const lane = lanes.find((each) => each.node === node)
    if (lane === undefined) continue
    const y = lane.top + lane.height / 2
    const start = Math.round(x(began) * 2) / 2
    if (isOpen) {
      if (hasRoom('line', node, start, 1)) open.push(`M${Math.max(0, start)} ${y}H${width}`)
      if (start > 0 && hasRoom('ring', node, start, RING_SPACE)) rings.push({ x: start, y })
      continue
    }
    const end = Math.round(x(ended) * 2) / 2
    if (hasFailed(request)) {
      // A refusal without room for a large mark is treated like any other failure.
      if (isRefused(request) && hasRoom('refusal', node, end, MARK_SPACE)) refusals.push({ x: end, y, request })
      else if (end - (last.get(`refusal ${node}`) ?? -Infinity) > HIDDEN && hasRoom('failure', node, end, 2))
        failed.push(`M${end - 3} ${y - 3}l6 6m0 -6l-6 6`)
    } else if (isOutdated(request)) {
      if (hasRoom('stale', node, end, 2)) stale.push(drawDiamond(end, y))
    } else if (hasRoom('answer', node, end, 1)) {
      answered.push(end - start > VISIBLE_WAIT ? `M${start} ${y}h.1M${end} ${y}h.1` : `M${start} ${y}H${end + 0.1}`)
    }
    if (end - start > VISIBLE_WAIT && hasRoom('wait', node, end, 1)) waits.push(`M${start} ${y}H${end}`)
  }
  return {
    answered: answered.join(''),
    waits: waits.join(''),
    failed: failed.join(''),
    stale: stale.join(''),
    open: open.join(''),
    rings,
    refusals,
  }
}
