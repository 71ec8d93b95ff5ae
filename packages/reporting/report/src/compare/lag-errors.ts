/**
 * Words the warning for errors that an audit log shows to be caused by lag, but that the simulation does not reproduce.
 */

import type { LagErrorCheck } from '@fourtwelve/comparison'
import { count } from '@fourtwelve/text'

/** The maximum number of kinds of requests that one sentence of the advice names. The JSON output lists all of them. */
const KINDS_NAMED_MAX = 3

export interface LagErrorJson {
  readonly client: string
  readonly request: string
  readonly errors: number
  readonly requests: number
  /** False if the log does not prove that lag is the cause. */
  readonly certain: boolean
  /** True if standbys accepted the requests, but may have lost them or returned stale data. */
  readonly silent: boolean
  /** The number of errors that the simulation predicts, without any mitigation, for as many requests as the log has. */
  readonly predicted_errors: number
  readonly reproduced: boolean
}

export const lagErrorsJson = (checks: readonly LagErrorCheck[]): readonly LagErrorJson[] =>
  checks.map(({ client, request, errors, requests, isCertain, isSilent, predicted, isReproduced }) => ({
    client,
    request,
    errors,
    requests,
    certain: isCertain,
    silent: isSilent,
    predicted_errors: Number(predicted.toPrecision(3)),
    reproduced: isReproduced,
  }))

/** Describes the lag errors that the simulation does not reproduce. The text is empty if it reproduces all of them. */
export function describeUnreproduced(checks: readonly LagErrorCheck[]): string {
  const missed = checks.filter(({ isReproduced }) => !isReproduced).toSorted((a, b) => b.errors - a.errors)
  const errors = missed.filter(({ isSilent }) => !isSilent)
  // A request that is already named for its errors is not named again for the times that it was accepted.
  const silent = missed.filter(
    (one) => !errors.some(({ client, request }) => client === one.client && request === one.request),
  )
  return [describeErrors(errors), describeSilent(silent)].filter((text) => text !== '').join(' ')
}

function nameKinds(checks: readonly LagErrorCheck[], describe: (check: LagErrorCheck) => string): string {
  const more = checks.length - KINDS_NAMED_MAX
  const named = checks.slice(0, KINDS_NAMED_MAX).map(describe)
  return [...named, ...(more > 0 ? [`--json has ${count(more, 'more kind')}`] : [])].join('; ')
}

function describeSilent(missed: readonly LagErrorCheck[]): string {
  if (missed.length === 0) return ''
  const named = nameKinds(
    missed,
    ({ client, request, errors, requests }) => `${request} of ${client} (${errors} of ${requests})`,
  )
  const accepted = missed.some(({ isCertain }) => isCertain) ? 'accepted' : 'may have accepted'
  return (
    `In the audit log, standbys ${accepted} requests right after a write that they depend on: ${named}. ` +
    'These may have done nothing or returned stale data, and the simulation does not reproduce that.'
  )
}

function describeErrors(missed: readonly LagErrorCheck[]): string {
  if (missed.length === 0) return ''
  const hasCertain = missed.some(({ isCertain }) => isCertain)
  const named = nameKinds(missed, ({ client, request, errors, requests, predicted, isCertain }) => {
    const simulated = predicted === 0 ? 'none' : predicted < 1 ? 'under 1' : Math.round(predicted)
    const likely = isCertain || !hasCertain ? '' : 'only likely from lag; '
    return `${request} failed for ${client} in ${errors} of ${count(requests, 'request')} (${likely}simulated: ${simulated})`
  })
  const caused = hasCertain ? 'lag errors' : 'likely lag errors'
  return `The audit log has ${caused} that the simulation does not reproduce: ${named}.`
}

/** Returns a sentence that says how to reproduce or dismiss the rows of `lag_errors` that the simulation lacks. */
export function describeRemedy(checks: readonly LagErrorCheck[]): string {
  const missed = checks.filter(({ isReproduced }) => !isReproduced)
  if (missed.some(({ isCertain, isSilent }) => !isCertain && !isSilent))
    return 'If an error has another cause, delete its row from `lag_errors`.'
  if (missed.every(({ isSilent }) => isSilent)) return 'If that does no harm, delete the row from `lag_errors`.'
  return missed.every(({ isOwnWrite }) => isOwnWrite) ? '' : 'To test others, add such requests to a flow.'
}
