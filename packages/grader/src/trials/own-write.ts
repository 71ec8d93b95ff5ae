/** The trial `own-write`: the client reads what it has written on a standby that lacks the write. */

import { isAnswered, type Exchange } from '../gateway/exchanges.ts'
import { holdStandby, NO_STANDBY, releaseStandby } from './held-standby.ts'
import type { Trial } from './trial.ts'
import { describeBadEnd, judgeSurvival, judgeUnmet } from './verdicts.ts'

/** The standby catches up so long after its first old value, for a client that reads until it sees its write. */
const STALE_MS = 1_000

const UNMET = 'It read no path that it had written.'
const UNMET_AFTER_TOKEN =
  'It got a new token between its write and its read, and a standby that has caught up with that token has the write, too.'

/** How often the client has read a path after its first write to it. */
function countReadsBack(exchanges: readonly Exchange[], path: string): number {
  const answered = exchanges.filter((each) => each.path === path && isAnswered(each))
  const first = answered.findIndex(({ kind }) => kind === 'write')
  return first === -1 ? 0 : answered.slice(first).filter(({ kind }) => kind === 'read').length
}

export const ownWrite: Trial = async ({ stage }) => {
  const [standby] = stage.standbys
  if (standby === undefined) return NO_STANDBY
  /** The index of the last write to each path that the standby lacks. */
  const written = new Map<string, number>()
  /** The paths of the writes that the standby has got along with a later token. */
  const caughtUp = new Set<string>()
  /** The paths that have returned an old value, and whether their last read has. */
  const stale = new Map<string, boolean>()
  let whyUnmet = UNMET
  const met: Exchange[] = []
  let state: 'following' | 'held' | 'released' = 'following'
  const isOver = (at: number): boolean =>
    met.some(({ isBehind, answeredAt }) => isBehind || at - answeredAt >= STALE_MS)
  return {
    async handle({ kind, path, at }, send) {
      if (state === 'following' && kind === 'write') {
        await holdStandby(stage, standby)
        state = 'held'
      }
      const index = kind === 'read' ? written.get(path) : undefined
      if (index === undefined) {
        if (kind === 'read' && caughtUp.has(path)) whyUnmet = UNMET_AFTER_TOKEN
        const { served, createsToken } = await send()
        if (kind === 'write' && served.lastWritten > 0) written.set(path, served.lastWritten)
        // The standby must know every token, because a new one is the matter of other trials.
        if (createsToken && state === 'held') await releaseStandby(stage, standby)
        if (createsToken && state === 'held' && met.length > 0) state = 'released'
        else if (createsToken && state === 'held') {
          for (const each of written.keys()) caughtUp.add(each)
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
      if (exchange.isBehind) return
      const isOld = exchange.served.servedBy === standby && exchange.served.applied < index
      if (isOld || stale.has(path)) stale.set(path, isOld)
    },
    judge(ending) {
      if (met.length === 0) return judgeUnmet(ending, whyUnmet)
      // A read that the client sends anyway does not show that it has noticed the old value.
      const hasReadAgain = (path: string): boolean =>
        countReadsBack(ending.exchanges, path) > countReadsBack(ending.baseline, path)
      const [old] = [...stale].find(([path, isLastOld]) => isLastOld || !hasReadAgain(path)) ?? []
      if (old !== undefined)
        return { result: 'fail', reason: `It wrote ${old}, and then read what was there before.`, met }
      const rejected = met.filter(({ isBehind }) => isBehind)
      if (rejected.length > 0) return judgeSurvival(ending, rejected)
      const badEnd = describeBadEnd(ending)
      if (badEnd !== null) return { result: 'fail', reason: badEnd, met }
      const isForwarded = met.every(({ served }) => served.servedBy !== standby)
      const reason = isForwarded ? 'The standby forwarded its read.' : 'It read again until it saw its write.'
      return { result: 'pass', reason, met }
    },
  }
}
