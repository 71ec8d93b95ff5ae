/** A run in place of the table that it was opened from, and the control in a row that opens it. */

import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { countOutdated } from '../frame/fates.ts'
import type { ComparedRow } from './comparison-data.ts'
import type { ComparisonState, RunChoice } from './comparison-store.ts'
import { openRun, type OpenedRun } from './opened-run.ts'
import { RunDetails } from './run-report.tsx'

interface OpenedRunProps extends OpenedRun {
  readonly state: ComparisonState
  readonly choice: RunChoice
}

export function OpenedRunView({ state, choice: { row, at }, run, problem }: OpenedRunProps): JSX.Element {
  const back = useRef<HTMLButtonElement>(null)
  useLayoutEffect(() => {
    back.current?.focus()
    scrollTo(0, 0)
  }, [])
  const point = row.curve.find((one) => one.at === at)
  return (
    <main>
      <p class="opened">
        <button type="button" class="jump" ref={back} onClick={() => (state.opened.value = null)}>
          Back to all mitigations
        </button>
        <span>
          Opened from <b>{row.title ?? row.mitigation}</b>
          {point === undefined ? '' : `, ${state.data.range?.name} ${point.text}`}. This is one run; the table can add
          up several.
        </span>
      </p>
      {run.value === null ? (
        <h1 class="sentence short" aria-live="polite">
          {problem.value ?? 'Simulating…'}
        </h1>
      ) : (
        <RunDetails state={run.value} />
      )}
    </main>
  )
}

/** A button that opens a row's run. In a sweep, the worst point is preselected, as the row shows the worst figures. */
export function RunOpener({
  row,
  state,
}: {
  readonly row: ComparedRow
  readonly state: ComparisonState
}): JSX.Element | null {
  const { again, range, scenarios } = state.data
  const [at, setAt] = useState(
    () => row.curve.toSorted((a, b) => b.failed - a.failed || countOutdated(b) - countOutdated(a))[0]?.at,
  )
  const button = useRef<HTMLButtonElement>(null)
  const wasOpen = useRef(false)
  const isOpen = state.opened.value?.row === row
  // When the run is closed, the focus returns to the row that opened it.
  useLayoutEffect(() => {
    if (wasOpen.current) button.current?.focus()
    wasOpen.current = isOpen
  }, [isOpen])
  if (again === null && scenarios.length === 0) return null
  return (
    <span class="opener">
      <button
        type="button"
        class="jump"
        ref={button}
        aria-label={`Show the run with ${row.mitigation}`}
        onClick={() => openRun(state, { row, at: at ?? state.lag.peek() })}
      >
        Show the run
      </button>
      {range === null ? null : (
        <label>
          {range.name}{' '}
          <select value={at} onChange={({ currentTarget }) => setAt(Number(currentTarget.value))}>
            {row.curve.map((point) => (
              <option key={point.at} value={point.at}>
                {point.text}
              </option>
            ))}
          </select>
        </label>
      )}
    </span>
  )
}
