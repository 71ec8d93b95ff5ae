/**
 * The state of the report of a comparison: the lag, and what each mitigation does at it. The figures of the command are
 * in the page. At other lags, they come from runs in the page.
 */

import { batch, computed, signal, untracked, type ReadonlySignal, type Signal } from '@preact/signals'
import { createLagControl, type LagControl } from '../lag/lag-control.ts'
import { countOutdated } from '../frame/fates.ts'
import { figuresAt, getShares, hasResult, sweepResult, type SweepData } from '../lag/sweep-data.ts'
import { missingRun, nextRun, startSweep, SWEEP_MS_MAX, withResult, type SweepRun } from '../lag/sweep.ts'
import type { SimulatorClient } from '../simulator/client.ts'
import {
  drawJob,
  groupOf,
  type ComparedRow,
  type ComparisonData,
  type Group,
  type RowFigures,
  type RowPicture,
} from './comparison-data.ts'

interface LaterPicture {
  readonly lag: number
  /** The timeline, or null if this run lacks the job. */
  readonly picture: RowPicture | null
}

export interface RunChoice {
  readonly row: ComparedRow
  /** The lag of a comparison, or a point of the row's curve. */
  readonly at: number
}

export interface ComparisonState extends LagControl {
  readonly data: ComparisonData
  /** Whether the lag is the one that `compare` was run with, so that all figures come from that command. */
  readonly isAsCompared: ReadonlySignal<boolean>
  readonly sweep: Signal<SweepData>
  /** The timelines that the page has simulated itself, by mitigation. */
  readonly pictures: Signal<ReadonlyMap<string, LaterPicture>>
  /** Why the page cannot simulate the workload, or null. */
  readonly problem: Signal<string | null>
  /** The run that is shown in place of the table. */
  readonly opened: Signal<RunChoice | null>
  /** Whether the timelines of all visible rows show the current lag. */
  readonly isSettled: ReadonlySignal<boolean>
  readonly main: readonly ComparedRow[]
  readonly isUnfolded: Signal<boolean>
  /** The page simulates only the rows that can be seen. */
  readonly shown: ReadonlySignal<readonly ComparedRow[]>
  readonly isSimulating: Signal<boolean>
  /** The rows that are not in `main`, best first. They stay where they are while somebody drags. */
  readonly groups: ReadonlySignal<Readonly<Record<Group, readonly ComparedRow[]>>>
  figuresOf(row: ComparedRow): RowFigures
  /** Whether a row's figures come from another lag, because the current one has not been simulated yet. */
  isEstimate(row: ComparedRow): boolean
}

export function createComparison(data: ComparisonData): ComparisonState {
  const initial = data.lag?.time ?? 0
  const control = createLagControl(initial)
  const { lag, drag } = control
  const isAsCompared = computed(() => lag.value === initial)
  const sweep = signal(
    startSweep(
      data.rows.map(({ mitigation }) => mitigation),
      control.scale.peek().lags,
      data.again?.sweep,
    ),
  )
  const pictures = signal<ReadonlyMap<string, LaterPicture>>(new Map())
  const main = data.main.flatMap((name) => data.rows.filter(({ mitigation }) => mitigation === name))
  const rest = data.rows.filter((row) => !main.includes(row))
  const isUnfolded = signal(main.length === 0)
  const shown = computed(() => (isUnfolded.value ? [...main, ...rest] : main))
  const isSettled = computed(
    () => isAsCompared.value || shown.value.every((row) => pictures.value.get(row.mitigation)?.lag === lag.value),
  )
  const figuresOf = (row: ComparedRow): RowFigures => {
    const found = isAsCompared.value ? null : figuresAt(sweep.value, row.mitigation, lag.value)
    if (found === null || found.jobs === 0) return row
    // The command's own figures are used if its lag is at least as near as any lag that the page has simulated.
    const distance = Math.abs(lag.value - initial)
    if (
      !sweep.value.lags.some(
        (one) => Math.abs(one - lag.value) < distance && hasResult(sweep.value, row.mitigation, one),
      )
    )
      return row
    const { jobs, time, busy, standbyBusy } = found
    return { ...getShares(found), jobs, time, busy, standbyBusy }
  }
  const sortRows = (): Readonly<Record<Group, readonly ComparedRow[]>> => {
    const rows = rest.map((row) => ({ row, figures: figuresOf(row) }))
    const sorted = rows.toSorted(
      ({ figures: a }, { figures: b }) =>
        a.failed - b.failed || countOutdated(a) - countOutdated(b) || (a.time ?? Infinity) - (b.time ?? Infinity) || 0,
    )
    const inGroup = (group: Group): readonly ComparedRow[] =>
      sorted.flatMap(({ row, figures }) => (groupOf(figures) === group ? [row] : []))
    return { right: inGroup('right'), full: inGroup('full'), old: inGroup('old'), failed: inGroup('failed') }
  }
  let latest = sortRows()
  /**
   * The rows are sorted again when this key changes: at a new lag, and at its last result. It is null during a drag.
   */
  const occasion = computed(() => (drag.value === null ? `${lag.value} ${isSettled.value}` : null))
  return {
    ...control,
    data,
    isAsCompared,
    sweep,
    pictures,
    isSettled,
    main,
    isUnfolded,
    shown,
    isSimulating: signal(false),
    problem: signal(null),
    opened: signal(null),
    figuresOf,
    isEstimate: (row) => !isAsCompared.value && !hasResult(sweep.value, row.mitigation, lag.value),
    groups: computed(() => (occasion.value === null ? latest : (latest = untracked(sortRows)))),
  }
}

/** Simulates the missing figures and timelines of the visible rows, one run after another. */
export function keepComparing(state: ComparisonState, simulator: SimulatorClient): void {
  const { again, rows } = state.data
  if (again === null) return
  const job = rows.find(({ picture }) => picture !== null)?.picture?.recording.jobs[0]
  let until = 0
  const { isSimulating } = state
  const next = (): void => {
    isSimulating.value = false
    // The simulator keeps only one waiting task of `runLater`, and an opened run needs that place.
    if (state.opened.peek() !== null) return
    const task = missingAtLag(state) ?? (performance.now() < until ? nextRun(selectShown(state)) : null)
    if (task === null) return
    isSimulating.value = true
    const { answer, lag } = task
    simulator.runLater({ mitigation: answer, lag, scenario: again.scenario }, (result) => {
      if ('problems' in result) {
        isSimulating.value = false
        state.problem.value = result.problems.join('\n')
        return
      }
      const { recording, zones } = result
      const picture = drawJob(recording, job, zones, lag)
      batch(() => {
        if (!hasResult(state.sweep.peek(), answer, lag))
          state.sweep.value = withResult(state.sweep.peek(), answer, lag, sweepResult(result))
        if (lag === state.lag.peek())
          state.pictures.value = new Map(state.pictures.peek()).set(answer, { lag, picture })
      })
      next()
    })
  }
  for (const changed of [state.lag, state.opened, state.isUnfolded])
    changed.subscribe(() => {
      until = performance.now() + SWEEP_MS_MAX
      if (!isSimulating.peek()) next()
    })
}

/** Returns the next run that the current lag needs. Rows without figures come before rows that lack only a timeline. */
function missingAtLag(state: ComparisonState): SweepRun | null {
  const { lag, isAsCompared, pictures } = state
  const shown = lag.peek()
  const lacking = state.shown.peek().filter(({ picture }) => picture === null || !isAsCompared.peek())
  const row = lacking.find(({ mitigation }) => pictures.peek().get(mitigation)?.lag !== shown)
  const figures = isAsCompared.peek() ? null : missingRun(selectShown(state), [shown])
  return figures ?? (row === undefined ? null : { answer: row.mitigation, lag: shown })
}

export function selectShown({ sweep, shown }: ComparisonState): SweepData {
  const { lags, answers } = sweep.value
  return {
    lags,
    answers: Object.fromEntries(shown.value.map(({ mitigation }) => [mitigation, answers[mitigation] ?? []])),
  }
}
