/** Polls for something that happens in real time. */

import { vi } from 'vitest'

interface Polling {
  readonly timeout?: number
  readonly interval?: number
}

const ATTEMPTS_MS_MAX = 60_000
/** This limit is the timeout of a test in CI, so `until` does not give up earlier than its test. */
const CONDITION_MS_MAX = 1_200_000

/** Repeats an attempt until it does not throw, and returns its result. Throws the last error after the timeout. */
export const eventually = <T>(attempt: () => T | Promise<T>, polling: Polling = {}): Promise<T> =>
  vi.waitFor(attempt, { timeout: ATTEMPTS_MS_MAX, interval: 30, ...polling })

/** Waits until a condition is true. Unlike `eventually`, this function fails as soon as the condition throws. */
export async function until(isTrue: () => boolean | Promise<boolean>, polling: Polling = {}): Promise<void> {
  await vi.waitUntil(isTrue, { timeout: CONDITION_MS_MAX, interval: 10, ...polling })
}
