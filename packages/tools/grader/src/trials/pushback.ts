/**
 * In the trials `rate-limit` and `overload`, the active node rejects each targeted request until the client has waited
 * long enough between its retries.
 */

import type { Exchange } from '../gateway/exchanges.ts'
import type { Stage } from '../gateway/stage.ts'
import { createSurvivalRun } from './survival.ts'
import type { Trial } from './trial.ts'
import { ONLY_STATUS } from './verdicts.ts'

/**
 * The total time that a client must wait between its retries before a rejected request gets through. It is a little
 * less than 1 s, the default interval of a Vault quota. Only the client's own waits count, not the elapsed time, so
 * that a slow server does not help the client pass.
 */
export const WAITED_MS = 950

interface Pushback {
  readonly status: number
  readonly canHit: (usual: Exchange) => boolean
  readonly impose: (stage: Stage, isOn: boolean) => Promise<void>
}

const createTrial =
  ({ status, canHit, impose }: Pushback): Trial =>
  (context) => ({
    exposed: context.positions,
    share: 'all',
    whyUnmet: ONLY_STATUS,
    start: (run) =>
      Promise.resolve(
        createSurvivalRun(context, run, {
          async inject(send, { position }) {
            // An overloaded Vault still serves reads. They get the 503 of a load balancer that has no healthy node.
            if (position !== null && !canHit(position.usual)) return send({ fault: 'unavailable' })
            await impose(context.stage, true)
            const exchange = await send()
            await impose(context.stage, false)
            return exchange
          },
          isMet: (exchange) => exchange.status === status,
          isLasting: ({ waitedMs }) => waitedMs < WAITED_MS,
        }),
      ),
  })

export const rateLimit: Trial = createTrial({
  status: 429,
  canHit: () => true,
  impose: (stage, isOn) => stage.setRateLimit(isOn),
})

export const overload: Trial = createTrial({
  status: 503,
  canHit: ({ served }) => served.lastWritten > 0,
  impose: (stage, isOn) => stage.setCondition(stage.first, isOn ? 'overloaded' : 'normal'),
})
