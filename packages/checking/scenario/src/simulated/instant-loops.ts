/**
 * Detects a closed loop (a client that starts a job whenever the previous one ends) whose jobs take no simulated time,
 * so that each session would run a million jobs a second. The check is made while the jobs run, because the file does
 * not show whether they will wait for a write, a retry or another node.
 */

import { MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import { count } from '@fourtwelve/text'
import type { FinishedJob } from '../evaluate/jobs.ts'
import type { ClientLoad, Scenario } from '../model/scenario.ts'
import { getWrittenName } from '../model/situation.ts'
import { THINK_MIN } from '../run/clients.ts'
import { GivenError } from './given-requests.ts'

/**
 * A simulation is refused if a loop would run more than this many jobs that take no simulated time. Simulating this
 * many takes a few seconds.
 */
const INSTANT_JOBS_MAX = 200_000
/** A loop's rate of jobs is measured over at least `jobs` jobs, and at least `ofSession` jobs for each session. */
const WINDOW = { jobs: 10_000, ofSession: 20 }

const ADVICE = 'Give its `arrival` a `think` time such as 10ms, set `network.client`, or bound it with `flows_max`.'

/**
 * The error for a loop that cannot be simulated, although a live or a real cluster can run it. `cause` has the message
 * without the scenario's name.
 */
export class InstantLoopError extends GivenError {}

interface LoopWatch {
  readonly onJob: (job: FinishedJob) => void
  /**
   * Returns an error if a loop has run too many jobs that take no simulated time, or is certain to. Otherwise returns
   * null.
   */
  readonly findError: () => InstantLoopError | null
}

/** Returns whether a client starts each job as soon as the previous one ends, with no limit on the number of jobs. */
const isUnpausedLoop = ({ arrival, flowsMax, scheduled }: ClientLoad): boolean =>
  arrival.kind === 'closed' && arrival.think <= THINK_MIN && flowsMax === null && scheduled === undefined

/** Returns the earliest time at which a fault, a quota or a spike of lag could make the jobs take longer. */
function findFirstChange({ duration, faults, steps, given, clients, lag }: Scenario): number {
  const stepRequests = steps.flatMap((step) => (step.kind === 'request' ? step.request : []))
  const requests = [...given.requests, ...stepRequests, ...clients.flatMap(({ flow }) => flow)]
  if (requests.some(({ path }) => path.includes('sys/quotas/'))) return 0
  const hasSpikes = [lag.default, ...lag.links.map((link) => link.lag)].some(
    (model) => model.kind === 'sampled' && model.spikes !== null,
  )
  // A spike of lag can slow a job down only if some job writes.
  if (hasSpikes && clients.some(({ flow }) => flow.some(({ method }) => method !== 'GET'))) return 0
  const faultStep = steps.findIndex(({ kind }) => kind === 'fault')
  const waits = sumBy(steps.slice(0, faultStep), (step) => (step.kind === 'wait' ? step.for : 0))
  return Math.min(
    duration ?? 0,
    faultStep < 0 ? Infinity : waits,
    ...faults.map((row) => (row.kind === 'once' ? row.at : row.from + row.every / 2)),
  )
}

/**
 * Watches for closed loops whose jobs take no simulated time, and calls `remark` once for each. Returns null if no
 * client of the scenario can be such a loop.
 */
export function watchLoops(scenario: Scenario, remark: (text: string) => void): LoopWatch | null {
  const loops = new Map(
    scenario.clients.filter(isUnpausedLoop).map((load) => [load.name, { load, jobs: 0, since: 0, total: 0 }]),
  )
  if (loops.size === 0) return null
  const firstChange = findFirstChange(scenario)
  let error: InstantLoopError | null = null
  return {
    findError: () => error,
    onJob({ client, began, ended: now }) {
      const loop = loops.get(client)
      if (loop === undefined || now > began || error !== null) return
      if (loop.jobs === 0) loop.since = now
      loop.jobs += 1
      if (loop.jobs < Math.max(WINDOW.jobs, WINDOW.ofSession * (loop.load.sessions ?? 1))) return
      const { jobs } = loop
      const perMicro = jobs / Math.max(1, now - loop.since)
      loop.jobs = 0
      if (perMicro < 1) return
      const rate = count(Math.round(perMicro) * MICROS_PER_SECOND, 'job')
      const text = `jobs of ${getWrittenName(loop.load)} take no simulated time, so its closed loop runs ${rate} a second. ${ADVICE}`
      if (loop.total === 0) remark(`The ${text}`)
      loop.total += jobs
      if (loop.total + perMicro * Math.max(0, firstChange - now) > INSTANT_JOBS_MAX)
        error = new InstantLoopError(`${scenario.name}: the ${text}`, { cause: `the ${text}` })
    },
  }
}
