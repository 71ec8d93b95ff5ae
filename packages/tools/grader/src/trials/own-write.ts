/** The trial `own-write`: after a write, each read goes to a standby that lacks it (docs/412.md#stale-reads). */

import { missesWrite, type NodeId } from '@fourtwelve/protocol'
import { nameRequest } from '@fourtwelve/report'
import { isStored, type Exchange, type Position } from '../gateway/exchanges.ts'
import { isForwarded, isRefusedBy } from './lagging-standby.ts'
import { createSurvivalRun } from './survival.ts'
import type { RunContext, Trial, TrialContext, TrialRun } from './trial.ts'
import { NO_STANDBY } from './verdicts.ts'

/** A read stays stale so long, for a client that reads until it sees its write. */
const STALE_MS = 1_000

const UNMET = 'It read nothing that it had written.'
const UNMET_AFTER_TOKEN = 'It got a new token between its write and its read.'

/** Some requests only read although their method is POST, such as `transit/encrypt`. */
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
  /** The writes that the standby lacks. */
  let writes: Exchange[] = []
  /** The write that each stale read has missed. */
  const missed = new Map<Position | null, Exchange>()
  const isWrong = (read: Exchange): boolean => {
    const write = writes.findLast(({ answeredAt, served }) => answeredAt <= read.at && missesWrite(read.served, served))
    if (write !== undefined) missed.set(read.position, write)
    return write !== undefined || isRefusedBy(standby, read)
  }
  return createSurvivalRun(context, run, {
    // A read that began before the write was acknowledged cannot miss it.
    inject: (send, { at }) => send(writes.some(({ answeredAt }) => answeredAt <= at) ? { node: standby, isWrong } : {}),
    isMet: (exchange) => exchange.isBehind || exchange.isWrong,
    isLasting: ({ at }, { attempts: [first] }) => !first.isBehind && at - first.answeredAt < STALE_MS,
    async observe(exchange) {
      if (isStored(exchange)) writes.push(exchange)
      if (!exchange.createsToken) return
      // The standby must know every token, because a new one is the matter of other trials.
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
