/** The rules that several trials share. */

import { formatWait } from '@fourtwelve/report'
import { count } from '@fourtwelve/text'
import type { Exchange } from '../gateway/exchanges.ts'
import type { Ending } from './trial.ts'

export const NO_STANDBY = 'The cluster has no standby: leave out --standbys 0.'
export const ONLY_STATUS = 'It only asked for the status of a node.'

/** A client hammers if it repeats a request so often without a wait. Doubling a wait of 1 ms stays below it. */
const HASTY_RETRIES_MAX = 8

export const isHammering = ({ hastyRetries }: Exchange): boolean => hastyRetries >= HASTY_RETRIES_MAX

/** Null if the client has succeeded. */
export function describeBadEnd({ code, hasDied, overrun, until, always }: Ending): string | null {
  if (always === 'broken') return '--always failed after it had succeeded.'
  if (hasDied) return `It exited with ${code} after --until had succeeded.`
  if (until === null ? code === 0 : until === 'met') return always === 'missed' ? '--always never succeeded.' : null
  if (code === null) return overrun ?? 'It was ended.'
  return `It exited with ${code}${until === null ? '' : ' before --until succeeded'}.`
}

/** Null unless the client has hammered. */
export function describeHammering(met: readonly Exchange[]): string | null {
  const hasty = met.find(isHammering)
  if (hasty === undefined) return null
  return `It hammered ${hasty.key}: ${countRetries(hasty.attempt - 1)} in ${formatWait(hasty.waitedMs)}.`
}

const countRetries = (retries: number): string => (retries === 1 ? '1 retry' : `${retries} retries`)

/** `2 retries in 3.4 s` */
export const describeRetries = (attempts: readonly Exchange[]): string =>
  `${countRetries(attempts.length - 1)} in ${formatWait(attempts.at(-1)?.waitedMs ?? 0)}`

export const countNewTokens = (attempts: readonly Exchange[]): number =>
  new Set(attempts.flatMap(({ token, hasNewToken }) => (hasNewToken ? [token] : []))).size

/** A trial lets the standby catch up with everything. A real one that lags rejects each new token in turn. */
export function noteLogins(attempts: readonly Exchange[]): string {
  const tokens = countNewTokens(attempts)
  if (tokens < 2 || attempts[0]?.isBehind !== true) return ''
  return ` But it used ${count(tokens, 'new token')}.`
}
