/** Polls for something that happens in real time. */

import { vi } from 'vitest'
import { WAIT_TIMEOUT_MS } from './timeouts.ts'

interface Polling {
  readonly interval?: number
}

/** Repeats an attempt until it does not throw, and returns its result. Throws the last error after the timeout. */
export const eventually = <T>(attempt: () => T | Promise<T>, polling: Polling = {}): Promise<T> =>
  vi.waitFor(attempt, { timeout: WAIT_TIMEOUT_MS, interval: 30, ...polling })

/** Waits until a condition is true. Unlike `eventually`, this function fails as soon as the condition throws. */
export async function until(isTrue: () => boolean | Promise<boolean>, polling: Polling = {}): Promise<void> {
  await vi.waitUntil(isTrue, { timeout: WAIT_TIMEOUT_MS, interval: 10, ...polling })
}
