/** Gives tests the timeouts that `vitest.config.js` has chosen for their project. */

import { inject } from 'vitest'

declare module 'vitest' {
  interface ProvidedContext {
    testTimeoutMs: number
    waitTimeoutMs: number
  }
}

/** A wait or a program may take almost as long as its test, which then still has time to report the cause. */
export const WAIT_TIMEOUT_MS: number = inject('waitTimeoutMs')

/** Returns the timeout for a test that may need more time than usual. The result is never below the usual timeout. */
export const extendTimeout = (neededMs: number): number => Math.max(neededMs, inject('testTimeoutMs'))
