/** The address of a report keeps what a reader has changed: `#stall=2s&with=retry&job=12&at=4.1s`. */

import { batch, computed } from '@preact/signals'
import { keepHash } from '../playground/address.ts'
import { listAnswers } from '../simulator/answers.ts'
import type { LagControl } from '../lag/lag-control.ts'
import { formatSeconds, parseSeconds } from '../playground/url-state.ts'
import type { ComparisonState, RunChoice } from './comparison-store.ts'
import { sourceOf, type OpenedRun } from './opened-run.ts'
import { selectRunJob, type RunState } from './run-store.ts'

interface Part {
  readonly name: string
  /** Returns the value for the URL, or null if the value is still the initial one. */
  readonly read: () => string | null
  /** Applies a value from the URL. Null stands for the initial value, and invalid text causes no error. */
  readonly open: (text: string | null) => void
}

function openParts(parts: readonly Part[], given: URLSearchParams): void {
  batch(() => {
    for (const part of parts) part.open(given.get(part.name))
  })
}

function keepParts(parts: () => readonly Omit<Part, 'open'>[], open: (given: URLSearchParams) => void): void {
  const openHash = (): void => open(new URLSearchParams(location.hash.slice(1)))
  if (location.hash !== '') openHash()
  // Unlike `hashchange`, `popstate` also fires on going back from an entry whose hash has not been written yet.
  addEventListener('popstate', openHash)
  keepHash(() => {
    const texts = parts().flatMap(({ name, read }) => {
      const text = read()
      return text === null ? [] : [`${name}=${text}`]
    })
    return texts.length === 0 ? '' : `#${texts.join('&')}`
  })
}

function timePart(name: string, control: LagControl | null, initial: number): readonly Part[] {
  if (control === null) return []
  const { lag } = control
  return [
    {
      name,
      read: () => (lag.value === initial ? null : formatSeconds(lag.value)),
      open(text) {
        const time = parseSeconds(text)
        if (time === null) lag.value = initial
        else control.setLag(time)
      },
    },
  ]
}

/** An opened run is `#run=go&point=3500`, followed by what a reader has changed in it. */
export function keepComparison(state: ComparisonState, { run }: OpenedRun): void {
  const ofTable = state.data.again === null ? [] : timePart('lag', state, state.lag.peek())
  const ofRun = computed(() => (run.value === null ? [] : runParts(run.value)))
  /** The URL's other parameters are applied only after its run has been simulated. */
  let linked: { readonly choice: RunChoice; readonly given: URLSearchParams } | null = null
  ofRun.subscribe((parts) => {
    if (linked?.choice === state.opened.peek()) openParts(parts, linked.given)
  })
  keepParts(
    () => {
      const choice = state.opened.value
      if (choice === null) return ofTable
      return [
        { name: 'run', read: () => encodeURIComponent(choice.row.mitigation) },
        { name: 'point', read: () => String(choice.at) },
        ...ofRun.value,
      ]
    },
    (given) => {
      const choice = parseChoice(state, given)
      linked = choice === null ? null : { choice, given }
      state.opened.value = choice
      if (choice === null) openParts(ofTable, given)
      else if (state.data.again !== null) state.setLag(choice.at)
    },
  )
}

function parseChoice({ data, scale }: ComparisonState, given: URLSearchParams): RunChoice | null {
  const row = data.rows.find(({ mitigation }) => mitigation === given.get('run'))
  const at = Number(given.get('point') ?? Number.NaN)
  const isOnScale = at >= 0 && at <= (data.range?.to ?? scale.peek().max)
  return row !== undefined && isOnScale && sourceOf(data, { row, at }) !== null ? { row, at } : null
}

export function keepRun(state: RunState): void {
  const parts = runParts(state)
  keepParts(
    () => parts,
    (given) => openParts(parts, given),
  )
}

function runParts(state: RunState): readonly Part[] {
  const { lag, stall, answer, job, cursor } = state
  const start = { job: job.peek(), at: cursor.peek() }
  return [
    ...timePart('lag', lag, lag?.initial ?? 0),
    ...timePart('stall', stall, stall?.initial ?? 0),
    {
      name: 'with',
      read: () => answer.value,
      open: (text) =>
        (answer.value = listAnswers(state.data.scenario?.server.dialect).find(({ key }) => key === text)?.key ?? null),
    },
    {
      name: 'job',
      read: () => (job.value === start.job ? null : String(job.value)),
      open: (text) => selectRunJob(state, text === null ? start.job : Number(text)),
    },
    {
      name: 'at',
      // The time is rounded up, so that the cursor does not end up before the step that it is on.
      read: () => (cursor.value === start.at ? null : formatSeconds(Math.ceil(cursor.value))),
      // Without `at`, another job keeps the cursor at its first problem, where `selectRunJob` has put it.
      open: (text) => {
        cursor.value = parseSeconds(text) ?? (job.value === start.job ? start.at : cursor.value)
      },
    },
  ]
}
