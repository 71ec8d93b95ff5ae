/** The sweep of a scenario from the address, while it is made. */

import { signal } from '@preact/signals'
import { expect, it, onTestFinished, vi } from 'vitest'
import { nextRun, startSweep, SWEEP_MS_MAX, withResult } from '../dist/lag/sweep.js'
import { openWorkload, sweepWorkload, type OwnWorkload } from '../dist/playground/own-workload.js'
import { figuresAt } from '../dist/lag/sweep-data.js'

const result = (fates: string): Parameters<typeof withResult>[3] => ({ fates, time: null, active: 0.5 })
const RIGHT_IN_SAMPLE = { ...result('..'), failedInSample: 0 }

it('shows the nearest lag that is known', () => {
  const opened = openWorkload('a: file').sweep
  expect(figuresAt(opened, 'none', 1500)).toBeNull()
  const sweep = withResult(withResult(opened, 'none', 1500, result('x.o')), 'none', 3000, result('xxx'))
  expect(figuresAt(sweep, 'none', 1600)).toMatchObject({ jobs: 3, failed: 1, oldValue: 1 })
  expect(figuresAt(sweep, 'none', 6000)).toMatchObject({ failed: 3 })
  expect(figuresAt(sweep, 'retry', 1500)).toBeNull()
})

it('names a limit only when the runs on both sides of it are known', () => {
  const { sweep } = openWorkload('')
  const some = withResult(withResult(sweep, 'none', 1000, RIGHT_IN_SAMPLE), 'none', 6000, result('.x'))
  expect(some.limits).toEqual({})
  expect(withResult(some, 'none', 1100, result('xx')).limits).toEqual({ none: 1000 })
  expect(withResult(sweep, 'batch', 6000, RIGHT_IN_SAMPLE).limits).toEqual({ batch: null })
})

it('finds a limit before it fills in the strip, and lowers it where other seeds fail', () => {
  let sweep = startSweep(['go'], 6000)
  const lags: number[] = []
  for (let run = nextRun(sweep); run !== null && sweep.limits['go'] === undefined; run = nextRun(sweep)) {
    lags.push(run.lag)
    const sample = run.hasSample === true ? { failedInSample: run.lag > 3100 ? 0.01 : 0 } : {}
    sweep = withResult(sweep, 'go', run.lag, { ...result(run.lag > 3200 ? 'x' : '.'), ...sample })
  }
  expect(lags).toEqual([0, 1000, 2000, 3000, 4000, 5000, 6000, 3500, 3200, 3300, 3200, 3100, 3100])
  expect(sweep.limits).toEqual({ go: 3100 })
  expect(withResult(sweep, 'go', 3100, result('.')).limits).toEqual({ go: 3100 })
})

it('keeps the results and leaves the limit unknown after a timeout, and does not repeat the run', () => {
  const empty = startSweep(['none'], 6000)
  const sweep = empty.lags.reduce((before, lag) => withResult(before, 'none', lag, result('..')), empty)
  const own = signal<OwnWorkload | null>({ text: 'a: file', sweep })
  const runLater = vi.fn<Parameters<typeof sweepWorkload>[2]['runLater']>()
  onTestFinished(sweepWorkload(own, signal(300), { run: () => undefined, runLater }))
  runLater.mock.lastCall?.[1]({ problems: ['too large'] })
  expect(runLater.mock.calls.map(([task]) => task.hasSample)).toEqual([true])
  expect(own.value?.sweep).toEqual({ ...sweep, limits: {} })
})

it('runs every answer at the lag that is shown, also after its time is over, until the scenario is closed', () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const waiting: (() => number | undefined)[] = []
  const finish = (runs: number): readonly number[] =>
    Array.from({ length: runs }).flatMap(() => waiting.shift()?.() ?? [])
  const forAllAnswers = (lag: number): readonly number[] => Array.from({ length: 7 }, () => lag)
  const own = signal<OwnWorkload | null>(openWorkload('a: file'))
  const lag = signal(300)
  sweepWorkload(own, lag, {
    run: () => undefined,
    runLater(task, done) {
      waiting.push(() => {
        done({ problems: ['does not apply'], isNotApplicable: true })
        return task.lag
      })
    },
  })
  expect(finish(8)).toEqual([...forAllAnswers(300), 0])
  vi.advanceTimersByTime(SWEEP_MS_MAX)
  expect(finish(10)).toEqual([0])
  lag.value = 2300
  expect(finish(10)).toEqual(forAllAnswers(2300))
  own.value = null
  lag.value = 2400
  expect(finish(10)).toEqual([])
})
