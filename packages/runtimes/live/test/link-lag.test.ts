/** The lag of a live link counts its time from the start of the run, however long the cluster took to start. */

import { ActiveFaults, constantLag } from '@fourtwelve/runtime-contract'
import { expect, onTestFinished, test } from 'vitest'
import { createSharedClock, startLag } from '../dist/machine/wall-clock.js'
import { createLinkLag } from '../dist/node/link-lag.js'

const SECOND = 1_000_000

test('a spike comes at its time in the run, and a commit from before the run delays nothing', () => {
  const sharedClock = createSharedClock()
  const spikes = { first: 3 * SECOND, every: 60 * SECOND, add: 4 * SECOND, for: SECOND, jitter: 0 }
  let [now, due] = [3 * SECOND, 0]
  const lag = createLinkLag({
    to: 'n1',
    lag: { default: { ...constantLag(0), spikes }, links: [] },
    seed: 1,
    sharedClock,
    faults: new ActiveFaults(['n1']),
    clock: () => now,
    due: (through) => (due = through),
  })
  onTestFinished(lag.stop)
  const commit = (index, at) => {
    now = at
    lag.learn(index, at)
    return due
  }
  lag.follow('n0', 0)
  expect(commit(1, now)).toBe(0)
  const began = startLag(sharedClock)
  expect([commit(2, began + 3 * SECOND - 1), commit(3, began + 3 * SECOND)]).toEqual([2, 2])
})
