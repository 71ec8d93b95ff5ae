/** Measures what went wrong in a run, so that a report can compare the run with variants of it. */

import { truncate } from '@fourtwelve/text'
import { isAffected, isRefused, type RecordedFault, type RecordedRequest, type Recording } from './recording.ts'
import { isWrong } from './worst-job.ts'

/** The reasons why jobs failed or read stale data. */
export interface Cause {
  /** The lag is a cause if problems go away in a simulation without lag. */
  readonly isLag: boolean
  /** The lag is named first if it is a cause, and explains more problems than the faults do. */
  readonly isLagFirst: boolean
  /** The faults without which problems go away in a simulation, as `identifyFaults` names them. */
  readonly faults: readonly string[]
  /** A sentence about an error that neither the lag nor a fault is known to explain. */
  readonly error: string | null
  /** A sentence for each simulation that has tested the cause. */
  readonly tests: readonly string[]
}

/** Names each fault by its kind and number, such as `kill 2`, which stay the same if a run has other times. */
export function identifyFaults({ faults }: Recording): ReadonlyMap<RecordedFault, string> {
  const counts = new Map<string, number>()
  return new Map(
    faults.map((each) => {
      const nth = (counts.get(each.fault) ?? 0) + 1
      counts.set(each.fault, nth)
      return [each, `${each.fault} ${nth}`]
    }),
  )
}

export const listCausingFaults = (recording: Recording, cause: Cause | null): readonly RecordedFault[] =>
  [...identifyFaults(recording)].flatMap(([fault, id]) => (cause?.faults.includes(id) === true ? [fault] : []))

const TEXT_LENGTH_MAX = 60
/** Matches the beginning of an error that Vault has wrapped in a list. */
const ERROR_LIST = /^\d+ errors? occurred:\s*\* /

/** Returns the share of the jobs that failed or read stale data. Without jobs, refused and marked requests count. */
export const measureProblems = ({ jobs, requests }: Recording): number =>
  jobs.length > 0
    ? jobs.filter(isWrong).length / jobs.length
    : requests.filter(isAffected).length / (requests.length || 1)

/** Lists the error that ended each failed job. Without jobs, lists the refused requests. */
export function listErrors({ jobs, requests }: Recording): readonly RecordedRequest[] {
  if (jobs.length === 0) return requests.filter(isRefused)
  const lastAttempts = new Map(requests.map((request) => [request.operation, request]))
  return jobs
    .filter(({ outcome }) => outcome === 'failed')
    .map(({ operations }) => operations.flatMap((operation) => lastAttempts.get(operation) ?? []))
    .flatMap((own) => own.findLast(({ status }) => status === 0 || status >= 300) ?? [])
}

/** Describes the first error with the most common status, as in `GET secret/data/a got 403 permission denied.` */
export function describeCommonError(recording: Recording): string | null {
  const errors = listErrors(recording)
  const counts = new Map<number, number>()
  for (const { status } of errors) counts.set(status, (counts.get(status) ?? 0) + 1)
  const most = Math.max(...counts.values())
  const request = errors.find(({ status }) => counts.get(status) === most)
  return request === undefined ? null : describeError(request)
}

export function describeError({ method, path, status, error }: RecordedRequest): string {
  const [text = ''] = error.replace(ERROR_LIST, '').split(/\n|\.$/)
  const response = status === 0 ? 'no response' : `${status} ${truncate(text, TEXT_LENGTH_MAX)}`.trim()
  return `${method} ${truncate(path, TEXT_LENGTH_MAX)} got ${response}.`
}

/**
 * Creates the cause for a run whose problems were not tested in further simulations. That cause names the most common
 * error, and blames neither lag nor a fault. Returns null if the run had no problems.
 */
export const createUntestedCause = (recording: Recording): Cause | null =>
  measureProblems(recording) === 0
    ? null
    : { isLag: false, isLagFirst: false, faults: [], error: describeCommonError(recording), tests: [] }
