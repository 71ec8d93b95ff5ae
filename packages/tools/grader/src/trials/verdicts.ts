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
export const AVOIDED_STANDBY = "It used the active node's address, so it reached no standby."
export const ONLY_STATUS = 'It only asked for the status of a node.'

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
  if (tokens < 2 || attempts[0]?.isBehind !== true || attempts.some((each) => each.hasAvoidedStandby)) return ''
  return ` But it used ${count(tokens, 'new token')}.`
}
