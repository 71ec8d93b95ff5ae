/** The trial `lost-response`: Vault executes a write, but the connection breaks before the response. */

import { createSurvivalRun } from './survival.ts'
import type { Trial } from './trial.ts'

/** These requests use up their own token, so no client can repeat them. */
const SINGLE_USE = /(?:^|\/)(?:sys\/wrapping\/(?:unwrap|rewrap)|auth\/token\/revoke-self)$/

export const lostResponse: Trial = (context) => ({
  exposed: context.positions.filter(
    ({ usual }) => (usual.served.lastWritten > 0 || usual.createsToken) && !SINGLE_USE.test(usual.path),
  ),
  share: 'all',
  whyUnmet: 'It sent no write that can be repeated.',
  start: (run) => Promise.resolve(createSurvivalRun(context, run, { inject: (send) => send({ fault: 'lose' }) })),
})
