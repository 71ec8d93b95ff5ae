/**
 * The parts of a timeline that do not move with the time cursor. They are memoized, so that the cursor stays responsive
 * in a run with thousands of requests.
 */

import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { activeAt, type RecordedJob, type RecordedRequest, type Recording } from '../recording/recording.ts'
import { createGeometry, type Geometry, type TimelineSize, type TimeWindow } from './geometry.ts'
import { LaneName, Lanes } from './lanes.tsx'
import { MARK_RADIUS, type ZoneKinds } from './marks.ts'
import { FlagShape, MarkShape, Others, ZoneShape } from './shapes.tsx'
import { tellStory, type Story } from './story.ts'
import { drawThreads, drawTicks, pathOf, type Thread } from './threads.ts'

export interface StillProps {
  readonly recording: Recording
  readonly job: RecordedJob | undefined
  readonly window: TimeWindow
  readonly size: TimelineSize
  readonly kinds: ZoneKinds
  /** A lag in milliseconds to draw instead of the recorded one, for example while that lag is being simulated. */
  readonly lag?: number | null
  /** Where the names of the nodes are drawn: left of their lanes, inside them, or nowhere. */
  readonly heads?: 'left' | 'inside' | 'none'
  readonly hasWords?: boolean
  /** Whether the requests of all other jobs are drawn as small marks. */
  readonly hasOthers?: boolean
  readonly id: string
  /**
   * Is called when the pointer enters or leaves a mark. The drawing is memoized, so it may call an earlier callback.
   */
  readonly onPoint?: (request: RecordedRequest | null) => void
}

interface Still {
  readonly geometry: Geometry
  readonly story: Story
  readonly threads: readonly Thread[]
  readonly allThreads: string
  /** The layer above the lines of log entries and below the cursor. */
  readonly lanes: JSX.Element
  /** The layer above the cursor. */
  readonly marks: JSX.Element
}

/** Memoizes the static parts of a timeline, so that Preact skips them when it renders again. */
export function useStill(props: StillProps): Still {
  const { recording, job, size, kinds, lag, heads, hasWords, hasOthers, id } = props
  const { from, to } = props.window
  return useMemo(
    () => drawStill(props),
    [recording, job, from, to, kinds.token, kinds.write, lag, heads, hasWords, hasOthers, id, ...Object.values(size)],
  )
}

const SMALL_THREADS_MAX = 100

function drawStill(props: StillProps): Still {
  const { recording, job, window, size, kinds, lag = null, heads, hasWords = true, hasOthers = false, id } = props
  const geometry = createGeometry(recording.nodes, activeAt(recording, window.from), window, size)
  const story = tellStory(recording, job, geometry, { kinds, lag, hasWords })
  const threads = drawThreads(recording, geometry, hasWords ? { lag } : { lag, max: SMALL_THREADS_MAX })
  const { width } = geometry
  const lanes = (
    <>
      {/* Threads next to those of the job would blur them. */}
      {story.zones.map(({ flag, way, to, lane }) => (
        <path
          key={`${lane.node} ${flag.index}`}
          class="halo"
          d={`M${flag.x} ${way.source}L${to ?? width} ${way.edge}`}
        />
      ))}
      <Lanes geometry={geometry} recording={recording} window={window} />
      {hasWords ? <path class="tick" d={drawTicks(recording, geometry)} /> : null}
      {story.zones.toReversed().map((zone) => (
        <ZoneShape key={`${zone.lane.node} ${zone.flag.index}`} zone={zone} width={width} id={id} />
      ))}
      {hasOthers ? <Others recording={recording} job={job} geometry={geometry} /> : null}
    </>
  )
  const marks = (
    <>
      {hasWords ? story.flags.map((flag) => <FlagShape key={flag.index} flag={flag} />) : null}
      {heads === 'inside'
        ? geometry.lanes
            .filter(
              (lane) => !story.marks.some((mark) => mark.lane === lane && mark.x + MARK_RADIUS > geometry.namesAt),
            )
            .map((lane) => <LaneName key={lane.node} lane={lane} geometry={geometry} recording={recording} />)
        : null}
      <g clip-path={`url(#${id}-marks)`}>
        {story.links.map(({ kind, isForwarded, path }, at) => (
          <path key={at} class={`link ${kind}${isForwarded ? ' forwarded' : ''}`} d={path} />
        ))}
      </g>
      {story.zones.map(({ label: words, kind, lane, flag }) =>
        words === null ? null : (
          <g key={`${lane.node} ${flag.index} label`}>
            <rect class="behind-words" x={words.x - 3} y={words.y - 13} width={words.width + 6} height="17" />
            <text class={`zone-words ${kind}`} x={words.x} y={words.y}>
              {words.text}
            </text>
          </g>
        ),
      )}
      {story.marks
        .filter(({ x }) => x <= width)
        .map((mark) => (
          <MarkShape
            key={`${mark.request.operation} ${mark.request.attempt} ${mark.request.began}`}
            mark={mark}
            isSmall={!hasWords}
            onPoint={props.onPoint}
          />
        ))}
      {story.steps.map(({ text, x, y, width: own, on }) => (
        <g key={`${x} ${y}`}>
          {on === 'page' ? null : <rect class={`behind-step ${on}`} x={x - 3} y={y - 12} width={own + 6} height="16" />}
          <text class={on === 'active' ? 'step on-active' : 'step'} x={x} y={y}>
            {text}
          </text>
        </g>
      ))}
    </>
  )
  return { geometry, story, threads, allThreads: pathOf(threads), lanes, marks }
}
