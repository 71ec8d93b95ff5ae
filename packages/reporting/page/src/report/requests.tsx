/** The requests of a job, and the one at the time cursor as text. */

import { isSuccessStatus } from '@fourtwelve/protocol'
import type { JSX } from 'preact'
import { formatRunTime, formatTime } from '../frame/format.ts'
import { keepUnits } from '../frame/keep-units.tsx'
import { explainMarks } from '../timeline/steps.ts'
import { isMarked, isRefused, type RecordedRequest } from '../recording/recording.ts'
import { Exchange } from './exchange.tsx'
import type { JobPart } from './job-part.ts'
import { Jump } from '../frame/jump.tsx'
import type { RunState } from './run-store.ts'

export function Requests({ state, part }: { readonly state: RunState; readonly part: JobPart }): JSX.Element {
  const { text, earlier, later } = part
  const shown = state.request.value
  return (
    <>
      <table class="requests">
        {text === null ? null : (
          <caption>
            {text}{' '}
            <span class="jumps">
              <Jump text="Earlier" onClick={earlier === null ? null : () => (state.cursor.value = earlier)} />
              <Jump text="Later" onClick={later === null ? null : () => (state.cursor.value = later)} />
            </span>
          </caption>
        )}
        <tbody>
          {state.requests.value.map((request) => (
            <tr
              key={`${request.operation} ${request.attempt}`}
              class={request === shown ? 'chosen' : ''}
              onClick={() => (state.cursor.value = request.began)}
            >
              <td class="with-unit">{formatRunTime(request.began, 3)}</td>
              <td>{`${request.method} ${request.path}`}</td>
              <td>{request.node}</td>
              <td class={isSuccessStatus(request.status) ? (isMarked(request) ? 'old' : '') : 'bad'}>
                {request.status === 0 ? 'lost' : request.status}
              </td>
              <td>{keepUnits(explainMarks(request, state.recording.value) || explain(request))}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {shown === undefined ? null : <Exchange request={shown} recording={state.recording.value} />}
    </>
  )
}

/** A request must last this many milliseconds to get the note `Took ...`. */
const LONG_WAIT = 100

function explain(request: RecordedRequest): string {
  const { status, required, had, node, error, isForwarded, servedBy, began, ended, createsToken, waitTimedOut } =
    request
  if (isRefused(request) && required > 0) return `Needs #${required}, ${node} has #${had}.`
  if (status >= 300 || status === 0) return error
  const time = (ended ?? began) - began
  if (waitTimedOut === true)
    return `Waited ${formatTime(time)} for ${node} to get the ${createsToken ? 'token' : 'write'}, then answered without it.`
  const waited = time < LONG_WAIT ? '' : `Took ${formatTime(time)}. `
  return `${waited}${isForwarded && servedBy !== node ? `Forwarded to ${servedBy}.` : ''}`
}
