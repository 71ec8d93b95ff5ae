/** The rules and sentences with which several trials judge a client. */

import { formatWait } from '@fourtwelve/report'
import { count } from '@fourtwelve/text'
import type { Exchange } from '../gateway/exchanges.ts'
import type { Ending, Verdict } from './trial.ts'

export const BEYOND_LIMIT: Omit<Verdict, 'met'> = {
  result: 'not-exercised',
  obstacle: 'limit',
  reason: 'This request was not tested, because a trial tests only a limited number of requests.',
}
export const NO_STANDBY = 'The cluster has no standby: leave out --standbys 0.'
export const ONLY_STATUS = 'It only asked for the status of a node.'

/**
 * The number of hasty retries of one request (retries after less than 90 ms) at which a client counts as hammering the
 * server. A client that starts with a wait of 1 ms and doubles it stays below this number.
 */
export const HASTY_RETRIES_MAX = 8

export const isHammering = ({ hastyRetries }: Exchange): boolean => hastyRetries >= HASTY_RETRIES_MAX

/**
 * Returns a sentence that says how the client's run failed, such as `It exited with 1.`, or null if the run succeeded.
 */
export function describeBadEnd({ code, hasDied, overrun, until, always }: Ending): string | null {
  if (always === 'broken') return '--always failed after it had succeeded.'
  if (hasDied) return `It exited with ${code} after --until had succeeded.`
  if (until === null ? code === 0 : until === 'met') return always === 'missed' ? '--always never succeeded.' : null
  if (code === null) return overrun ?? 'It was ended.'
  return `It exited with ${code}${until === null ? '' : ' before --until succeeded'}.`
}

/**
 * Returns a sentence that describes how the client hammered the server (retried many times without waiting), or null if
 * it did not.
 */
export function describeHammering(met: readonly Exchange[]): string | null {
  const hasty = met.find(isHammering)
  if (hasty === undefined) return null
  return `It hammered ${hasty.key}: ${countRetries(hasty.attempt - 1)} in ${formatWait(hasty.waitedMs)}.`
}

const countRetries = (retries: number): string => (retries === 1 ? '1 retry' : `${retries} retries`)

/** Describes the retries of one request and the total of their waits, such as `2 retries in 3.4 s`. */
export const describeRetries = (attempts: readonly Exchange[]): string =>
  `${countRetries(attempts.length - 1)} in ${formatWait(attempts.at(-1)?.waitedMs ?? 0)}`

export const countNewTokens = (attempts: readonly Exchange[]): number =>
  new Set(attempts.flatMap(({ token, hasNewToken }) => (hasNewToken ? [token] : []))).size

/**
 * Returns a note for the report if the client used several new tokens to get past a lagging standby, or '' otherwise.
 * That works in a trial, where the lag ends for all tokens at once, but a real lagging standby would reject each new
 * token in turn.
 */
export function noteLogins(attempts: readonly Exchange[]): string {
  const tokens = countNewTokens(attempts)
  if (tokens < 2 || attempts[0]?.isBehind !== true) return ''
  return ` But it used ${count(tokens, 'new token')}.`
}
