/**
 * A run in which each target meets a fault, and the client must do its work all the same.
 * Invariant: a request passes only if it has met the fault.
 */

import { formatWait, nameRequest } from '@fourtwelve/report'
import { isFailure, isRenewal, type Arrival, type Exchange, type Position } from '../gateway/exchanges.ts'
import type { Ending, Outcome, RunContext, Send, TrialContext, TrialRun } from './trial.ts'
import { describeBadEnd, describeHammering, describeRetries, isHammering, noteLogins } from './verdicts.ts'

/** A target, and what has become of it. */
export interface Hit {
  readonly position: Position
  /** Whether it is the first target that is no renewal. Vault Agent repeats a renewal only after about 10 s. */
  readonly isFirst: boolean
  readonly attempts: [Exchange, ...Exchange[]]
  /** The attempts that the fault has failed. */
  readonly met: Exchange[]
}

export interface Fault {
  /** Sends one attempt into the fault. */
  inject(send: Send, arrival: Arrival): Promise<Exchange>
  /** Whether the fault has caused this response. Default: whether it is a failure. */
  isMet?(exchange: Exchange): boolean
  /** Whether a retry meets the fault again. Default: no. */
  isLasting?(retry: Arrival, hit: Hit): boolean
  /** Sees every exchange of the run. */
  observe?(exchange: Exchange): Promise<void>
  /** Applies the trial's own rules to the verdict on a request. */
  amend?(outcome: Outcome, hit: Hit): Outcome
}

export function createSurvivalRun(
  { positions }: TrialContext,
  { targets, endAfter }: RunContext,
  fault: Fault,
): TrialRun {
  const hits = new Map<Position, Hit>()
  return {
    async handle(arrival, send) {
      const { position, previous } = arrival
      const earlier = position === null ? undefined : hits.get(position)
      const isTarget = position !== null && targets.has(position)
      const isDue =
        earlier === undefined
          ? isTarget
          : previous === earlier.met.at(-1) && fault.isLasting?.(arrival, earlier) === true
      const exchange = await (isDue ? fault.inject(send, arrival) : send())
      if (isTarget) {
        earlier?.attempts.push(exchange)
        const isFirst = !isRenewal(exchange) && [...hits.keys()].every(({ usual }) => isRenewal(usual))
        const hit: Hit = earlier ?? { position, isFirst, attempts: [exchange], met: [] }
        hits.set(position, hit)
        if (isDue && (fault.isMet?.(exchange) ?? isFailure(exchange))) hit.met.push(exchange)
        if (isDue && isHammering(exchange)) endAfter(0)
      }
      await fault.observe?.(exchange)
    },
    judge: (ending) =>
      Array.from(hits.values(), (hit) => {
        const outcome = judgeHit(hit, ending, positions)
        return fault.amend?.(outcome, hit) ?? outcome
      }),
  }
}

/** A daemon that is still running so long after a failed renewal has had its time for a retry. */
const RENEWAL_WATCHED_MS = 15_000
/** A daemon has stopped renewing if it has left out so many of the renewals that it sends without faults. */
const MISSED_RENEWALS = 3

/** Judges a renewal that was neither repeated nor replaced by a login. */
function judgeOpenRenewal(
  request: string,
  { key, answeredAt }: Exchange,
  { until, code, durationMs }: Ending,
  positions: readonly Position[],
): [Outcome['result'], string] {
  const watchedMs = durationMs - answeredAt
  if (until === null) return ['not-exercised', `It was done before it repeated ${request}. For a daemon, add --until.`]
  if (code !== null || watchedMs < RENEWAL_WATCHED_MS)
    return ['not-exercised', `It was done before it repeated ${request}.`]
  const [before, last] = positions.filter(({ usual }) => usual.key === key).slice(-2)
  const intervalMs = before === undefined || last === undefined ? Infinity : last.usual.at - before.usual.at
  return watchedMs > MISSED_RENEWALS * intervalMs
    ? ['fail', `It stopped renewing after an error of ${request}.`]
    : ['not-exercised', `It had not repeated ${request} after ${formatWait(watchedMs)}.`]
}

function judgeHit(hit: Hit, ending: Ending, positions: readonly Position[]): Outcome {
  const { position, attempts, met } = hit
  const [{ status, key, at }] = attempts
  const request = nameRequest(key, position.occurrence)
  const conclude = (result: Outcome['result'], reason: string): Outcome => ({ position, result, reason, met })
  if (met.length === 0) return { ...conclude('not-exercised', ''), isUnaffected: true }
  const hammering = describeHammering(met)
  if (hammering !== null) return conclude('fail', hammering)
  const badEnd = describeBadEnd(ending)
  const hasSucceeded = badEnd === null
  const ignored = `${ending.until === null ? 'It exited with 0' : '--until succeeded'} anyway.`
  const isDropped = ending.differences.some(({ unanswered }) => unanswered?.some((each) => met.includes(each)))
  // A request that fails without faults, too, has got through when it fails in that way.
  const retry = attempts.find(
    (each) => !met.includes(each) && (!isFailure(each) || each.status === position.usual.status),
  )
  if (retry !== undefined && isDropped)
    return conclude('fail', `Its retry of ${request} got a ${retry.status}. ${ignored}`)
  if (retry !== undefined)
    return conclude('pass', `It got through after ${describeRetries(attempts)}.${noteLogins(attempts)}`)
  if (hasSucceeded && isRenewal(attempts[0]))
    return ending.exchanges.some((each) => each.at > at && each.kind === 'login' && each.createsToken)
      ? conclude('pass', `It logged in again after the ${status === 0 ? 'broken connection' : status}.`)
      : conclude(...judgeOpenRenewal(request, attempts.at(-1) ?? attempts[0], ending, positions))
  if (hasSucceeded && !isDropped) return conclude('pass', `It did its work without repeating ${request}.`)
  const tried =
    attempts.length === 1
      ? `It did not retry the ${status === 0 ? 'broken connection' : status} of ${request}.`
      : `It gave up after ${describeRetries(attempts)}, at ${request}.`
  if (hasSucceeded) return conclude('fail', `${tried} ${ignored}`)
  const ended =
    ending.hasDied || ending.always === 'broken' || ending.always === 'missed' ? `${tried} ${badEnd}` : tried
  const reason = ending.overrun === null ? ended : `${ending.overrun} ${request} had not got through.`
  return { ...conclude('fail', reason), isDoubtful: true }
}
