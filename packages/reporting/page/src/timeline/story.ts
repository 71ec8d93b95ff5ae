/**
 * Lays out one job on the timeline, which has a horizontal lane for each node. The job's requests become marks that are
 * joined by lines, its writes become flags, and the periods in which a standby lacks those writes become zones.
 */

import { dialectOf } from '@fourtwelve/protocol'
import {
  activeAt,
  appliedTime,
  downPeriods,
  listMissedWrites,
  requestsOf,
  writtenTime,
  type RecordedJob,
  type RecordedRequest,
  type Recording,
} from '../recording/recording.ts'
import { wayBetween, type Geometry, type Lane } from './geometry.ts'
import { stepLabels, zoneLabel } from './labels.ts'
import { placeMarks, type Flag, type Label, type Link, type Mark, type Zone, type ZoneKinds } from './marks.ts'
import { isLogin, stepsOf } from './steps.ts'
import { measurePennant } from './text-width.ts'

export interface Story {
  readonly marks: readonly Mark[]
  readonly flags: readonly Flag[]
  readonly zones: readonly Zone[]
  readonly links: readonly Link[]
  /** The text labels next to the marks, which say what the job does in each request. */
  readonly steps: readonly Label[]
}

/**
 * The minimum width, in pixels, of a zone (a period in which a standby lacks a write) that directly follows another
 * zone of the same node. A narrower one is not drawn.
 */
const ZONE_MIN = 4

const NO_STORY: Story = { marks: [], flags: [], zones: [], links: [], steps: [] }

export interface StoryOptions {
  readonly kinds: ZoneKinds
  /**
   * If set, log entries are drawn as reaching the standbys after this lag, for example while a new lag is still being
   * simulated. If null, the recorded arrival times are used.
   */
  readonly lag: number | null
  /** Whether to draw text labels. Small timelines have none. */
  readonly hasWords: boolean
}

export function tellStory(
  recording: Recording,
  job: RecordedJob | undefined,
  geometry: Geometry,
  { kinds, lag, hasWords }: StoryOptions,
): Story {
  if (job === undefined) return NO_STORY
  const requests = requestsOf(recording, job)
  const marks = placeMarks(stepsOf(requests), geometry)
  const flags = flagsOf(recording, requests, listMissedWrites(recording, job), geometry)
  const { behind, newToken } = dialectOf(recording)
  /**
   * Maps each node's lane to the x position up to which that node lacks an earlier write. The zone for a later write
   * starts only there, because until then the earlier missing write decides how the node responds.
   */
  const lacking = new Map<Lane, number>()
  const zones = flags.flatMap((flag): Zone[] => {
    const kind = flag.what === 'missed write' ? 'old' : kinds[flag.what]
    // Where a standby answers an unknown new token with 403, a client that sends the index of its login gets the status
    // for lag (412 or 429) instead, because the index is checked before the token.
    const refusal = flag.what === 'token' && newToken === 'denied' && kinds.write !== 'bad' ? 403 : behind.status
    const start = writtenTime(recording, flag.index)
    return geometry.lanes.flatMap((lane): Zone[] => {
      if (lane === flag.lane || start === null) return []
      const arrival = lag === null ? appliedTime(recording, lane.node, flag.index) : start + lag
      const to = arrival === null ? null : geometry.x(arrival)
      const from = Math.max(flag.x, lacking.get(lane) ?? 0)
      if (from === Infinity || (from > flag.x && (to ?? Infinity) - from < ZONE_MIN)) return []
      lacking.set(lane, to ?? Infinity)
      const zone = { kind, flag, lane, way: wayBetween(flag.lane, lane), from, to }
      return [{ ...zone, label: hasWords ? zoneLabel(zone, marks, geometry, refusal) : null }]
    })
  })
  const down = downPeriods(recording)
  const isActiveAt = ({ node }: Lane, x: number): boolean => {
    const time = geometry.timeAt(x)
    return (
      activeAt(recording, time) === node && !down.some((one) => one.node === node && one.from <= time && time < one.to)
    )
  }
  return {
    marks,
    flags,
    zones,
    links: linksOf(marks, geometry, recording),
    steps: hasWords ? stepLabels(marks, geometry, isActiveAt) : [],
  }
}

/**
 * Returns the flags that mark writes on the timeline: one for the job's token, one for each of its other writes, and
 * one for each write of another job that it `missed`.
 */
function flagsOf(
  recording: Recording,
  requests: readonly RecordedRequest[],
  missed: readonly RecordedRequest[],
  { x, lanes }: Geometry,
): readonly Flag[] {
  const writes = missed.length === 0 ? requests : [...missed, ...requests].toSorted((a, b) => a.wrote - b.wrote)
  const flags = writes.flatMap((request): Omit<Flag, 'text'>[] => {
    const time = writtenTime(recording, request.wrote)
    if (request.wrote === 0 || time === null || request.status >= 300) return []
    // A login that returns a batch token sometimes writes to storage, but it stores no token, so it gets no flag.
    if (isLogin(request) && !request.createsToken) return []
    const writer = activeAt(recording, time)
    const lane = lanes.find(({ node }) => node === writer)
    if (lane === undefined) return []
    const what = missed.includes(request) ? 'missed write' : request.createsToken ? 'token' : 'write'
    return [{ index: request.wrote, what, x: x(time), lane }]
  })
  return flags.map((flag, at) => {
    const before = flags[at - 1]
    const next = flags[at + 1]
    if (before !== undefined && flag.x - before.x < FLAGS_TOGETHER) return { ...flag, text: null }
    const own = flag.what === 'token' ? `token #${flag.index}` : flag.what
    const text = next !== undefined && next.x - flag.x < FLAGS_TOGETHER ? `${own}, ${next.what}` : own
    const room = flag.x - (before?.x ?? 0)
    const fitting = [text, flag.what].find((one) => measurePennant(one) <= room)
    return { ...flag, text: fitting ?? (flag.what === 'token' ? 'token' : 'write') }
  })
}

/**
 * The distance, in pixels, below which two flags on the timeline share one label. A flag's label extends to its left,
 * so it needs this much room.
 */
const FLAGS_TOGETHER = 80

/**
 * The minimum width, in pixels, of the line that shows a request waiting for its response. A shorter wait is not drawn.
 */
const WAIT_MIN = 3

function linksOf(marks: readonly Mark[], { x, lanes }: Geometry, recording: Recording): readonly Link[] {
  return marks.flatMap((mark, at): Link[] => {
    const { request, y, lane } = mark
    const ended = request.ended === null ? mark.x : x(request.ended)
    const answered = ended > mark.x + WAIT_MIN ? ended : mark.x
    const links: Link[] = []
    if (answered > mark.x)
      links.push({ kind: 'wait', isForwarded: mark.kind === 'fwd', path: `M${mark.x} ${y}H${answered}` })
    const active = lanes.find(({ node }) => node === activeAt(recording, request.began))
    if (mark.kind === 'fwd' && active !== undefined && active !== lane) {
      const edge = active.top > lane.top ? active.top : active.top + active.height
      links.push({ kind: 'forward', isForwarded: true, path: `M${mark.x} ${y}V${edge}` })
    }
    const next = marks[at + 1]
    if (next === undefined) return links
    const kind = next.request.attempt > 1 ? 'pause' : 'next'
    return [...links, { kind, isForwarded: false, path: `M${answered} ${y}L${next.x} ${next.y}` }]
  })
}
