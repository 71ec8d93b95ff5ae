/** The trials in which a held standby says that it is behind: `new-token`, `long-lag` and `stuck-standby`. */

import type { NodeId } from '@fourtwelve/protocol'
import { formatWait, LONG_LAG_MS } from '@fourtwelve/report'
import { findLongestRetries, isFailure, type Arrival, type Exchange } from '../gateway/exchanges.ts'
import { createSurvivalRun, type Fault, type Hit } from './survival.ts'
import type { Outcome, RunContext, Trial, TrialContext, TrialPlan, TrialRun } from './trial.ts'
import { countNewTokens, describeHammering, describeRetries, isHammering, NO_STANDBY } from './verdicts.ts'

/** How long `stuck-standby` watches a client after its first refusal, besides the time that it needs without faults. */
const STUCK_MS = 10_000

interface Lag {
  readonly share: TrialPlan['share']
  /** Tells whether a request can meet the standby. `hasWritten`: the client has stored something before it. */
  readonly needsLog: (arrival: Arrival, hasWritten: boolean) => boolean
  readonly whyUnmet: string
  readonly start: (context: TrialContext, run: RunContext, standby: NodeId) => TrialRun
}

const createTrial =
  ({ share, needsLog, whyUnmet, start }: Lag): Trial =>
  (context) => {
    const { stage, positions } = context
    const [standby] = stage.standbys
    if (standby === undefined) return NO_STANDBY
    const firstWrite = positions.find(({ usual }) => usual.served.lastWritten > 0)?.number ?? Infinity
    return {
      exposed: positions.filter(({ usual, number }) => usual.kind !== 'login' && needsLog(usual, number > firstWrite)),
      share,
      isHopeless: share === 'first',
      whyUnmet,
      start: (run) => stage.hold(standby).then(() => start(context, run, standby)),
    }
  }

export const isForwarded = ({ served }: Exchange): boolean => served.forwarded !== null && served.forwarded !== 'always'

const describeForwarding = ({ stage }: TrialContext): string =>
  `It was forwarded, so it got no ${stage.dialect.behind.status}.`

/** The standby stays held, so that every target can meet it. A retry after the fault goes to the active node. */
const startLag =
  (isLasting: Required<Fault>['isLasting'], amend: Required<Fault>['amend'] = (outcome) => outcome): Lag['start'] =>
  (context, run, standby) =>
    createSurvivalRun(context, run, {
      inject: (send) => send({ node: standby }),
      isMet: ({ isBehind }) => isBehind,
      isLasting,
      amend: (outcome, hit) =>
        hit.met.length === 0 && isForwarded(hit.attempts[0])
          ? { ...outcome, reason: describeForwarding(context) }
          : amend(outcome, hit),
    })

/** Only the first request gets two 412s, which keeps the trial short. `long-lag` asks more of the others. */
export const newToken: Trial = createTrial({
  share: 'all',
  needsLog: ({ hasNewToken }) => hasNewToken,
  whyUnmet: 'It used no new token but root or batch tokens.',
  start: startLag((_, { isFirst, met }) => isFirst && met.length < 2),
})

/**
 * `new-token` on OpenBao. A standby forwards most requests with a token that it lacks, but answers some with 403: the
 * preflight of `bao kv`, and all of them with `disable_ssct_tokens = false`.
 */
export const unknownToken: Trial = createTrial({
  share: 'all',
  needsLog: ({ hasNewToken }) => hasNewToken,
  whyUnmet: 'It used no new token but root or batch tokens.',
  start: (context, run, standby) =>
    createSurvivalRun(context, run, {
      inject: (send) => send({ node: standby, isWrong: (exchange) => isRefusedBy(standby, exchange) }),
      amend: (outcome, { position, met, attempts }) =>
        met.length === 0 && attempts[0].served.servedBy !== standby
          ? { position, result: 'pass', reason: 'The standby forwarded its request.', met: attempts }
          : outcome,
    }),
})

/** A standby that lacks a token, a policy or a mount returns an error for a request that has had none. */
export const isRefusedBy = (standby: NodeId, { served, status, position }: Exchange): boolean =>
  served.servedBy === standby && status >= 400 && status !== position?.usual.status

/** OpenBao forwards a token that a standby lacks, so only an index can make it refuse. */
function describeNeed({ stage: { dialect } }: TrialContext): Pick<Lag, 'needsLog' | 'whyUnmet'> {
  const includesToken = dialect.name === 'vault'
  return {
    needsLog: ({ hasNewToken, hasIndex }, hasWritten) => (includesToken && hasNewToken) || (hasIndex && hasWritten),
    whyUnmet: includesToken
      ? 'It sent no new service token or X-Vault-Index.'
      : 'It sent no X-Vault-Index after a write.',
  }
}

export const longLag: Trial = (context) =>
  createTrial({
    ...describeNeed(context),
    share: 'few',
    start: context.isStrict
      ? startLag(isLaggingSteadily, (outcome, hit) => requireOneIndex(requireOneToken(outcome, hit), hit))
      : startLag(({ at }, { attempts: [first] }) => at - first.answeredAt < LONG_LAG_MS, requireOneToken),
  })(context)

/** With `--strict`, a lag begins again with each new index, until the request has been refused for this long. */
const STEADY_LAG_MS_MAX = 4 * LONG_LAG_MS

/** Returns how long the standby has refused the index of this attempt. */
function measureRefusal({ at, index }: Arrival, { met }: Hit): number {
  return at - (met.find((each) => each.index === index)?.answeredAt ?? at)
}

function isLaggingSteadily(retry: Arrival, hit: Hit): boolean {
  const refusedMs = retry.at - hit.attempts[0].answeredAt
  const hasNewIndex = retry.hasIndex && hit.met.some(({ index }) => index !== retry.index)
  return hasNewIndex
    ? measureRefusal(retry, hit) < LONG_LAG_MS && refusedMs < STEADY_LAG_MS_MAX
    : refusedMs < LONG_LAG_MS
}

/** A client that writes again before each retry needs a newer index each time, so a lagging standby never serves it. */
function requireOneIndex(outcome: Outcome, hit: Hit): Outcome {
  const [last, lastRefused] = [hit.attempts.at(-1), hit.met.at(-1)]
  if (outcome.result !== 'pass' || last === undefined || lastRefused === undefined) return outcome
  const isCutShort = last.at - hit.attempts[0].answeredAt >= STEADY_LAG_MS_MAX
  const indexes = new Set(hit.met.map(({ index }) => index))
  if (!isCutShort || indexes.size < 3 || last.index === lastRefused.index) return outcome
  const reason = `It sent a newer index with each retry of ${last.key}.`
  return { ...outcome, result: 'fail', reason, cause: 'new-index-per-retry' }
}

/** The trial ends the lag for all tokens at once. On a standby that keeps lagging, it begins again with each one. */
function requireOneToken(outcome: Outcome, { attempts, met }: Hit): Outcome {
  const tokens = countNewTokens(attempts)
  const firstRejections = new Map(met.toReversed().map(({ token, answeredAt }) => [token, answeredAt]))
  const hasOutlastedLag = attempts.some(
    (each) => !isFailure(each) && each.at - (firstRejections.get(each.token) ?? Infinity) >= LONG_LAG_MS,
  )
  if (outcome.result !== 'pass' || tokens < 2 || hasOutlastedLag) return outcome
  const [{ key }] = attempts
  const reason = `It used ${tokens} new tokens for ${key}, and kept none.`
  return { ...outcome, result: 'fail', reason, cause: 'new-token-per-retry' }
}

/** No request gets through here, so the client meets the standby with whatever it sends until it gives up. */
export const stuckStandby: Trial = (context) => {
  const { needsLog, whyUnmet } = describeNeed(context)
  const start: Lag['start'] = (_, { targets, endAfter }, standby) => {
    const met: Exchange[] = []
    let [hasWritten, hasForwarded] = [false, false]
    return {
      async handle(arrival, send) {
        const isDue = !hasForwarded && ['read', 'write'].includes(arrival.kind) && needsLog(arrival, hasWritten)
        const exchange = await send(isDue ? { node: standby } : {})
        hasWritten ||= exchange.served.lastWritten > 0
        // A held standby delays each write that it forwards, which is no part of this trial.
        hasForwarded ||= isDue && met.length === 0 && isForwarded(exchange)
        if (!exchange.isBehind) return
        met.push(exchange)
        endAfter(isHammering(exchange) ? 0 : STUCK_MS + context.baselineMs)
      },
      judge({ code, exchanges }) {
        const [target] = targets
        const position = (met.find(isHammering) ?? met[0])?.position ?? target
        if (position === undefined) return []
        if (met.length === 0) {
          const reason = hasForwarded ? describeForwarding(context) : ''
          return [{ position, result: 'not-exercised', reason, met, isUnaffected: true }]
        }
        const hammering = describeHammering(met)
        const reason = hammering ?? describeBackoff(findLongestRetries(exchanges, met), code !== null)
        return [{ position, result: hammering === null ? 'pass' : 'fail', reason, met }]
      },
    }
  }
  return createTrial({ share: 'first', needsLog, whyUnmet, start })(context)
}

function describeBackoff(attempts: readonly Exchange[], hasExited: boolean): string {
  if (attempts.length > 1)
    return `It sent ${describeRetries(attempts)}, and ${hasExited ? 'gave' : 'had not given'} up.`
  return hasExited ? 'It gave up without a retry.' : `It sent no retry within ${formatWait(STUCK_MS)}, and was ended.`
}
