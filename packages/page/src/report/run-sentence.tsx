/** The result of a run as a sentence: the cause, which can be dragged, and what became of the jobs. */

import type { JSX } from 'preact'
import { formatTime } from '../frame/format.ts'
import { LagWord } from '../lag/lag-word.tsx'
import { stepOf } from '../lag/lag-steps.ts'
import type { Handle } from './cause.ts'
import { refusedText, resultText } from './result-text.ts'
import { clientJobs } from './run-data.ts'
import { showAsItRan, type RunState } from './run-store.ts'

export function RunSentence({ state }: { readonly state: RunState }): JSX.Element {
  const recording = state.recording.value
  const jobs = clientJobs(recording)
  const isWrong = (outcome: string): boolean => jobs.some((job) => job.outcome === outcome)
  const kind = isWrong('failed') ? 'bad' : isWrong('old-value') ? 'old' : 'ok'
  return (
    <h1 class="sentence short" aria-live="polite" aria-busy={state.isStale.value}>
      <Cause state={state} />
      {jobs.length === 0 ? refusedText(recording) : <b class={kind}>{resultText(jobs, state.data.unit)}</b>}
    </h1>
  )
}

function Cause({ state }: { readonly state: RunState }): JSX.Element | null {
  const { fault, stall, lag } = state
  if (fault !== null)
    return (
      <>
        {fault.node} {fault.past} for <Time handle={stall} initial={fault.ended - fault.began} />.{' '}
      </>
    )
  const initial = lag?.initial ?? state.data.lag
  if (initial === null) return null
  const isRaft = state.data.lag === null && lag?.lag.value === initial
  return (
    <>
      Standbys were {isRaft ? 'up to ' : ''}
      <Time handle={lag} initial={initial} /> behind.{' '}
    </>
  )
}

/** Without a handle, it cannot be changed. */
function Time({ handle, initial }: { readonly handle: Handle | null; readonly initial: number }): JSX.Element {
  if (handle === null) return <b>{formatTime(initial)}</b>
  return <LagWord control={handle}>{formatTime(handle.lag.value)}</LagWord>
}

/** The same for the keyboard, and the lag of a run whose cause is another. */
export function Handles({ state }: { readonly state: RunState }): JSX.Element | null {
  const { lag, stall, fault } = state
  if (lag === null && stall === null) return null
  return (
    <div class="rerun">
      {stall === null || fault === null ? null : (
        <Slider handle={stall} label={`How long ${fault.node} ${fault.past}`} />
      )}
      {lag === null ? null : <Slider handle={lag} label="Lag of the standbys" />}
      {state.data.hasClients || state.isAsItRan.value ? null : (
        <button type="button" class="jump" onClick={() => showAsItRan(state)}>
          as it ran
        </button>
      )}
    </div>
  )
}

function Slider({ handle, label }: { readonly handle: Handle; readonly label: string }): JSX.Element {
  const time = handle.lag.value
  return (
    <label>
      {label}
      <input
        type="range"
        min="0"
        max={handle.max}
        step={stepOf(handle.max)}
        value={time}
        aria-valuetext={formatTime(time)}
        onInput={({ currentTarget }) => handle.setLag(Number(currentTarget.value))}
      />
      <output>{formatTime(time)}</output>
    </label>
  )
}
