/**
 * In the trial `own-write`, each targeted read goes to a standby that has not applied the client's earlier writes
 * (docs/reference/glossary.md#stale-read).
 */

import { missesWrite, type NodeId } from '@fourtwelve/protocol'
import { nameRequest } from '@fourtwelve/report'
import { isStored, type Exchange, type Position } from '../gateway/exchanges.ts'
import { isForwarded, isRefusedBy } from './lagging-standby.ts'
import { createSurvivalRun } from './survival.ts'
import type { RunContext, Trial, TrialContext, TrialRun } from './trial.ts'
import { NO_STANDBY } from './verdicts.ts'

/**
 * How long the retries of a stale read keep going to the lagging standby. After that, a client that reads until it sees
 * its write gets the current value.
 */
const STALE_MS = 1_000

const UNMET = 'It read nothing that it had written.'
const UNMET_AFTER_TOKEN = 'It got a new token between its write and its read.'

/** Returns whether a request only reads. This includes a POST that stores nothing, such as `transit/encrypt`. */
const isReading = ({ kind, served, status }: Exchange): boolean =>
  served.lastWritten === 0 && (kind === 'read' || (kind === 'write' && status === 200))

export const ownWrite: Trial = (context) => {
  const { stage, positions } = context
  const [standby] = stage.standbys
  if (standby === undefined) return NO_STANDBY
  const exposed: Position[] = []
  const written = new Set<string>()
  let [isLacking, whyUnmet] = [false, UNMET]
  for (const position of positions) {
    const { usual } = position
    if (isReading(usual) && isLacking) exposed.push(position)
    else if (isReading(usual) && written.has(usual.path)) whyUnmet = UNMET_AFTER_TOKEN
    if (isStored(usual)) written.add(usual.path)
    isLacking = !usual.createsToken && (isLacking || isStored(usual))
  }
  return {
    exposed,
    share: 'all',
    whyUnmet,
    start: (run) => stage.hold(standby).then(() => startRun(context, run, standby)),
  }
}

function startRun(context: TrialContext, run: RunContext, standby: NodeId): TrialRun {
  /** The client's writes that the standby has not applied. */
  let writes: Exchange[] = []
  /** Maps the position of each stale read to the write that the read did not see. */
  const missed = new Map<Position | null, Exchange>()
  const isWrong = (read: Exchange): boolean => {
    const write = writes.findLast(({ answeredAt, served }) => answeredAt <= read.at && missesWrite(read.served, served))
    if (write !== undefined) missed.set(read.position, write)
    return write !== undefined || isRefusedBy(standby, read)
  }
  return createSurvivalRun(context, run, {
    // Send the read to the standby only if it began after a write was acknowledged. An earlier read cannot be stale.
    inject: (send, { at }) => send(writes.some(({ answeredAt }) => answeredAt <= at) ? { node: standby, isWrong } : {}),
    isMet: (exchange) => exchange.isBehind || exchange.isWrong,
    isLasting: ({ at }, { attempts: [first] }) => !first.isBehind && at - first.answeredAt < STALE_MS,
    async observe(exchange) {
      if (isStored(exchange)) writes.push(exchange)
      if (!exchange.createsToken) return
      // Let the standby catch up after each new token, because other trials test new tokens.
      await context.stage.hold(standby)
      writes = []
    },
    amend(outcome, { position, met, attempts }) {
      const [read] = attempts
      if (met.length === 0 && isForwarded(read))
        return { position, result: 'pass', reason: 'The standby forwarded its read.', met: attempts }
      const write = missed.get(position)
      if (write === undefined) return outcome
      if (outcome.result === 'pass') return { ...outcome, reason: 'It read again until it saw its write.' }
      const request = nameRequest(read.key, position.occurrence)
      return {
        ...outcome,
        cause: 'no-index',
        reason:
          write.path === read.path
            ? `${request} returned a stale value.`
            : `${request} missed its write to ${write.path}.`,
      }
    },
  })
}
