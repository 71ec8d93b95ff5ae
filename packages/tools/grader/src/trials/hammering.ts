/** Fails a client that retries a request many times without a wait. This rule holds in every trial. */

import { formatWait } from '@fourtwelve/report'
import { listAttempts, type Exchange } from '../gateway/exchanges.ts'
import type { RequestVerdict } from './trial.ts'

/**
 * The number of hasty retries of one request (retries after less than 90 ms) at which a client counts as hammering the
 * server. A client that starts with a wait of 1 ms and doubles it stays below this number.
 */
export const HASTY_RETRIES_MAX = 8

export const isHammering = ({ hastyRetries }: Exchange): boolean => hastyRetries >= HASTY_RETRIES_MAX

/**
 * Fails the request that the client hammered. If that request was no target, as when a real failover outlasts its
 * target, the last target before it fails. Harm is worse than haste, so a verdict of harm stays.
 */
export function judgeHammering(
  outcomes: readonly RequestVerdict[],
  all: readonly Exchange[],
): readonly RequestVerdict[] {
  const hasty = all.find(isHammering)
  if (hasty === undefined) return outcomes
  const hit = outcomes.filter(({ met: [first] }) => first !== undefined && first.at <= hasty.at)
  const blamed = hit.find(({ position }) => position === hasty.position) ?? hit.at(-1)
  if (blamed === undefined || blamed.cause === 'harmful-fallback') return outcomes
  const retries = listAttempts(hasty).filter(({ followsRedirect }) => !followsRedirect).length - 1
  const reason = `It hammered ${hasty.key}: ${retries} retries in ${formatWait(hasty.waitedMs)}.`
  const { position, met } = blamed
  return outcomes.with(outcomes.indexOf(blamed), { position, met, result: 'fail', reason, cause: 'no-wait' })
}
