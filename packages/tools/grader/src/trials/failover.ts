/**
 * The trials `step-down` and `crash` change the active node, and make each targeted request fail as it would during
 * that failover.
 */

import { LONG_LAG_MS } from '@fourtwelve/report'
import { setTimeout as sleep } from 'node:timers/promises'
import { WAIT_MS_MIN, type Exchange } from '../gateway/exchanges.ts'
import type { Stage } from '../gateway/stage.ts'
import { WAITED_MS } from './pushback.ts'
import { createSurvivalRun, type Hit } from './survival.ts'
import type { RequestVerdict, Send, Trial } from './trial.ts'
import { ONLY_STATUS } from './verdicts.ts'

/** How long to wait for a new active node. This is far more than an election needs, even on a busy machine. */
const ELECTION_MS_MAX = 30_000
const POLL_INTERVAL_MS = 5
/**
 * With `--strict`, how long the client must wait in total before the first request in `crash` gets through. A real
 * crash causes errors for 5 s or more, but the trial only demands about as much patience as `long-lag` does.
 */
const CRASH_WAIT_MS = LONG_LAG_MS - 50

export const TOO_FEW_STANDBYS = 'No other node can become active'

async function waitForSuccessor(stage: Stage): Promise<void> {
  for (const end = performance.now() + ELECTION_MS_MAX; performance.now() < end; await sleep(POLL_INTERVAL_MS))
    if (((await stage.findActive()) ?? stage.first) !== stage.first) return
  throw new Error(`no node has taken over from ${stage.first}`)
}

/**
 * Adds a note to a passed request that the client retried once without waiting. A single error cannot show whether the
 * client would wait before further retries, so the note points to `--strict`.
 */
function noteMissingWait(outcome: RequestVerdict, { attempts: [, retry, further] }: Hit): RequestVerdict {
  if (outcome.result !== 'pass' || further !== undefined || retry === undefined || retry.waitMs >= WAIT_MS_MIN)
    return outcome
  return { ...outcome, reason: 'One retry was enough. --strict tests more.' }
}

/**
 * Creates a failover trial. The active node really changes only once per run, at the first targeted request. Later
 * targeted requests just get the error that a failover would cause.
 */
const createTrial =
  (
    standbysNeeded: number,
    firstWaitMs: number,
    failOver: (stage: Stage, send: Send, isFirst: boolean, isStrict: boolean) => Promise<Exchange>,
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
            inject: (send) => failOver(stage, send, injected++ === 0, context.isStrict),
            // With `--strict`, retries keep failing in a quick failover until the client has waited long enough, so a
            // client that retries without waiting fails the trial.
            isLasting: ({ waitedMs }, { isFirst }) =>
              context.isStrict && !stage.isRealFailover && waitedMs < (isFirst ? firstWaitMs : WAITED_MS),
            lastsByItself: stage.isRealFailover,
            amend: noteMissingWait,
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
export const crash: Trial = createTrial(2, CRASH_WAIT_MS, async (stage, send, isFirst, isStrict) => {
  const { first } = stage
  if (isFirst && !stage.isRealFailover) {
    await stage.stepDown(first)
    await waitForSuccessor(stage)
  }
  if (isFirst) await stage.kill(first)
  return send(isStrict ? { node: first, fault: 'bad-gateway' } : { node: first })
})
