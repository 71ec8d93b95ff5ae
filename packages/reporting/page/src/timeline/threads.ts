/** Draws each log entry as a line (a Thread) from the active node to a standby. The line's slant shows the lag. */

import { activeAt, activePeriods, appliedTime, lastWritten, type Recording } from '../recording/recording.ts'
import { wayBetween, type Geometry, type Lane, type Way } from './geometry.ts'

export interface Thread {
  /** The SVG path of the line. */
  readonly path: string
  /** When the entry was written and applied, in milliseconds of the run. `applied` is null if it never was. */
  readonly written: number
  readonly applied: number | null
}

export const pathOf = (threads: readonly Thread[]): string => threads.map(({ path }) => path).join('')

/** Returns the lines of the entries that are written but not yet applied at the time cursor. */
export const missingAt = (threads: readonly Thread[], cursor: number): readonly Thread[] =>
  threads.filter(({ written, applied }) => written <= cursor && (applied === null || applied > cursor))

const DARKEST = 0.5
const BRIGHTEST = 0.22
/** Above this number of highlighted lines, each line gets fainter. */
const MANY = 120

/** Returns an opacity that decreases with the number of lines, because many dark lines would hide the marks on them. */
export const darknessOf = ({ length }: readonly Thread[]): number =>
  Math.min(DARKEST, Math.max(BRIGHTEST, (DARKEST * MANY) / length))

/** More lines than this would merge into a gray area, so only every second, fourth, ... line is drawn then. */
const THREADS_MAX = 500

interface ThreadOptions {
  /** Draws every entry with this lag. Null draws the recorded times. */
  readonly lag?: number | null
  /** Returns the share of the way to its standby that is drawn for an unapplied entry of this age. */
  readonly progress?: (age: number) => number
  /** Lines are thinned out so that a standby has about this many at most. */
  readonly max?: number
}

export function drawThreads(
  recording: Recording,
  { lanes, x, timeAt, width }: Geometry,
  { lag = null, progress = () => UNFINISHED, max = THREADS_MAX }: ThreadOptions = {},
): readonly Thread[] {
  const { written, firstIndex } = recording
  const [from, to] = [timeAt(0), timeAt(width)]
  const threads: Thread[] = []
  const writers = new Set(activePeriods(recording, from, to).map(({ node }) => node))
  for (const lane of lanes.filter(({ node }) => writers.size > 1 || !writers.has(node))) {
    const first = firstVisible(recording, lane, from, lag)
    const last = lastWritten(recording, to)
    // The stride is a power of two, so that a live timeline keeps the same lines when a few entries are added.
    const stride = 2 ** Math.max(0, Math.ceil(Math.log2((last - first) / max)))
    for (let index = Math.ceil(first / stride) * stride; index <= last; index += stride) {
      const start = written[index - firstIndex]
      if (start === undefined) continue
      const writer = writerOf(recording, lanes, start)
      if (writer === undefined || writer === lane) continue
      const applied = lag === null ? appliedTime(recording, lane.node, index) : start + lag
      const way = wayBetween(writer, lane)
      const path =
        applied === null
          ? unfinishedThread(x(start), way, width, progress(to - start))
          : `M${round(x(start))} ${way.source}L${round(x(applied))} ${way.edge}`
      threads.push({ path, written: start, applied })
    }
  }
  return threads
}

const writerOf = (recording: Recording, lanes: readonly Lane[], time: number): Lane | undefined => {
  const node = activeAt(recording, time)
  return lanes.find((lane) => lane.node === node)
}

function firstVisible(recording: Recording, { node }: Lane, from: number, lag: number | null): number {
  if (lag !== null) return Math.max(recording.firstIndex, lastWritten(recording, from - lag))
  const through = recording.applied[node]?.findLast(([time]) => time <= from)?.[1] ?? 0
  return Math.max(recording.firstIndex, through + 1)
}

/**
 * Returns the line of an entry that was not applied. It ends at the right edge, at `share` of the way to the standby.
 */
const unfinishedThread = (start: number, { source, edge }: Way, width: number, share: number): string =>
  `M${round(start)} ${source}L${round(width)} ${round(source + (edge - source) * share)}`

/** By default, the line of an unapplied entry is drawn for this share of the way to its standby. */
const UNFINISHED = 0.8

/** Returns an SVG path with a tick for each log entry, on both edges of the active node's lane. */
export function drawTicks(recording: Recording, { lanes, x, timeAt, width }: Geometry): string {
  const [from, to] = [timeAt(0), timeAt(width)]
  return recording.written
    .filter((time) => time >= from && time <= to)
    .map((time) => {
      const lane = writerOf(recording, lanes, time)
      if (lane === undefined) return ''
      return `M${round(x(time))} ${lane.top}v${TICK}M${round(x(time))} ${lane.top + lane.height}v${-TICK}`
    })
    .join('')
}

const TICK = 4

const round = (length: number): number => Math.round(length * 10) / 10
