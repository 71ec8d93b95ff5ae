/** Anybody can write a scenario for an address, also one that never ends. */

import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createSimulatorClient, type SimulatorClient } from '../dist/simulator/client.js'
import type { SimulationResult, SimulationTask } from '../dist/simulator/simulate.js'

/** A worker that does what the test says. */
class FakeWorker extends EventTarget {
  static readonly started: FakeWorker[] = []
  readonly tasks: SimulationTask[] = []
  isTerminated = false

  constructor() {
    super()
    FakeWorker.started.push(this)
  }
  postMessage(task: SimulationTask): void {
    this.tasks.push(task)
  }
  terminate(): void {
    this.isTerminated = true
  }
  finish(data: SimulationResult): void {
    this.dispatchEvent(new MessageEvent('message', { data }))
  }
}

const task = (scenario: string): SimulationTask => ({ scenario, settings: [], mitigation: null })
const DONE: SimulationResult = { problems: ['done'] }

beforeEach(() => {
  vi.useFakeTimers()
  vi.stubGlobal('document', { getElementById: () => ({ textContent: 'code' }) })
  vi.stubGlobal('Worker', FakeWorker)
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
  FakeWorker.started.length = 0
})

function start(): SimulatorClient {
  const client = createSimulatorClient()
  if (client === null) throw new Error('there are workers')
  return client
}

it('runs the newest task next, and the others only if nobody waits', () => {
  const client = start()
  const ended: string[] = []
  const run = (name: string, how: SimulatorClient['run']): void => how(task(name), () => ended.push(name))
  run('first', client.run)
  run('later', client.runLater)
  run('dropped', client.run)
  run('newest', client.run)
  const [worker] = FakeWorker.started
  for (let left = 3; left > 0; left -= 1) worker?.finish(DONE)
  expect(ended).toEqual(['first', 'newest', 'later'])
})

it.each([
  ['takes too long', () => vi.runOnlyPendingTimers()],
  ['needs too much memory', () => FakeWorker.started[0]?.dispatchEvent(new Event('error'))],
])('gives up a run that %s, and continues with the next', (_, happen) => {
  const client = start()
  const results: SimulationResult[] = []
  client.run(task('endless'), (result) => results.push(result))
  client.run(task('short'), (result) => results.push(result))
  happen()
  const [first, second] = FakeWorker.started
  expect([first?.isTerminated, second?.tasks]).toEqual([true, [task('short')]])
  second?.finish(DONE)
  expect(results).toEqual([{ problems: [expect.stringContaining('too large for a page')] }, DONE])
})

it('replaces a worker that cannot load only when there is a task', () => {
  const client = start()
  FakeWorker.started[0]?.dispatchEvent(new Event('error'))
  expect(FakeWorker.started).toHaveLength(1)
  client.run(task('next'), () => undefined)
  expect(FakeWorker.started[1]?.tasks).toEqual([task('next')])
})

it('reuses the worker of a finished comparison, and terminates that of an abandoned one', () => {
  const client = start()
  const received: string[] = []
  const advise = (name: string) => client.advise({ advise: task(name), needsFacts: false }, () => received.push(name))
  const stopFirst = advise('first')
  const [, adviser] = FakeWorker.started
  adviser?.finish({ advice: {} })
  const stopSecond = advise('second')
  stopFirst()
  adviser?.finish({ runs: 1 })
  expect([received, adviser?.tasks.length, adviser?.isTerminated]).toEqual([['first', 'second'], 2, false])
  stopSecond()
  advise('third')
  expect([adviser?.isTerminated, FakeWorker.started.length]).toEqual([true, 3])
})
