/** The trial `own-write`: the client reads what it has written on a standby that lacks the write. */

import type { Exchange } from '../gateway/exchanges.ts'
import { holdStandby, NO_STANDBY, releaseStandby } from './held-standby.ts'
import type { Trial } from './trial.ts'
import { describeBadEnd, judgeSurvival, judgeUnmet } from './verdicts.ts'

/** The standby catches up so long after its first old value, for a client that reads until it sees its write. */
const STALE_MS = 1_000

const UNMET = 'It read no path that it had written.'

export const ownWrite: Trial = async ({ stage }) => {
  const [standby] = stage.standbys
  if (standby === undefined) return NO_STANDBY
  /** The index of the last write to each path that the standby lacks. */
  const written = new Map<string, number>()
  /** The paths whose last read has returned an old value. */
  const stale = new Map<string, Exchange>()
  const met: Exchange[] = []
  let state: 'following' | 'held' | 'released' = 'following'
  const isOver = (at: number): boolean =>
    met.some(({ status, answeredAt }) => status === 412 || at - answeredAt >= STALE_MS)
  return {
    async handle({ kind, path, at }, send) {
      if (state === 'following' && kind === 'write') {
        await holdStandby(stage, standby)
        state = 'held'
      }
      const index = kind === 'read' ? written.get(path) : undefined
      if (index === undefined) {
        const { served, createsToken } = await send()
        if (kind === 'write' && served.lastWritten > 0) written.set(path, served.lastWritten)
        // The standby must know every token, because a 412 for a new one is the matter of other trials.
        if (createsToken && state === 'held') await releaseStandby(stage, standby)
        if (createsToken && state === 'held' && met.length > 0) state = 'released'
        else if (createsToken && state === 'held') {
          written.clear()
          state = 'following'
        }
        return
      }
      if (state === 'held' && isOver(at)) {
        state = 'released'
        await releaseStandby(stage, standby)
      }
      const exchange = await send(state === 'held' ? { node: standby } : {})
      if (state === 'held') met.push(exchange)
      if (exchange.status === 412) return
      if (exchange.served.servedBy === standby && exchange.served.applied < index) stale.set(path, exchange)
      else stale.delete(path)
    },
    judge(ending) {
      if (met.length === 0) return judgeUnmet(ending, UNMET)
      const [old] = stale.values()
      if (old !== undefined)
        return { result: 'fail', reason: `It wrote ${old.path}, and then read what was there before.`, met }
      const rejected = met.filter(({ status }) => status === 412)
      if (rejected.length > 0) return judgeSurvival(ending, rejected)
      const badEnd = describeBadEnd(ending)
      if (badEnd !== null) return { result: 'fail', reason: badEnd, met }
      const isForwarded = met.every(({ served }) => served.servedBy !== standby)
      const reason = isForwarded ? 'The standby forwarded its read.' : 'It read again until it saw its write.'
      return { result: 'pass', reason, met }
    },
  }
}
