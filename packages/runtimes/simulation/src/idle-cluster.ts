/**
 * Asks the nodes whether they are idle, and makes them skip their routine. The kernel decides when to ask.
 *
 * Invariant: the last heartbeats, echoes and canaries before the end of a pause are simulated, early enough for their
 * results to arrive. So whatever the nodes report afterwards has really been measured.
 */

import { quantileOf, type Distribution } from '@fourtwelve/runtime-contract'
import { micros, type Micros } from '@fourtwelve/protocol'
import {
  areIdle,
  heartbeatInterval,
  isSteady,
  nextRoutine,
  nextWork,
  skipCanaries,
  skipEchoes,
  skipHeartbeats,
  skipPolls,
} from '@fourtwelve/vault-node'
import type { IdleCluster } from './kernel.ts'
import { RUN_START, type SimulatedNode } from './simulated-node.ts'
import type { SimulationOptions } from './simulation-options.ts'

interface IdleDeps {
  readonly listNodes: () => readonly SimulatedNode[]
  /** Returns whether a client waits for a response, or a fault is in effect. */
  readonly isDisturbed: () => boolean
  readonly onSkippedCanaries: () => void
}

/** A random delay is assumed to stay below this quantile of its distribution. */
const LONGEST_DELAY_QUANTILE = 1 - 1e-9
/**
 * An upper bound of the messages and disk flushes that one replication canary causes in a row. They include its write,
 * its copy to a secondary cluster, the echo that reports its age, and the reply to that echo.
 */
const HOPS_MAX = 8
/** This many rounds of heartbeats are simulated at the end of a pause, so that at least one is complete. */
const LAST_ROUNDS = 2

const findLongest = (delay: Distribution): number => Math.ceil(quantileOf(delay)(LONGEST_DELAY_QUANTILE))
const onNodeClock = (time: number): Micros => micros(RUN_START + time)
const onKernelClock = (time: Micros | null): number => (time === null ? Infinity : time - RUN_START)

export function createIdleCluster(
  options: SimulationOptions,
  { listNodes, isDisturbed, onSkippedCanaries }: IdleDeps,
): IdleCluster {
  const interval = heartbeatInterval({ electionTimeout: options.config.election_timeout })
  let longest: { readonly heartbeat: number; readonly canary: number } | undefined

  /** Returns the longest times that a heartbeat and a canary are on their way, apart from the lag. */
  function findLongestTimes(): NonNullable<typeof longest> {
    if (longest !== undefined) return longest
    const heartbeat = findLongest(options.network.replication)
    const hop = heartbeat + findLongest(options.network.forwarding) + findLongest(options.flush)
    return (longest = { heartbeat, canary: HOPS_MAX * hop })
  }

  return {
    heartbeatInterval: micros(interval),
    findEndOfPause(now) {
      // On a network that can delay a heartbeat beyond the next one, any skipped round might have caused an election.
      if (isDisturbed() || findLongestTimes().heartbeat > interval) return now
      const states = listNodes().map(({ state }) => state)
      if (!areIdle(states, onNodeClock(now))) return now
      return Math.min(...states.map((state) => onKernelClock(nextWork(state))))
    },
    skipRoutine(end) {
      const nodes = listNodes()
      const { canary: transit } = findLongestTimes()
      const echoes = nodes.map(({ state }) => onKernelClock(skipEchoes(state, onNodeClock(end - transit))))
      // Work backwards from the first time at which a node reports the age of a canary to the time of that canary.
      const reportedAt = micros(Math.min(end, ...echoes) - transit)
      const standbys = nodes.filter(({ state }) => state.role !== 'active')
      const copiedAt = micros(
        Math.min(reportedAt, ...standbys.map(({ applying }) => applying.gate.findDueCommitTime(reportedAt))),
      )
      const writtenAt = Math.min(
        ...nodes.map((node) => node.copying()?.timer.gate.findDueCommitTime(micros(copiedAt - transit)) ?? copiedAt),
      )
      const states = nodes.map(({ state }) => state)
      for (const state of states) if (skipCanaries(state, onNodeClock(writtenAt))) onSkippedCanaries()
      skipPolls(states, onNodeClock(writtenAt))
    },
    skipHeartbeats(now, nextApply, end) {
      const nodes = listNodes()
      let until = Math.min(nextApply, end - LAST_ROUNDS * interval)
      for (const { state } of nodes) until = Math.min(until, onKernelClock(nextRoutine(state)))
      const rounds = Math.floor((until - now) / interval)
      if (rounds < 1 || !nodes.every(({ state }) => isSteady(state.raft, onNodeClock(now)))) return now
      for (const { state } of nodes) skipHeartbeats(state.raft, rounds)
      return now + rounds * interval
    },
  }
}
