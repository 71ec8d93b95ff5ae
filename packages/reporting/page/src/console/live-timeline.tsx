/** The last seconds of the cluster: the log, its way to each standby, and the requests. The right edge is now. */

import type { ClusterStatus } from '@fourtwelve/runtime-contract'
import type { JSX } from 'preact'
import { createGeometry, DESKTOP, PHONE, type Geometry } from '../timeline/geometry.ts'
import { HEAD_WIDTH, LaneHead } from '../timeline/shapes.tsx'
import { drawThreads, drawTicks, missingAt, pathOf } from '../timeline/threads.ts'
import { activeAt, isRefused, lastWritten, type RecordedRequest, type Recording } from '../recording/recording.ts'
import { activeSpans, stopsOf } from './lane-states.ts'
import { markRequests } from './live-marks.ts'
import { roleOf } from './node-role.ts'

/** The time that the timeline shows. It reaches a little beyond the last label of the axis, at 7 s. */
const WINDOW_MS = 7_300
const LIVE = { ...DESKTOP, top: 4, lane: 40, gap: 76, axis: 54 }
const LIVE_PHONE = { ...PHONE, top: 18 }
const PHONE_WIDTH = 700

export interface LiveTimelineProps {
  readonly recording: Recording
  readonly status: ClusterStatus
  readonly hasPlainStandbys: boolean
  readonly now: number
  /** Seconds since the connection was lost, or null. */
  readonly lost: number | null
  readonly width: number
  readonly label: string
}

export function LiveTimeline({
  recording,
  status,
  hasPlainStandbys,
  now,
  lost,
  width,
  label,
}: LiveTimelineProps): JSX.Element {
  const isPhone = width <= PHONE_WIDTH
  const left = isPhone ? 0 : HEAD_WIDTH
  const size = { ...(isPhone ? LIVE_PHONE : LIVE), width: width - left }
  const geometry = createGeometry(recording.nodes, activeAt(recording, now), { from: now - WINDOW_MS, to: now }, size)
  const { lanes, bottom, height } = geometry
  const own = sinceElection(recording, now)
  const threads = drawThreads(own, geometry, { progress: fanOut })
  const missing = missingAt(threads, now)
  return (
    <svg
      class="timeline live"
      role="img"
      aria-label={label}
      width={width}
      height={height}
      viewBox={`${-left} 0 ${width} ${height}`}
    >
      <defs>
        <clipPath id="live-lanes">
          <rect width={size.width} height={height} />
        </clipPath>
      </defs>
      {isPhone
        ? null
        : lanes.map((lane) => {
            const node = status.nodes.find((each) => each.node === lane.node)
            const role = node === undefined ? {} : { role: roleOf(node, lane.isActive, hasPlainStandbys) }
            return <LaneHead key={lane.node} lane={lane} recording={recording} cursor={now} lag={null} {...role} />
          })}
      <g clip-path="url(#live-lanes)">
        <path class="thread" d={pathOf(threads)} />
        <path class="thread missing" d={pathOf(missing)} stroke-opacity={fanOpacity(missing.length)} />
        <Lanes recording={recording} status={status} geometry={geometry} now={now} />
        <path class="tick" d={drawTicks(own, geometry)} />
      </g>
      <Requests recording={recording} geometry={geometry} now={now} />
      <path class="cursor" d={`M${size.width} 0V${bottom + 26}`} />
      {isPhone
        ? lanes.map(({ node, isActive, top }) => (
            <text key={node} class="inside above" x="0" y={top - 5}>
              {node} {isActive ? 'active' : 'standby'}
            </text>
          ))
        : null}
      <Axis geometry={geometry} now={now} lost={lost} isPhone={isPhone} />
    </svg>
  )
}

/** Returns how far toward its standby an unapplied entry of this age is drawn. Old entries converge like a fan. */
const fanOut = (age: number): number => FAN_END * (1 - Math.exp(-age / FAN_MS))
const FAN_END = 0.84
const FAN_MS = 900

/** Makes each line fainter when there are many. */
const fanOpacity = (lines: number): number => Math.min(0.8, Math.max(0.2, FAN_INK / lines))
const FAN_INK = 80

/** Drops the entries from before the last election, because their lines did not start at the current active node. */
function sinceElection(recording: Recording, now: number): Recording {
  const [time] = recording.active.at(-1) ?? [0]
  if (time < now - WINDOW_MS) return recording
  const { written, firstIndex } = recording
  const first = Math.max(firstIndex, lastWritten(recording, time) + 1)
  return { ...recording, firstIndex: first, written: written.slice(first - firstIndex) }
}

interface PartProps {
  readonly recording: Recording
  readonly geometry: Geometry
  readonly now: number
}

function Lanes({ recording, status, geometry, now }: PartProps & { readonly status: ClusterStatus }): JSX.Element {
  const { lanes, width, x } = geometry
  const left = (time: number): number => Math.max(0, x(time))
  const spans = activeSpans(recording, now)
  const stops = stopsOf(recording, status, now)
  return (
    <>
      {lanes.map(({ node, top, height, hasOwnSource, source }) => (
        <g key={node}>
          {hasOwnSource ? <path class="source" d={`M0 ${source}H${width}`} /> : null}
          <rect class="lane" x="0" y={top} width={width} height={height} />
          {spans
            .filter((span) => span.node === node && x(span.to) > 0 && span.from < now)
            .map(({ from, to }) => (
              <rect key={from} class="lane active" x={left(from)} y={top} width={x(to) - left(from)} height={height} />
            ))}
          {stops
            .filter((stop) => stop.node === node && x(stop.to) > 0 && stop.from < now)
            .map(({ from, to, words }) => (
              <g key={`${words} ${from}`} class="stop">
                <rect x={left(from)} y={top} width={x(to) - left(from)} height={height} />
                {x(to) - left(from) < STOP_WORDS_WIDTH ? null : (
                  <text x={(left(from) + x(to)) / 2} y={top + height / 2 + 4} text-anchor="middle">
                    {words}
                  </text>
                )}
              </g>
            ))}
        </g>
      ))}
    </>
  )
}
const STOP_WORDS_WIDTH = 90

function Requests({ recording, geometry, now }: PartProps): JSX.Element {
  const { answered, waits, failed, stale, open, rings, refusals } = markRequests(recording, geometry, now)
  return (
    <>
      <g clip-path="url(#live-lanes)">
        <path class="waited" d={waits} />
        <path class="other" d={answered} />
        <path class="link wait" d={open} />
        <path class="diamonds" d={stale} />
        <path class="other failed" d={failed} />
      </g>
      {rings.map(({ x, y }) => (
        <circle key={`${x} ${y}`} class="ring" cx={x} cy={y} r="4" />
      ))}
      {refusals.map(({ x, y, request }) =>
        x < 0 ? null : (
          <g key={`${request.node} ${request.operation}`} class="mark bad" transform={`translate(${x} ${y})`}>
            <title>{explainRefusal(request)}</title>
            <circle r="7.5" />
            <path class="cross" d="M-3 -3L3 3M3 -3L-3 3" />
          </g>
        ),
      )}
    </>
  )
}

export function explainRefusal(request: RecordedRequest): string {
  const { node, method, path, status, error, required, had } = request
  if (request.missed !== undefined) return `${method} ${path}: ${status}, but ${node} lacked a newer write.`
  return isRefused(request) && required > 0
    ? `${method} ${path}: needs #${required}, ${node} has #${had}.`
    : `${method} ${path}: ${status === 0 ? 'no response' : status} ${error}`
}

interface AxisProps {
  readonly geometry: Geometry
  readonly now: number
  readonly lost: number | null
  readonly isPhone: boolean
}

function Axis({ geometry, now, lost, isPhone }: AxisProps): JSX.Element {
  const { x, bottom, width } = geometry
  const y = bottom + (isPhone ? 30 : 44)
  const text = lost === null ? 'now' : `lost ${lost} s ago`
  const own = lost === null ? 40 : 92
  return (
    <>
      {isPhone ? null : (
        <text class="time" x={-HEAD_WIDTH} y={y}>
          last seconds
        </text>
      )}
      {[7, 6, 5, 4, 3, 2, 1].map((second) =>
        x(now - second * 1000) > width - own - 16 ? null : (
          <text key={second} class="time" x={x(now - second * 1000)} y={y} text-anchor="middle">
            −{second} s
          </text>
        ),
      )}
      <g class={lost === null ? 'pill time still' : 'pill time still lost'}>
        <rect x={width - own - 1} y={y - 14.5} width={own} height="20" rx="10" />
        <text x={width - own / 2 - 1} y={y} text-anchor="middle">
          {text}
        </text>
      </g>
    </>
  )
}
