/** Simulates what the playground shows, one run at a time, for the latest lag and mitigation. */

import { hasHandOver } from '@fourtwelve/scenario'
import { batch, effect } from '@preact/signals'
import { listWorstJobs } from '../recording/worst-job.ts'
import type { SimulatorClient } from '../simulator/client.ts'
import type { SimulationResult } from '../simulator/simulate.ts'
import { answerOf } from '../simulator/answers.ts'
import { sweepWorkload } from './own-workload.ts'
import { isSameRun, isSameWorkload, showUsualJob, type Playground, type Wanted } from './store.ts'
import { sweepResult } from '../lag/sweep-data.ts'
import { withResult } from '../lag/sweep.ts'

export function keepSimulating(state: Playground, simulator: SimulatorClient): void {
  const { wanted, recorded, isStale, isShowing } = state
  /** `asked` is the last task that was sent to the simulator, as long as its result is still needed. */
  let asked: (Wanted & { readonly isUrgent: boolean }) | null = null
  let stopSweep: (() => void) | undefined
  effect(() => {
    const task = wanted.value
    const known = recorded.value
    if (isShowing.value) return
    if (isSameRun(known, task) && known.hasAllJobs) {
      asked = null
      return
    }
    const isUrgent = isStale.value
    if (asked !== null && isSameRun(asked, task) && (asked.isUrgent || !isUrgent)) return
    asked = { ...task, isUrgent }
    const { mitigation } = answerOf(task.answer, task.dialect)
    // The first simulation is the slowest, so it runs in the background before the user needs it.
    const run = isUrgent ? simulator.run : simulator.runLater
    run({ scenario: task.scenario, dialect: task.dialect, lag: task.lag, mitigation }, (result) => {
      if ('problems' in result) return fail(state, task, result.problems)
      if (result.recording.jobs.length === 0)
        return fail(state, { ...task, answer: 'none' }, [
          'The scenario has no `clients`: only their jobs are compared.',
        ])
      // The result for an earlier lag or mitigation is shown only while the current one has no recording.
      if (!isSameRun(task, wanted.peek()) && !isStale.peek()) return
      if (!isSameWorkload(task, wanted.peek())) return
      const isFirst = !isSameWorkload(task, known)
      batch(() => {
        recorded.value = {
          ...result,
          ...task,
          plan: result.lag,
          hasHandOver: hasHandOver(result.simulated.clients),
          hasAllJobs: true,
        }
        if (task.scenario !== null) showOwn(state, task, result)
      })
      if (!isFirst) return
      stopSweep?.()
      if (task.scenario !== null) stopSweep = sweepWorkload(state.own, state.lag, simulator)
    })
  })
}

/**
 * After a failed run of a scenario, falls back to no mitigation, since not all apply, and then to the default workload.
 */
function fail(state: Playground, task: Wanted, problems: readonly string[]): void {
  if (task.scenario === null) throw new Error(problems.join('\n'))
  if (!isSameWorkload(task, state.wanted.peek())) return
  if (task.answer === 'none') showUsualJob(state, problems.join('\n'))
  else state.answer.value = 'none'
}

type Simulated = Exclude<SimulationResult, { readonly problems: readonly string[] }>

function showOwn({ own, job }: Playground, { answer, lag }: Wanted, result: Simulated): void {
  const { recording } = result
  const workload = own.peek()
  if (workload === null) return
  own.value = { ...workload, sweep: withResult(workload.sweep, answer, lag, sweepResult(result)) }
  if (recording.jobs[job.peek() - 1] !== undefined) return
  const [worst] = listWorstJobs(recording)
  job.value = worst === undefined ? 1 : recording.jobs.indexOf(worst) + 1
}
