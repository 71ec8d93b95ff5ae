/** The report of one run: what happened, and the scenario to run it again. */

import type { Scenario } from '@fourtwelve/scenario'
import type { ZoneKinds } from '../loom/marks.ts'
import type { RecordedJob, Recording } from '../recording/recording.ts'

export interface RunData {
  readonly view: 'run'
  /** The file. */
  readonly title: string
  readonly question: string | null
  readonly answer: string | null
  readonly seed: number
  /** Null for a run of a comparison, which checks nothing. */
  readonly verdict: 'pass' | 'unchecked' | 'fail' | 'inconclusive' | 'threshold-missed' | null
  /** Why, in words. */
  readonly reason: string
  /** To run it again. Null for a live run, which cannot be repeated. */
  readonly scenario: Scenario | null
  /** What was applied to the scenario. An answer replaces it. */
  readonly mitigation?: string
  /** The median lag of the slowest standby in milliseconds. Null if it is not known. */
  readonly lag: number | null
  readonly zones: ZoneKinds
  /** Whether its clients can do something else about a 412. */
  readonly hasClients: boolean
  /** A history has requests, but does not say which belong to one job. */
  readonly unit: 'job' | 'request'
  readonly violation: { readonly name: string; readonly text: string; readonly at: number } | null
  readonly recording: Recording
  /** Repeats the run. Null if no option can express its lag. */
  readonly command: string | null
}

/** For a history: each operation is a job of its own. */
export function withOperations(recording: Recording): Recording {
  const operations = new Map<number, RecordedJob>()
  for (const { operation, began, ended, status } of recording.requests) {
    const outcome = status >= 200 && status < 300 ? 'right' : 'failed'
    const first = operations.get(operation)?.began ?? began
    operations.set(operation, {
      client: '',
      nth: operation,
      outcome,
      began: first,
      ended: ended ?? began,
      operations: [operation],
    })
  }
  return { ...recording, jobs: [...operations.values()] }
}

/** What a report draws: the jobs of clients, and the steps of the scenario as one more job before them. */
export interface RecordingWithSteps extends Recording {
  readonly hasSteps: boolean
}

/** Without steps, a request outside all jobs is that of a reader whose writer failed. */
export function withSteps(recording: Recording, scenario: Scenario | null): RecordingWithSteps {
  if (scenario?.steps.length === 0) return { ...recording, hasSteps: false }
  const ofJobs = new Set(recording.jobs.flatMap(({ operations }) => operations))
  const steps = recording.requests.filter(({ operation }) => !ofJobs.has(operation))
  const [first] = steps
  if (first === undefined) return { ...recording, hasSteps: false }
  const job: RecordedJob = {
    client: '',
    nth: -1,
    outcome: 'right',
    began: first.began,
    ended: Math.max(...steps.map(({ began, ended }) => ended ?? began)),
    operations: [...new Set(steps.map(({ operation }) => operation))],
  }
  return { ...recording, jobs: [job, ...recording.jobs], hasSteps: true }
}

/** Without the steps. */
export const clientJobs = ({ jobs, hasSteps }: Pick<RecordingWithSteps, 'jobs' | 'hasSteps'>): readonly RecordedJob[] =>
  hasSteps ? jobs.slice(1) : jobs
