/** The report of a comparison: which mitigations keep all jobs right, and what the others cost. */

import { withMedianLag } from '@fourtwelve/cluster'
import { micros, MICROS_PER_MS } from '@fourtwelve/protocol'
import type { ComponentChildren, JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { Bar } from '../bar.tsx'
import { formatTime } from '../format.ts'
import { CopyLink } from '../copy-link.tsx'
import { lagOption } from '../lag/lag-option.ts'
import { LagWord } from '../lag/lag-word.tsx'
import type { ComparisonState } from './comparison-store.ts'
import { ComparisonTable } from './comparison-table.tsx'
import { Jump } from './jump.tsx'
import { OpenedRunView } from './opened-run-view.tsx'
import type { OpenedRun } from './opened-run.ts'

interface ComparisonReportProps {
  readonly state: ComparisonState
  readonly opened: OpenedRun
}

export function ComparisonReportView({ state, opened }: ComparisonReportProps): JSX.Element {
  const { title, seed, recommendation } = state.data
  const choice = state.opened.value
  const advice = useRef<HTMLElement>(null)
  return (
    <>
      <Bar actions={<CopyLink />}>
        <span>{title}</span>
        <span>seed {seed}</span>
      </Bar>
      {choice === null ? null : <OpenedRunView state={state} choice={choice} {...opened} />}
      <main hidden={choice !== null}>
        <Sentence state={state} />
        <Explanation state={state} onAdvice={recommendation === null ? null : () => advice.current?.focus()} />
        {state.problem.value === null ? null : (
          <p class="error" role="alert">
            {state.problem.value}
          </p>
        )}
        <ComparisonTable state={state} />
        {recommendation === null ? null : (
          <section class="recommendation" ref={advice} tabIndex={-1}>
            <h2>What to do</h2>
            <p>{recommendation.text}</p>
            {recommendation.code.map(({ where, text }) => (
              <figure key={where}>
                <figcaption>{where}</figcaption>
                <pre>{text}</pre>
              </figure>
            ))}
            {recommendation.alternatives === '' ? null : <p class="alternatives">{recommendation.alternatives}</p>}
          </section>
        )}
        <Command state={state} />
      </main>
    </>
  )
}

interface ExplanationProps {
  readonly state: ComparisonState
  /** Goes to the recommendation, which can be several screens below. */
  readonly onAdvice: (() => void) | null
}

/** Both texts keep their room, so that the table does not move during a drag. */
function Explanation({ state, onAdvice }: ExplanationProps): JSX.Element {
  const { workload, rows, range, lag, again, scenarios } = state.data
  const isAsCompared = state.isAsCompared.value
  return (
    <div class="explanation either">
      <p class={isAsCompared ? '' : 'invisible'}>
        {workload}
        {rows.some(({ picture }) => picture !== null) ? ' The pictures show one and the same job.' : ''}
        {range === null ? '' : ' The figures are the worst in the range.'}
        {scenarios.length === 0 ? '' : ' Click a curve to see the run at that point.'}
        {lag !== null && again === null ? ' To change the lag here, compare without --live.' : ''}{' '}
        <Jump text="What to do" onClick={onAdvice} />
      </p>
      {lag === null || again === null ? null : (
        <p class={isAsCompared ? 'invisible' : ''}>
          At this lag, the page runs each mitigation once. ~ marks an estimate until its run ends.{' '}
          {/* The lag of the command can be between two steps of the handle. */}
          <Jump text="Back to the compared lag" onClick={() => (state.lag.value = lag.time)} />
        </p>
      )}
    </div>
  )
}

/** `about 0.2 s` */
function lagWords({ data, lag, isAsCompared }: ComparisonState): string {
  const time = lag.value
  if (time === 0) return 'keep up'
  const kind = data.lag?.kind
  return `${kind === 'random' ? 'about ' : kind === 'raft' && isAsCompared.value ? 'up to ' : ''}${formatTime(time)}`
}

function Sentence({ state }: { readonly state: ComparisonState }): JSX.Element {
  const { again, lag } = state.data
  const text = lagWords(state)
  return (
    <>
      <h1 class="sentence short">
        <Words state={state}>
          {lag === null ? null : again === null ? <b>{text}</b> : <LagWord control={state}>{text}</LagWord>}
        </Words>
      </h1>
      <p class="hidden" aria-live="polite">
        {state.isAsCompared.value || state.drag.value !== null ? null : <Words state={state}>{text}</Words>}
      </p>
    </>
  )
}

const NUMBERS = ['none', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine', 'ten']

function countWords(right: number, all: number, isEstimate: boolean): string {
  const some = `${NUMBERS[right] ?? right} of ${NUMBERS[all] ?? all} mitigations`
  if (right > 0 && all > 1) return isEstimate ? `about ${some}` : some
  return `${isEstimate ? 'probably ' : ''}${right === 0 ? 'no' : 'the'} mitigation`
}

interface WordsProps {
  readonly state: ComparisonState
  /** The lag. Null in a sweep. */
  readonly children: ComponentChildren
}

/** To do nothing is no mitigation. */
function Words({ state, children }: WordsProps): JSX.Element {
  const { rows, range } = state.data
  const mitigations = rows.filter(({ mitigation }) => mitigation !== 'none')
  const right = mitigations.map(state.figuresOf).filter(({ failed, oldValue }) => failed === 0 && oldValue === 0).length
  const count = countWords(right, mitigations.length, mitigations.some(state.isEstimate))
  const lag = state.lag.value
  return (
    <>
      {children === null ? null : lag === 0 ? <>When standbys {children}, </> : <>With standbys {children} behind, </>}
      <b class={right > 0 ? 'ok' : 'bad'}>
        {children === null ? count.charAt(0).toUpperCase() + count.slice(1) : count}
      </b>{' '}
      keep{right <= 1 ? 's' : ''} all jobs right{range === null ? '' : ' in the whole range'}.
    </>
  )
}

/** What prints the figures that are shown. */
function Command({ state }: { readonly state: ComparisonState }): JSX.Element | null {
  const { command, again } = state.data
  const lag = micros(state.lag.value * MICROS_PER_MS)
  const option = again === null ? null : lagOption(withMedianLag(again.scenario.lag, lag))
  const shown = again === null || state.isAsCompared.value ? command : option && `${again.command} ${option}`
  if (shown === null) return null
  return (
    <>
      <p class="small">The same on your machine</p>
      <code>{shown}</code>
    </>
  )
}
