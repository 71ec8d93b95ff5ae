/** Makes a job's timeline accessible to screen readers and keyboards, with a list of its steps and a slider. */

import type { ReadonlySignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { requestsOf, type RecordedJob, type RecordedRequest, type Recording } from '../recording/recording.ts'
import { explainStep, stepsOf } from './steps.ts'

interface HandleProps {
  /** The time cursor, in milliseconds of the run. */
  readonly cursor: ReadonlySignal<number>
  /** The request whose tooltip is shown. The cursor cannot identify it, because requests can begin at the same time. */
  readonly pointed: RecordedRequest | null
  readonly onMove: (time: number) => void
  readonly onPoint: (request: RecordedRequest | null) => void
}

export interface JobStepsProps extends HandleProps {
  readonly recording: Recording
  readonly job: RecordedJob | undefined
}

export function JobSteps({ recording, job, ...handle }: JobStepsProps): JSX.Element | null {
  const steps = useMemo(
    () =>
      (job === undefined ? [] : stepsOf(requestsOf(recording, job))).map((step) => ({
        request: step.request,
        text: `${step.words} on ${step.request.node}: ${explainStep(step, recording)}`,
      })),
    [recording, job],
  )
  if (steps.length === 0) return null
  return (
    <>
      <StepHandle steps={steps} {...handle} />
      <ol class="hidden">
        {steps.map(({ text }, nth) => (
          <li key={nth}>{text}</li>
        ))}
      </ol>
    </>
  )
}

interface StepHandleProps extends HandleProps {
  readonly steps: readonly { readonly request: RecordedRequest; readonly text: string }[]
}

/** Arrow keys move the time cursor from step to step. */
function StepHandle({ steps, cursor, pointed, onMove, onPoint }: StepHandleProps): JSX.Element {
  const named = steps.findIndex(({ request }) => request === pointed)
  const reached = steps.findLastIndex(({ request }) => request.began <= cursor.value)
  const at = named >= 0 ? named : Math.max(0, reached)
  const places: Readonly<Record<string, number>> = {
    ArrowLeft: at - 1,
    ArrowDown: at - 1,
    ArrowRight: at + 1,
    ArrowUp: at + 1,
    Home: 0,
    End: steps.length - 1,
  }
  return (
    <button
      type="button"
      class="hidden time-handle"
      role="slider"
      aria-label="Step of the job"
      aria-valuemin={1}
      aria-valuemax={steps.length}
      aria-valuenow={at + 1}
      aria-valuetext={steps[at]?.text}
      onFocus={() => onPoint(steps[at]?.request ?? null)}
      onBlur={() => onPoint(null)}
      onKeyDown={(event) => {
        const place = places[event.key]
        if (place === undefined) return
        event.preventDefault()
        const request = steps[place]?.request
        if (request === undefined) return
        onMove(request.began)
        onPoint(request)
      }}
    />
  )
}
