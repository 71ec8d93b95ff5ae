/** Shows the last 100 requests as a grid of marks, and the newest of them as a table. */

import type { JSX } from 'preact'
import { hasFailed, isOutdated, type RecordedRequest } from '../recording/recording.ts'
import { explainRefusal } from './live-timeline.tsx'
import { drawDiamond } from './live-marks.ts'

const COLUMNS = 25
const CELL = 13.5
const ROWS = 4
export const GRID_REQUESTS: number = COLUMNS * ROWS

export function RequestGrid({ requests }: { readonly requests: readonly RecordedRequest[] }): JSX.Element {
  const [dots, crosses, diamonds]: [string[], string[], string[]] = [[], [], []]
  for (const [at, request] of requests.entries()) {
    const x = (at % COLUMNS) * CELL + CELL / 2
    const y = Math.floor(at / COLUMNS) * CELL + CELL / 2
    if (hasFailed(request)) crosses.push(`M${x - 3} ${y - 3}l6 6m0 -6l-6 6`)
    else if (isOutdated(request)) diamonds.push(drawDiamond(x, y))
    else dots.push(`M${x} ${y}h.1`)
  }
  return (
    <figure class="jobs">
      <svg
        role="img"
        aria-label={`${requests.length} requests, ${crosses.length} failed, ${diamonds.length} stale`}
        viewBox={`0 0 ${COLUMNS * CELL} ${ROWS * CELL}`}
      >
        <path class="dots" d={dots.join('')} />
        <path class="crosses" d={crosses.join('')} />
        <path class="diamonds" d={diamonds.join('')} />
      </svg>
      <figcaption>
        {requests.length < GRID_REQUESTS ? 'The last requests' : `The last ${GRID_REQUESTS} requests`}
        {diamonds.length === 0 ? '' : '. A diamond is a stale read.'}
      </figcaption>
    </figure>
  )
}

export interface RequestListProps {
  /** The requests, with the newest first. */
  readonly requests: readonly RecordedRequest[]
  readonly now: number
}

export function RequestList({ requests, now }: RequestListProps): JSX.Element {
  return (
    <table class="asked">
      <thead>
        <tr>
          <th scope="col">last requests</th>
          <th scope="col">
            <span class="hidden">path</span>
          </th>
          <th scope="col">
            <span class="hidden">node</span>
          </th>
          <th scope="col">
            <span class="hidden">status</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {requests.map((request, at) => (
          <tr key={at}>
            <td>{ago(now - (request.ended ?? now))}</td>
            <td class="path" title={`${request.method} ${request.path}`}>
              {request.method} {request.path}
            </td>
            {/* The cluster's name is left out, because the console shows one cluster at a time. */}
            <td>{request.node.slice(request.node.indexOf('/') + 1)}</td>
            <td
              class={hasFailed(request) ? 'status bad' : isOutdated(request) ? 'status old' : 'status'}
              title={explainRefusal(request)}
            >
              {request.status === 0 ? 'lost' : isOutdated(request) && !hasFailed(request) ? 'stale' : request.status}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

const MINUTE_MS = 60_000

function ago(ms: number): string {
  if (ms < 10_000) return `${(Math.max(0, ms) / 1000).toFixed(1)} s ago`
  return ms < MINUTE_MS ? `${Math.round(ms / 1000)} s ago` : `${Math.round(ms / MINUTE_MS)} min ago`
}
