import { expect, onTestFinished, test, vi } from 'vitest'
import { startHealthChecks } from '../dist/cluster/health-checks.js'

test('a failure counts from the next check or reset, and a recovery at once', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  let [health, resets] = [200, 0]
  const checks = startHealthChecks(
    () => [{ health }],
    () => resets,
  )
  const read = () => checks.readNodes()[0].health
  health = 429
  expect(read()).toBe(200)
  vi.advanceTimersByTime(250)
  expect(read()).toBe(429)
  health = 200
  expect(read()).toBe(200)
  vi.advanceTimersByTime(250)
  health = 473
  resets += 1
  expect(read()).toBe(473)
  checks.stop()
  expect(vi.getTimerCount()).toBe(0)
})
