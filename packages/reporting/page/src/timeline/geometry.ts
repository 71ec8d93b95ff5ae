/** Computes the positions of lanes and times in a timeline. All lengths are in pixels. */

import type { NodeId } from '@fourtwelve/protocol'

export interface TimelineSize {
  /** The width of the lanes, without the labels to their left. */
  readonly width: number
  readonly top: number
  readonly lane: number
  readonly gap: number
  readonly axis: number
  /** Room for the names of the nodes at the right end of their lanes. */
  readonly names: number
}

export const DESKTOP: Omit<TimelineSize, 'width'> = { top: 22, lane: 34, gap: 68, axis: 46, names: 0 }
export const PHONE: Omit<TimelineSize, 'width'> = { top: 22, lane: 26, gap: 52, axis: 46, names: 74 }
export const REPORT: Omit<TimelineSize, 'width'> = { top: 22, lane: 40, gap: 80, axis: 66, names: 0 }
export const SMALL: Omit<TimelineSize, 'width'> = { top: 0, lane: 13, gap: 19, axis: 0, names: 0 }

/** With more than two standbys, all are drawn below the active node, with the sizes of MANY or VERY_MANY. */
const MANY = { lane: 26, gap: 46 }
const VERY_MANY = { lane: 18, gap: 24 }
const STANDBYS_IN_ROOM = 5
/** The space for the flags of the active node, if its lane is the top one. */
const FLAG_ROOM = 30
/** The gap between a lane and the rule from which the entry lines of the next standby start. */
const EDGE_SPACE = 4

export interface Lane {
  readonly node: NodeId
  /** Whether the lanes are arranged around this node as the active one. */
  readonly isActive: boolean
  readonly top: number
  readonly height: number
  /**
   * The lines of this lane's log entries run from the height `source` to `edge`. For the active node, both are equal.
   */
  readonly source: number
  readonly edge: number
  /** Whether the entry lines start at a separate rule, because the standby is not next to the active node. */
  readonly hasOwnSource: boolean
}

export interface Geometry {
  readonly lanes: readonly Lane[]
  readonly width: number
  /** Where the names of the nodes begin. */
  readonly namesAt: number
  /** The lower edge of the last lane, above the time axis. */
  readonly bottom: number
  readonly height: number
  readonly x: (time: number) => number
  readonly timeAt: (x: number) => number
}

export interface TimeWindow {
  readonly from: number
  readonly to: number
}

export function createGeometry(
  nodes: readonly NodeId[],
  active: NodeId,
  { from, to }: TimeWindow,
  size: TimelineSize,
): Geometry {
  const lanes = nodes.length <= 3 ? besideActive(nodes, active, size) : belowActive(nodes, active, size)
  const bottom = Math.max(...lanes.map(({ top, height }) => top + height))
  return {
    lanes,
    width: size.width,
    namesAt: size.width - size.names,
    bottom,
    height: bottom + size.axis,
    x: (time) => ((time - from) / (to - from)) * size.width,
    timeAt: (x) => from + (x / size.width) * (to - from),
  }
}

/** Where the lines of log entries to a lane start and end, in pixels from the top. */
export interface Way {
  readonly source: number
  readonly edge: number
}

/** Returns where an entry's line runs from its writer to a lane. After an election, the writer is on another lane. */
export function wayBetween(writer: Lane, lane: Lane): Way {
  if (writer.isActive || lane.hasOwnSource) return lane
  return writer.top < lane.top
    ? { source: writer.top + writer.height, edge: lane.top }
    : { source: writer.top, edge: lane.top + lane.height }
}

function besideActive(nodes: readonly NodeId[], active: NodeId, { top, lane, gap }: TimelineSize): readonly Lane[] {
  const standbys = nodes.filter((node) => node !== active)
  const [above, below] = standbys.length === 2 ? standbys : [undefined, standbys[0]]
  const activeTop = above === undefined ? Math.max(top, FLAG_ROOM) : top + lane + gap
  const activeBottom = activeTop + lane
  const standby = (node: NodeId, at: number, source: number, edge: number): Lane => ({
    node,
    isActive: false,
    top: at,
    height: lane,
    source,
    edge,
    hasOwnSource: false,
  })
  return [
    ...(above === undefined ? [] : [standby(above, top, activeTop, top + lane)]),
    {
      node: active,
      isActive: true,
      top: activeTop,
      height: lane,
      source: activeTop,
      edge: activeTop,
      hasOwnSource: false,
    },
    ...(below === undefined ? [] : [standby(below, activeBottom + gap, activeBottom, activeBottom + gap)]),
  ]
}

function belowActive(nodes: readonly NodeId[], active: NodeId, size: TimelineSize): readonly Lane[] {
  const top = Math.max(size.top, FLAG_ROOM)
  const standbys = nodes.filter((node) => node !== active)
  const { lane, gap } = standbys.length <= STANDBYS_IN_ROOM ? MANY : VERY_MANY
  return [
    { node: active, isActive: true, top, height: lane, source: top, edge: top, hasOwnSource: false },
    ...standbys.map((node, at): Lane => {
      const laneTop = top + (at + 1) * (lane + gap)
      return {
        node,
        isActive: false,
        top: laneTop,
        height: lane,
        source: laneTop - gap + (at === 0 ? 0 : EDGE_SPACE),
        edge: laneTop,
        hasOwnSource: at > 0,
      }
    }),
  ]
}
