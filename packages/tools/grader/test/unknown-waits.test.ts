import { expect, test } from 'vitest'
import type { Exchange } from '../dist/gateway/exchanges.js'
import { isWaitUnknown } from '../dist/trials/verdicts.js'

test.each([
  ['never waits, on a busy machine', 10, 1000, 940, true],
  ['never waits, and gets almost no CPU time', 2, 1100, 1090, true],
  ['waits 100 ms, on an idle machine', 10, 1020, 0, false],
  ['waits 100 ms, on a busy machine', 3, 1200, 900, false],
  ['waits 1 s, on a busy machine', 1, 3000, 2000, false],
  ['gets past a fault that needs no wait', 2, 200, 195, false],
])('whether the waits are unknown for a client that %s', (_, retries, waitedMs, queuedMs, isUnknown) => {
  expect(isWaitUnknown({ attempt: retries + 1, waitedMs, queuedMs } as Exchange)).toBe(isUnknown)
})
