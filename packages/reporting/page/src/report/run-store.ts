/** The state of the report of a run: which job is drawn, and with which lag and answer it was run again. */

import { batch, computed, effect, signal, type ReadonlySignal, type Signal } from '@preact/signals'
import { micros, MICROS_PER_MS } from '@fourtwelve/protocol'
import { RAFT_LAG_MS } from '../lag/handle-lag.ts'
import { isKept, listWorstJobs } from '../recording/worst-job.ts'
import type { ZoneKinds } from '../loom/marks.ts'
import { listAnswers, type Answer, type AnswerKey } from '../simulator/answers.ts'
import {
  firstProblem,
  hasFailed,
  isOutdated,
  isRefused,
  isSameJob,
  requestsOf,
  type RecordedJob,
  type RecordedRequest,
} from '../recording/recording.ts'
import type { SimulatorClient } from '../simulator/client.ts'
import type { SimulationResult, SimulationTask } from '../simulator/simulate.ts'
import { createHandle, findFault, type Handle } from './cause.ts'
import { partFrom, partStartAt, type JobPart } from './job-part.ts'
import { planOf, type LastingFault } from './lasting-faults.ts'
import { withSteps, type RecordingWithSteps, type RunData } from './run-data.ts'

/** What became of the jobs. A whole recording for each answer would be large. */
export type Outcomes = Pick<RecordingWithSteps, 'jobs' | 'hasSteps'>

interface WhatIf {
  readonly answer: Answer
  /** See `RunState.times`. */
  readonly times: string
  /** Null if it does not apply. */
  readonly outcomes: Outcomes | null | 'calculating'
}

export interface RunState {
  readonly data: RunData
  /** From 0. */
  readonly job: Signal<number>
  /** Milliseconds of the run. */
  readonly cursor: Signal<number>
  /** Of the job that is drawn. Null: the run has none. */
  readonly part: ReadonlySignal<JobPart | null>
  /** Of the part. */
  readonly requests: ReadonlySignal<readonly RecordedRequest[]>
  /** The one at the time cursor. */
  readonly request: ReadonlySignal<RecordedRequest | undefined>
  /** A request of the job that is explained. */
  readonly pointed: Signal<RecordedRequest | null>
  /** Null if it cannot be changed. */
  readonly lag: Handle | null
  /** The fault that most problems go back to. Null: they go back to the lag. */
  readonly fault: LastingFault | null
  /** How long the fault lasts. Null if it cannot be changed. */
  readonly stall: Handle | null
  /** Those of both handles, to compare them. */
  readonly times: ReadonlySignal<string>
  /** Null: as it ran. */
  readonly answer: Signal<AnswerKey | null>
  readonly isAsItRan: ReadonlySignal<boolean>
  readonly recording: ReadonlySignal<RecordingWithSteps>
  readonly asItRan: RecordingWithSteps
  readonly zones: ReadonlySignal<ZoneKinds>
  readonly isStale: ReadonlySignal<boolean>
  /** Why it cannot run like this in a page. */
  readonly error: ReadonlySignal<string | null>
  readonly whatIf: Signal<readonly WhatIf[]>
  /** That of the cause. Null if it cannot be changed. */
  readonly cause: Handle | null
  /** The longest time of the cause for which no job goes wrong; below 0 if some do in any case. Null: not known. */
  readonly limit: Signal<number | null | 'calculating'>
  /** With the times and the answer that are chosen, or with others. */
  taskOf(changes: Partial<Changes>): SimulationTask | null
}

interface Changes {
  readonly lag: number | undefined
  readonly stall: number | undefined
  readonly answer: Answer | null
}

export function createRunState(data: RunData, simulator: SimulatorClient | null): RunState {
  const asItRan = withSteps(data.recording, data.scenario)
  const start = data.violation === null ? findStart(asItRan) : placeAt(asItRan, data.violation.at)
  const { scenario } = data
  const fault = findFault(asItRan)
  const plan = scenario === null || fault === null ? null : planOf(scenario, asItRan, fault)
  const lag = scenario === null ? null : createHandle(data.lag ?? RAFT_LAG_MS)
  const stall = plan !== null ? createHandle(plan.for / MICROS_PER_MS) : null
  const answer = signal<AnswerKey | null>(null)
  const times = computed(() => `${lag?.lag.value} ${stall?.lag.value}`)
  const timesAsItRan = times.peek()
  const isAsItRan = computed(() => times.value === timesAsItRan && answer.value === null)
  const key = computed(() => `${times.value} ${answer.value}`)
  const again = signal<{ readonly key: string; readonly result: SimulationResult } | null>(null)
  const latest = computed(() => (isAsItRan.value ? null : (again.value?.result ?? null)))
  const taskOf: RunState['taskOf'] = (changes) => {
    const chosen: Changes = {
      lag: changedTime(lag),
      stall: changedTime(stall),
      answer: listAnswers(scenario?.server.dialect).find((one) => one.key === answer.peek()) ?? null,
      ...changes,
    }
    const changed =
      chosen.stall === undefined ? scenario : (plan?.change(micros(chosen.stall * MICROS_PER_MS)) ?? scenario)
    return changed === null
      ? null
      : { scenario: changed, lag: chosen.lag, mitigation: chosen.answer?.mitigation ?? data.mitigation ?? null }
  }
  if (simulator !== null)
    effect(() => {
      const wanted = key.value
      const task = isAsItRan.value ? null : taskOf({})
      if (task !== null) simulator.run({ ...task, hasTexts: true }, (result) => (again.value = { key: wanted, result }))
    })
  const recording = computed(() =>
    latest.value !== null && 'recording' in latest.value ? withSteps(latest.value.recording, scenario) : asItRan,
  )
  const job = signal(start.job)
  const cursor = signal(start.at)
  const whole = computed(() => recording.value.jobs[job.value])
  // Most moves of the cursor change neither the part nor the request, and then only the picture is drawn again.
  const from = computed(() => (whole.value === undefined ? 0 : partStartAt(recording.value, whole.value, cursor.value)))
  const part = computed(() => (whole.value === undefined ? null : partFrom(recording.value, whole.value, from.value)))
  const requests = computed(() => (part.value === null ? [] : requestsOf(recording.value, part.value.job)))
  return {
    data,
    job,
    cursor,
    part,
    requests,
    request: computed(
      () =>
        requests.value.find(({ began }) => began === cursor.value) ??
        requests.value.findLast(({ began }) => began < cursor.value) ??
        requests.value[0],
    ),
    pointed: signal<RecordedRequest | null>(null),
    lag,
    fault,
    stall,
    cause: fault === null ? lag : stall,
    times,
    answer,
    isAsItRan,
    asItRan,
    recording,
    zones: computed(() => (latest.value !== null && 'zones' in latest.value ? latest.value.zones : data.zones)),
    isStale: computed(() => !isAsItRan.value && again.value?.key !== key.value),
    error: computed(() =>
      latest.value !== null && 'problems' in latest.value ? latest.value.problems.join('\n') : null,
    ),
    whatIf: signal<readonly WhatIf[]>([]),
    limit: signal(null),
    taskOf,
  }
}

const changedTime = (handle: Handle | null): number | undefined =>
  handle === null || handle.lag.peek() === handle.initial ? undefined : handle.lag.peek()

/** Draws another job, from 0, at its first problem. */
export function selectJob({ job, cursor, recording }: RunState, selected: number): void {
  const found = recording.value.jobs[selected]
  if (found === undefined) return
  batch(() => {
    job.value = selected
    cursor.value = firstProblem(recording.value, found)
  })
}

/** Lists the mitigations under which every job goes as it did in the run, such as one that its clients already use. */
export function listRepeats({ whatIf, times, answer, asItRan }: RunState): readonly WhatIf[] {
  const isUnchanged = (job: RecordedJob, at: number): boolean => {
    const original = asItRan.jobs[at]
    return isSameJob(job, original) && job.outcome === original?.outcome && job.ended === original.ended
  }
  return whatIf.value.filter(({ answer: { key }, times: own, outcomes }) => {
    if (key === answer.value || own !== times.value || outcomes === null || outcomes === 'calculating') return false
    return outcomes.jobs.length === asItRan.jobs.length && outcomes.jobs.every(isUnchanged)
  })
}

export function showAsItRan(state: RunState): void {
  const { lag, stall, asItRan } = state
  batch(() => {
    showAnswer(state, null, asItRan)
    for (const handle of [lag, stall]) if (handle !== null) handle.lag.value = handle.initial
  })
}

/** The same job stays drawn, although it can have another position among the `outcomes` of the answer. */
export function showAnswer(
  { answer, job, recording }: RunState,
  key: AnswerKey | null,
  outcomes: Outcomes | null,
): void {
  const drawn = recording.peek().jobs[job.peek()]
  const position = outcomes?.jobs.findIndex((one) => isSameJob(one, drawn)) ?? -1
  batch(() => {
    answer.value = key
    if (position >= 0) job.value = position
  })
}

/** An invariant was violated in the run as it was. */
export function showViolation(state: RunState, time: number): void {
  const { job, cursor, recording } = state
  batch(() => {
    showAsItRan(state)
    const place = placeAt(recording.value, time)
    job.value = place.job
    cursor.value = place.at
  })
}

interface Place {
  readonly job: number
  /** In milliseconds of the run. */
  readonly at: number
}

/** The job whose request ended last until a time. */
function placeAt(recording: RecordingWithSteps, at: number): Place {
  let last: RecordedRequest | undefined
  for (const request of recording.requests)
    if ((request.ended ?? Infinity) <= at + ROUNDING && (request.ended ?? 0) >= (last?.ended ?? 0)) last = request
  const job = last === undefined ? 0 : recording.jobs.findIndex(({ operations }) => operations.includes(last.operation))
  return { job: Math.max(0, job), at }
}
/** Times of a recording are rounded. */
const ROUNDING = 0.1

/**
 * A report opens on a job that went wrong, and prefers one that met a 412. If all were right, it opens on the first
 * stale read that may matter, else the first 412, else the first error, else the start.
 */
function findStart(recording: RecordingWithSteps): Place {
  const { jobs, requests } = recording
  const owners = new Map(jobs.flatMap(({ operations }, job) => operations.map((one) => [one, job] as const)))
  const getOwner = ({ operation }: RecordedRequest): number => owners.get(operation) ?? 0
  const worst = listWorstJobs(recording)
  const candidates = new Set<RecordedJob | undefined>(worst)
  const refused = requests.find((request) => isRefused(request) && candidates.has(jobs[getOwner(request)]))
  const job = refused === undefined ? worst[0] : jobs[getOwner(refused)]
  if (job !== undefined) return { job: jobs.indexOf(job), at: firstProblem(recording, job) }
  const owned = requests.filter(({ operation }) => owners.has(operation))
  const request = owned.find(isOutdated) ?? owned.find(isRefused) ?? owned.find(hasFailed)
  if (request !== undefined) return { job: getOwner(request), at: request.began }
  const first = Math.max(
    0,
    jobs.findIndex((one) => isKept(recording, one)),
  )
  return { job: first, at: jobs[first]?.began ?? 0 }
}
