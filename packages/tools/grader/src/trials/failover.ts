/** The trials `step-down` and `crash`: each request fails once, because the active node changes. */

import { LONG_LAG_MS } from '@fourtwelve/report'
import { setTimeout as sleep } from 'node:timers/promises'
import { WAIT_MS_MIN, type Exchange } from '../gateway/exchanges.ts'
import type { Stage } from '../gateway/stage.ts'
import { WAITED_MS } from './pushback.ts'
import { createSurvivalRun, type Hit } from './survival.ts'
import type { Outcome, Send, Trial } from './trial.ts'
import { ONLY_STATUS } from './verdicts.ts'

/** Far more than an election needs, also on a busy machine. */
const ELECTION_MS_MAX = 30_000
const POLL_INTERVAL_MS = 5
/** A real crash takes 5 s or more. With `--strict`, the first request must outlast as much of it as of a long lag. */
const CRASH_WAIT_MS = LONG_LAG_MS - 50

export const TOO_FEW_STANDBYS = 'No other node can become active'

async function waitForSuccessor(stage: Stage): Promise<void> {
  for (const end = performance.now() + ELECTION_MS_MAX; performance.now() < end; await sleep(POLL_INTERVAL_MS))
    if (((await stage.findActive()) ?? stage.first) !== stage.first) return
  throw new Error(`no node has taken over from ${stage.first}`)
}

/** A single error cannot show whether a client that retries at once would ever wait. */
function noteMissingWait(outcome: Outcome, { met, attempts: [, retry] }: Hit): Outcome {
  if (outcome.result !== 'pass' || met.length > 1 || retry === undefined || retry.waitMs >= WAIT_MS_MIN) return outcome
  return { ...outcome, reason: 'It retried without a wait: see --strict.' }
}

/** The active node changes once in a run. Later requests only get the response that such a change causes. */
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
            // With `--strict`, a quick failover lasts until the client has waited, so a client that spins fails.
            isLasting: ({ waitedMs }, { isFirst }) =>
              context.isStrict && !stage.isRealFailover && waitedMs < (isFirst ? firstWaitMs : WAITED_MS),
            amend: noteMissingWait,
          }),
        )
      },
    }
  }

/**
 * Between two active nodes, a node returns 500 `local node not active`. No request can be timed to hit that moment, so
 * the active node takes that role for one request, and then hands over.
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

/** A quick failover elects the successor first, because a wait for a timeout would race with those of the client. */
export const crash: Trial = createTrial(2, CRASH_WAIT_MS, async (stage, send, isFirst, isStrict) => {
  const { first } = stage
  if (isFirst && !stage.isRealFailover) {
    await stage.stepDown(first)
    await waitForSuccessor(stage)
  }
  if (isFirst) await stage.kill(first)
  return send(isStrict ? { node: first, fault: 'bad-gateway' } : { node: first })
})
