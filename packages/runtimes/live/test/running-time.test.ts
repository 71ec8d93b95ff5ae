import { milliseconds, seconds } from '@fourtwelve/protocol'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runs } from '../../../../test/kit/random-runs.ts'
import { createRunningTime, createStallWatch } from '../src/machine/running-time.ts'

const LONGEST_TURN = milliseconds(100)

function watchThreeThreads() {
  let now = seconds(1_000)
  const numbers = createRunningTime(3)
  const watches = [0, 1, 2].map((thread) => createStallWatch({ numbers, thread }, () => now, seconds(5)))
  for (const watch of watches) watch.hold()
  /** Lets time pass, after which only these threads run. */
  const pass = (time: number, threads: number[]) => {
    now += time
    for (const thread of threads) watches[thread].hold()
  }
  return { watches, pass, listStalled: () => watches.map((watch) => watch.readMoment().stalled) }
}

test('no time is lost while every thread runs', () => {
  const { pass, listStalled } = watchThreeThreads()
  for (let turn = 0; turn < 100; turn++) pass(LONGEST_TURN, [0, 1, 2])
  expect(listStalled()).toEqual([0, 0, 0])
})

test('a suspension counts once, although every thread notices it', () => {
  const { pass, listStalled } = watchThreeThreads()
  pass(seconds(15) + LONGEST_TURN, [0, 1, 2])
  expect(listStalled()).toEqual([seconds(15), seconds(15), seconds(15)])
})

test('a thread that has stopped does not hold up the others', () => {
  const { watches, pass, listStalled } = watchThreeThreads()
  watches[0].stop()
  for (let turn = 0; turn < 100; turn++) pass(LONGEST_TURN, [1, 2])
  expect(listStalled()).toEqual([0, 0, 0])
})

test('the running time never goes back, and never gets more than a turn ahead of any thread', () => {
  const anyTurn = fc.tuple(fc.nat(3 * LONGEST_TURN), fc.shuffledSubarray([0, 1, 2]))
  const property = fc.property(fc.array(anyTurn, { maxLength: 20 }), (turns) => {
    const { watches, pass } = watchThreeThreads()
    const read = () => watches[0].readMoment().now - watches[0].readMoment().stalled
    const ranAt = watches.map(read)
    for (const [time, threads] of turns) {
      const before = read()
      pass(time, threads)
      expect(read()).toBe(Math.min(before + time, Math.min(...ranAt) + LONGEST_TURN))
      for (const thread of threads) ranAt[thread] = read()
    }
  })
  fc.assert(property, { numRuns: runs(50) })
})
