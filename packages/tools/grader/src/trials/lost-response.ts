/**
 * In the trial `lost-response`, Vault executes a request, but the connection breaks before the client gets the
 * response.
 */

import { createSurvivalRun, type Fault, type Hit } from './survival.ts'
import type { RequestVerdict, Trial } from './trial.ts'

/** Matches the requests that use up their own token. The trial skips them, because no client could repeat them. */
const SINGLE_USE = /(?:^|\/)(?:sys\/wrapping\/(?:unwrap|rewrap)|auth\/token\/revoke-self)$/

/**
 * Marks a request as not exercised, instead of failed, if its retry was rejected because its credential was used up. A
 * secret ID or a token can have a limited number of uses, and the request whose response was lost may have taken the
 * last.
 */
function excuseUsedCredential(
  outcome: RequestVerdict,
  { position, met, attempts: [first, retry] }: Hit,
): RequestVerdict {
  if (retry === undefined || retry.token !== first.token || retry.status === position.usual.status) return outcome
  if (retry.status !== 403 && !(retry.kind === 'login' && retry.status === 400)) return outcome
  const reason = `${first.key} used up its credential.`
  return { position, result: 'not-exercised', reason, met, isUnaffected: true, isHopeless: true }
}

export const lostResponse: Trial = (context) => {
  const inject: Fault['inject'] = (send) => send({ fault: 'lose' })
  return {
    exposed: context.positions.filter(({ usual }) => !SINGLE_USE.test(usual.path)),
    share: 'all',
    whyUnmet: 'It sent no request that can be repeated.',
    start: (run) => Promise.resolve(createSurvivalRun(context, run, { inject, amend: excuseUsedCredential })),
  }
}
