/** In the trial `redirect`, each targeted request gets two 307s in a row, as it can from standbys during a failover. */

import { createSurvivalRun } from './survival.ts'
import type { Trial } from './trial.ts'
import { ONLY_STATUS } from './verdicts.ts'

/**
 * The number of consecutive redirects for each request. Two are needed to catch the official Go client, which follows
 * one redirect and treats the second as a success.
 */
const REDIRECTS = 2

export const redirect: Trial = (context) => ({
  exposed: context.positions,
  share: 'all',
  whyUnmet: ONLY_STATUS,
  start: (run) =>
    Promise.resolve(
      createSurvivalRun(context, run, {
        inject: (send) => send({ fault: 'redirect' }),
        isLasting: (_, { met }) => met.length < REDIRECTS,
      }),
    ),
})
