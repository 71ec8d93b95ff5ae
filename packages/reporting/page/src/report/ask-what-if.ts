/** Simulates a run again under each mitigation, and with a smaller lag or a shorter fault. */

import { effect } from '@preact/signals'
import { isWrong } from '../recording/worst-job.ts'
import { listAnswers } from '../simulator/answers.ts'
import type { SimulatorClient } from '../simulator/client.ts'
import type { Handle } from './cause.ts'
import { clientJobs, withSteps } from './run-data.ts'
import type { RunState } from './run-store.ts'

/**
 * Simulates the mitigations one after another, and starts over when the user changes the lag or the fault's duration.
 */
export function askWhatIf(state: RunState, simulator: SimulatorClient): void {
  const { data, asItRan, causeHandle, times, whatIf, limit, taskOf } = state
  if (data.scenario === null || !data.hasClients) return
  if (causeHandle !== null && causeHandle.initial > 0 && clientJobs(asItRan).some(isWrong)) limit.value = 'calculating'
  const answers = listAnswers(data.scenario.server.dialect)
  whatIf.value = answers.map((answer) => ({ answer, times: '', outcomes: 'calculating' }))
  effect(() => {
    const own = times.value
    const next = (at: number): void => {
      const answer = answers[at]
      if (answer === undefined) {
        if (causeHandle !== null && limit.peek() === 'calculating') findLimit(state, causeHandle, simulator)
        return
      }
      const task = taskOf({ answer })
      if (task === null) return
      simulator.runLater(task, (result) => {
        if (times.peek() !== own) return
        const recording = 'recording' in result ? withSteps(result.recording, data.scenario) : null
        const outcomes = recording === null ? null : { jobs: recording.jobs, hasSteps: recording.hasSteps }
        whatIf.value = whatIf.peek().toSpliced(at, 1, { answer, times: own, outcomes })
        next(at + 1)
      })
    }
    next(0)
  })
}

/**
 * Finds by bisection the longest lag or fault at which all jobs succeed, with everything else as in the original run.
 */
function findLimit({ lag, times, limit, taskOf }: RunState, cause: Handle, simulator: SimulatorClient): void {
  const own = times.peek()
  const { lags } = cause.scale.peek()
  const next = (right: number, wrong: number): void => {
    if (wrong - right <= 1) {
      limit.value = lags[right] ?? -1
      return
    }
    const middle = (right + wrong) >> 1
    const changed = lags[middle]
    const changes = cause === lag ? { lag: changed, stall: undefined } : { lag: undefined, stall: changed }
    const task = taskOf({ ...changes, answer: null })
    if (task === null) return
    simulator.runLater(task, (result) => {
      if (times.peek() !== own) return
      if ('problems' in result) limit.value = null
      else if (result.recording.jobs.some(isWrong)) next(right, middle)
      else next(middle, wrong)
    })
  }
  next(-1, lags.indexOf(cause.initial))
}
