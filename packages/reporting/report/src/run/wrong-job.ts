/**
 * Records the requests of the first jobs that failed or read stale data in a run, and prints one such job as an
 * example.
 */

import { MICROS_PER_SECOND, type CallRecord, type HistoryRecord, type ReplyRecord } from '@fourtwelve/protocol'
import { joinErrors, type FinishedJob } from '@fourtwelve/scenario'
import type { Section, TextStyle } from '@fourtwelve/text'
import { fits, textTable, type Column, type Row } from '@fourtwelve/text/table'
import { fitItems } from './fit-screen.ts'
import { WRONG_OUTCOMES, type JobGroup } from './unchecked-jobs.ts'

interface Attempt {
  readonly call: CallRecord
  reply: ReplyRecord | null
}

export interface WrongJob {
  readonly job: FinishedJob
  /** One list for each request of the job, with its first attempt and its retries. */
  readonly requests: readonly (readonly Attempt[])[]
}

export interface WrongJobCollector {
  readonly observe: (record: HistoryRecord) => void
  readonly onJob: (job: FinishedJob) => void
  /** Returns the earliest job for each combination of client and bad outcome, sorted by start time. */
  readonly list: () => readonly WrongJob[]
}

/**
 * Creates a collector that keeps the requests of the first jobs that failed or read stale data. It accepts jobs and
 * history records in either order, because a live run reports all jobs before its history, whereas a simulation reports
 * each job after its records.
 */
export function collectWrongJobs(): WrongJobCollector {
  const byOperation = new Map<number, Attempt[]>()
  const open = new Map<number, Attempt>()
  const first = new Map<string, FinishedJob>()
  const forget = (job: FinishedJob | undefined): void => {
    for (const operation of job?.operations ?? []) byOperation.delete(operation)
  }
  return {
    observe(record) {
      if (record.kind === 'call') {
        const attempt: Attempt = { call: record, reply: null }
        const attempts = byOperation.get(record.op) ?? []
        attempts.push(attempt)
        byOperation.set(record.op, attempts)
        open.set(record.id, attempt)
      } else if (record.kind === 'reply') {
        const attempt = open.get(record.id)
        if (attempt !== undefined) attempt.reply = record
        open.delete(record.id)
      }
    },
    onJob(job) {
      if (job.outcome === 'right') return forget(job)
      const key = `${job.outcome} ${job.client}`
      const earlier = first.get(key)
      if (earlier !== undefined && earlier.began <= job.began) return forget(job)
      forget(earlier)
      first.set(key, job)
    },
    list: () =>
      [...first.values()]
        .toSorted((a, b) => a.began - b.began)
        .map((job) => ({ job, requests: job.operations.map((operation) => byOperation.get(operation) ?? []) })),
  }
}

const COLUMNS: readonly Column[] = (['left', 'right', 'left', 'left', 'left'] as const).map((align) => ({
  title: '',
  align,
}))
const REQUEST_COLUMN = 3
/** If a request has more attempts than this, the shortened table shows only its first and last attempts. */
const ATTEMPTS_SHOWN_MAX = 3

/** Formats the first of `jobs` that belongs to one of `groups`. The section is empty if there is no such job. */
export function formatFirstJob(
  jobs: readonly WrongJob[],
  groups: readonly JobGroup[],
  room: number,
  style: TextStyle,
): Section {
  const first = jobs.find(({ job }) =>
    groups.some(({ client, outcome }) => client === job.client && outcome === job.outcome),
  )
  return first === undefined ? [] : formatWrongJob(first, room, style)
}

/** Formats the requests of a job in at most `room` lines. */
export function formatWrongJob({ job, requests }: WrongJob, room: number, style: TextStyle): Section {
  const focus = job.operations.indexOf(job.wrongOperation ?? -1)
  const verb = WRONG_OUTCOMES.find(({ outcome }) => outcome === job.outcome)?.verb ?? job.outcome
  const lines = requests.map((attempts, at) => {
    const isShort = Number.isFinite(room) && attempts.length > ATTEMPTS_SHOWN_MAX
    const shown = isShort ? attempts.filter((_, nth) => nth === 0 || nth === attempts.length - 1) : attempts
    return shown.map((attempt, nth) => ({ ...attempt, harmed: at === focus && nth === shown.length - 1 ? job : null }))
  })
  const format = (shown: readonly (readonly ShownAttempt[])[]): Section => {
    const createRows = (isNarrow: boolean): readonly Row[] =>
      shown.flatMap((attempts) => attempts.map((one, nth) => createRow(one, attempts[nth - 1], isNarrow, style)))
    const rows = createRows(!fits(COLUMNS, createRows(false), style))
    const [, ...table] = textTable(COLUMNS, rows, { style, indentAt: REQUEST_COLUMN })
    return [`The first job of ${job.client} that ${verb}:`, ...table]
  }
  return fitItems(lines, { focus, room, noun: 'request' }, format, style)
}

interface ShownAttempt extends Attempt {
  /** The job if this is the attempt that made it fail or read stale data, and null for any other attempt. */
  readonly harmed: FinishedJob | null
}

function describeResponse({ call, reply, harmed }: ShownAttempt): string {
  if (harmed === null || harmed.outcome === 'failed') return joinErrors(reply?.errors ?? [])
  // A lost deletion or revocation gets a 204, except that a revocation by accessor gets a 200 with a warning.
  const isLost = reply?.lastWritten === 0 && (reply.status === 204 || call.path.endsWith('/revoke-accessor'))
  return `stale: ${reply?.servedBy ?? call.node} did not have the write yet${isLost ? ', and changed nothing' : ''}`
}

/**
 * Returns the table row for one attempt. In a narrow table, the error message goes below the row, and is omitted if the
 * previous attempt had the same one.
 */
function createRow(attempt: ShownAttempt, before: ShownAttempt | undefined, isNarrow: boolean, style: TextStyle): Row {
  const { call, reply, harmed } = attempt
  const isLost = reply === null || reply.status === 0
  const status = isLost ? 'no response' : String(reply.status)
  const detail = describeResponse(attempt)
  const isRepeated = before !== undefined && detail === describeResponse(before)
  const paint = harmed === null ? {} : { paint: style.red }
  return {
    cells: [
      { text: harmed === null ? ' ' : '✗', ...paint },
      { text: `${(call.t / MICROS_PER_SECOND).toFixed(3)}s`, paint: style.dim },
      { text: call.node },
      { text: before === undefined ? `${call.method} ${call.path}` : `  attempt ${call.attempt}` },
      { text: isNarrow || detail === '' ? status : `${status}${isLost ? ':' : ''} ${detail}`, ...paint },
    ],
    below: [isNarrow && !isRepeated ? detail : '', harmed?.failure ?? '']
      .filter((text) => text !== '')
      .map((text) => ({ text, ...paint })),
  }
}
