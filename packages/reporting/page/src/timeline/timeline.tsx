/**
 * The timeline of one job: a lane for each node, a line for each log entry, and the job's requests. See `story.ts` and
 * `threads.ts`.
 * Invariant: moving the time cursor renders only the components that read it as a signal.
 */

import type { ReadonlySignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { RecordedRequest, Recording } from '../recording/recording.ts'
import type { Geometry, Lane } from './geometry.ts'
import { MARK_RADIUS } from './marks.ts'
import { usePointedTime } from './pointed-time.ts'
import { Hatching, HEAD_WIDTH, LaneHead, MarkNote } from './shapes.tsx'
import { useStill, type StillProps } from './still.tsx'
import type { Story } from './story.ts'
import { darknessOf, missingAt, pathOf, type Thread } from './threads.ts'

export interface TimelineProps extends StillProps {
  /** The time cursor, in milliseconds of the run. */
  readonly cursor: ReadonlySignal<number>
  /** Moves the time cursor. Without this callback, the timeline ignores the pointer's position. */
  readonly onMove?: (time: number) => void
  /** The timeline's name for screen readers. */
  readonly label: string
  /** The request whose tooltip is shown. */
  readonly pointed?: RecordedRequest | null
  /**
   * Draws overlays, such as handles and brackets. While the pointer is over the lanes, `cursor` is the time under it.
   */
  readonly children?: (geometry: Geometry, story: Story, cursor: ReadonlySignal<number>) => JSX.Element | null
}

export function Timeline(props: TimelineProps): JSX.Element {
  const { recording, lag = null, heads = 'left', hasWords = true, label, id } = props
  const { cursor, listen } = usePointedTime(props.cursor, props.onMove)
  const { geometry, story, threads, allThreads, lanes, marks } = useStill(props)
  const pointed = story.marks.find(({ request }) => request === props.pointed)
  const left = heads === 'left' ? HEAD_WIDTH : 0
  const { width, height } = geometry
  return (
    <svg
      class="timeline"
      role="img"
      aria-label={label}
      width={width + left}
      height={height}
      viewBox={`${-left} 0 ${width + left} ${height}`}
      {...listen(geometry, story.marks)}
    >
      <defs>
        <clipPath id={`${id}-lanes`}>
          <rect x="0" y="0" width={width} height={height} />
        </clipPath>
        <clipPath id={`${id}-marks`}>
          <rect x={-MARK_RADIUS} y="0" width={width + MARK_RADIUS} height={height} />
        </clipPath>
        <Hatching id={id} />
      </defs>
      {heads === 'left' ? <LaneHeads lanes={geometry.lanes} recording={recording} cursor={cursor} lag={lag} /> : null}
      <g clip-path={`url(#${id}-lanes)`}>
        <path class="thread" d={allThreads} />
        {hasWords ? <MissingThreads threads={threads} cursor={cursor} /> : null}
        {lanes}
      </g>
      {hasWords ? <Cursor geometry={geometry} cursor={cursor} /> : null}
      {marks}
      {props.children?.(geometry, story, cursor) ?? null}
      {pointed === undefined ? null : <MarkNote mark={pointed} recording={recording} width={width} />}
    </svg>
  )
}

interface Moving {
  readonly cursor: ReadonlySignal<number>
}

type LaneHeadsProps = Moving & {
  readonly lanes: readonly Lane[]
  readonly recording: Recording
  readonly lag: number | null
}

const LaneHeads = ({ lanes, cursor, ...props }: LaneHeadsProps): JSX.Element => (
  <>
    {lanes.map((lane) => (
      <LaneHead key={lane.node} lane={lane} cursor={cursor.value} {...props} />
    ))}
  </>
)

/** Highlights the lines of the entries that standbys have not applied at the time cursor. */
function MissingThreads({ threads, cursor }: Moving & { readonly threads: readonly Thread[] }): JSX.Element {
  const missing = missingAt(threads, cursor.value)
  return <path class="thread missing" opacity={darknessOf(missing)} d={pathOf(missing)} />
}

const Cursor = ({ geometry: { x, bottom }, cursor }: Moving & { readonly geometry: Geometry }): JSX.Element => (
  <path class="cursor" d={`M${x(cursor.value)} 0V${bottom + 18}`} />
)
