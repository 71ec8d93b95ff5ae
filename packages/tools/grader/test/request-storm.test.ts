import { expect, test } from 'vitest'
import type { Exchange } from '../dist/gateway/exchanges.js'
import { createStormDetector } from '../dist/trials/request-storm.js'

test.each([
  ['one worker without a wait', 1, (n: number) => 5 * n, true],
  ['four workers without a wait', 4, (n: number) => 5 * n, true],
  ['one worker that waits', 1, (n: number) => 200 * n, false],
  ['40 workers that each wait', 40, (n: number) => 5 * n, false],
  ['a worker that cleans up nine paths before it waits', 1, (n: number) => 5 * n + 200 * Math.floor(n / 10), false],
  ['a program that sends each of its usual requests once', 300, (n: number) => 5 * n, false],
])('judges %s', (_, usualRequests, timeOf, isStorm) => {
  const refusals = Array.from(
    { length: 300 },
    (__, n) =>
      ({
        at: timeOf(n),
        answeredAt: timeOf(n) + 1,
        previous: null,
        position: n < usualRequests ? {} : null,
      }) as Exchange,
  )
  expect(refusals.some(createStormDetector())).toBe(isStorm)
})
