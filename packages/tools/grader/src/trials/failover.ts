/**
 * The trials `step-down` and `crash` change the active node, and make each targeted request fail as it would during
 * that failover.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { isRenewal, type Exchange, type Position } from '../gateway/exchanges.ts'
import type { Stage } from '../gateway/stage.ts'
import { PREFLIGHT } from './long-outage.ts'
import { WAITED_MS } from './pushback.ts'
import { createSurvivalRun } from './survival.ts'
import type { RequestVerdict, Send, Trial } from './trial.ts'
import { ONLY_STATUS } from './verdicts.ts'

/** How long to wait for a new active node. This is far more than an election needs, even on a busy machine. */
const ELECTION_MS_MAX = 30_000
const POLL_INTERVAL_MS = 5
/**
 * How long the client must wait in total before the first request in `crash` gets through. Three of four crashes of a
 * real Vault stopped writes for less than this (bench/src/accuracy/README.md#failover).
 */
const CRASH_WAIT_MS = 11_950

export const TOO_FEW_STANDBYS = 'No other node can become active'

async function waitForSuccessor(stage: Stage): Promise<void> {
  for (const end = performance.now() + ELECTION_MS_MAX; performance.now() < end; await sleep(POLL_INTERVAL_MS))
    if (((await stage.findActive()) ?? stage.first) !== stage.first) return
  throw new Error(`no node has taken over from ${stage.first}`)
}

/**
 * Creates a failover trial. The active node really changes only once per run, at the first targeted request. Later
 * targeted requests just get the error that a failover would cause.
 */
const createTrial =
  (
    standbysNeeded: number,
    firstWaitMs: number,
    failOver: (stage: Stage, send: Send, isFirst: boolean) => Promise<Exchange>,
  ): Trial =>
  (context) => {
    const { stage, positions } = context
    if (stage.standbys.length < standbysNeeded) return `${TOO_FEW_STANDBYS}: use --standbys ${standbysNeeded} or more.`
    return {
      exposed: positions,
      share: stage.isRealFailover ? 'few' : 'all',
      isOnePerRun: stage.isRealFailover,
      whyUnmet: ONLY_STATUS,
      start(run) {
        let injected = 0
        return Promise.resolve(
          createSurvivalRun(context, run, {
            inject: (send) => failOver(stage, send, injected++ === 0),
            // In a quick failover, retries keep failing until the client has waited as long as a real one would take.
            isLasting: ({ waitedMs }, { isFirst }) =>
              !stage.isRealFailover && waitedMs < (isFirst ? firstWaitMs : WAITED_MS),
            lastsByItself: stage.isRealFailover,
          }),
        )
      },
    }
  }

/**
 * The trial `step-down`. While no node is active, Vault returns 500 `local node not active`. A request cannot be timed
 * to hit that short moment, so the active node is made to return this error for one request, and then steps down.
 */
export const stepDown: Trial = createTrial(1, WAITED_MS, async (stage, send, isFirst) => {
  const node = (await stage.findActive()) ?? stage.first
  await stage.setCondition(node, 'plain-standby')
  const exchange = await send({ node })
  await stage.setCondition(node, 'normal')
  if (isFirst) await stage.stepDown(node)
  if (!stage.isRealFailover) await waitForSuccessor(stage)
  return exchange
})

/**
 * The trial `crash`, which kills the active node. In a quick failover, the node steps down before it is killed, because
 * waiting for an election timeout would race with the client's own timeouts.
 */
export const crash: Trial = createTrial(2, CRASH_WAIT_MS, async (stage, send, isFirst) => {
  const { first } = stage
  if (isFirst && !stage.isRealFailover) {
    await stage.stepDown(first)
    await waitForSuccessor(stage)
  }
  if (isFirst) await stage.kill(first)
  return send({ node: first, fault: 'bad-gateway' })
})

/**
 * `crash` gives only its first request the whole outage, to save time. `patient` has that request, and those that the
 * client retried for as long in `long-outage`. `doubtful` has the requests that `crash` must test again: those that the
 * client gave up on sooner, and a login, a read and a write if neither trial has measured one.
 */
export function sortByPatience(
  crashes: readonly RequestVerdict[],
  outages: readonly RequestVerdict[],
): Record<'patient' | 'doubtful', readonly Position[]> {
  const candidates = crashes.map(({ position }) => position).filter(({ usual }) => !isRenewal(usual))
  const waits = new Map(outages.map(({ position, met }) => [position, met.at(-1)?.waitedMs]))
  const patient = candidates.filter((each, at) => at === 0 || (waits.get(each) ?? 0) >= CRASH_WAIT_MS)
  const impatient = candidates.filter((each) => waits.get(each) !== undefined && !patient.includes(each))
  // A preflight has a retry loop of its own, so it says nothing about the program's reads.
  const isTypical = ({ usual }: Position): boolean => !PREFLIGHT.test(usual.path)
  const measured = new Set([...patient, ...impatient].filter(isTypical).map(({ usual }) => usual.kind))
  const unmeasured = candidates
    .filter(isTypical)
    .filter(({ usual }) => !measured.has(usual.kind) && measured.add(usual.kind))
  return { patient, doubtful: [...impatient, ...unmeasured] }
}
