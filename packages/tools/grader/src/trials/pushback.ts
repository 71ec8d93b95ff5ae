/** The trials `rate-limit` and `overload`: the active node rejects each request until the client has waited. */

import type { Exchange } from '../gateway/exchanges.ts'
import type { Stage } from '../gateway/stage.ts'
import { createSurvivalRun } from './survival.ts'
import type { Trial } from './trial.ts'
import { ONLY_STATUS } from './verdicts.ts'

/**
 * A little less than a second, Vault's default interval of a quota. Only the client's own waits count, so that a slow
 * machine gives it no advantage.
 */
export const WAITED_MS = 950

interface Pushback {
  readonly status: number
  readonly whyUnmet: string
  readonly canHit: (usual: Exchange) => boolean
  readonly impose: (stage: Stage, isOn: boolean) => Promise<void>
}

const createTrial =
  ({ status, whyUnmet, canHit, impose }: Pushback): Trial =>
  (context) => ({
    exposed: context.positions.filter(({ usual }) => context.isStrict || canHit(usual)),
    share: 'all',
    whyUnmet,
    start: (run) =>
      Promise.resolve(
        createSurvivalRun(context, run, {
          async inject(send, { position }) {
            // Vault's overload spares reads, but a load balancer without a healthy node returns 503 for them, too.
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
  whyUnmet: ONLY_STATUS,
  canHit: () => true,
  impose: (stage, isOn) => stage.setRateLimit(isOn),
})

export const overload: Trial = createTrial({
  status: 503,
  whyUnmet: 'It stored nothing, so it got no 503.',
  canHit: ({ served }) => served.lastWritten > 0,
  impose: (stage, isOn) => stage.setCondition(stage.first, isOn ? 'overloaded' : 'normal'),
})
