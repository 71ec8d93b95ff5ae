/** A dry run simulates one job of each client without lag, to learn what the jobs do. */

import { constantLag } from '@fourtwelve/runtime-contract'
import { micros, milliseconds, type Micros } from '@fourtwelve/protocol'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { hasHandOver, type ClientLoad, type Exchange, type Scenario } from '@fourtwelve/scenario'
import { classifyStep, type JobStep } from './job-steps.ts'
import { findMainError, totalsOf } from './results.ts'
import { listStepsWithFaults } from '../workloads/fault-requests.ts'
import { eachClient } from '../workloads/workload-changes.ts'

interface DryRun {
  /** The steps of each client, in the order of the clients. */
  readonly jobs: readonly (readonly JobStep[])[]
  /** The request and response of each step, or null if the job did not get that far. */
  readonly exchanges: readonly (readonly (Exchange | null)[])[]
  /** How long the slowest job takes, with its wait for a hand-over. */
  readonly time: Micros
  /** Why a job failed. Null if none did. */
  readonly error: string | null
}

const INSTANT = { dist: 'constant', value: micros(0) } as const
/** Each request waits this long, because even without lag, an entry needs a moment to reach a standby. */
const SETTLING_TIME: Micros = milliseconds(1)

/** Removes the faults. Waits and ordinary requests stay, because the steps may write what the jobs need. */
export function removeFaults(scenario: Scenario): Scenario {
  const steps = listStepsWithFaults(scenario).filter(({ kind }) => kind === 'request' || kind === 'wait')
  return { ...scenario, faults: [], steps, cooldown: micros(0) }
}

/** Returns the same jobs on a cluster where every node has every write at once, and none is ever too busy. */
export function removeLag(scenario: Scenario): Scenario {
  const ideal = {
    ...removeFaults(scenario),
    lag: { default: constantLag(micros(0)), links: [] },
    network: { ...scenario.network, replication: INSTANT },
    disk: { flush: INSTANT },
    serviceTime: { read: micros(0), write: micros(0), login: micros(0) },
  }
  return eachClient(ideal, (client) => ({
    ...client,
    flow: client.flow.map((request) => ({ ...request, pause: micros(request.pause + SETTLING_TIME) })),
  }))
}

/** Reduces a client to one job. That job keeps the name of the client's first session, because paths may contain it. */
const limitToOneJob = (client: ClientLoad): ClientLoad => ({
  ...client,
  arrival: client.arrival.kind === 'per-hand-over' ? { ...client.arrival, count: 1, ahead: [] } : { kind: 'once' },
  flowsMax: 1,
  sessions: client.sessions === 1 ? 1 : null,
})

/** Reduces a client to one job with its longest pauses, so that the dry run's duration covers every job. */
function limitToSlowestJob(client: ClientLoad): ClientLoad {
  const once = limitToOneJob(client)
  const { arrival } = client
  return {
    ...once,
    arrival:
      'ahead' in arrival ? { ...arrival, count: 1, ahead: [micros(Math.max(0, ...arrival.ahead))] } : once.arrival,
    flow: client.flow.map(({ longerPauses = [], ...request }) => ({
      ...request,
      pause: micros(request.pause + Math.max(0, ...longerPauses)),
    })),
  }
}

export const planDryRun = (scenario: Scenario): Scenario => ({
  ...eachClient(removeLag(scenario), limitToSlowestJob),
  duration: SETTLING_TIME,
})

const DRY_RUNS = new WeakMap<Scenario, DryRun>()

/** Throws GivenError if Vault rejects the `given` data. */
export function dryRun(scenario: Scenario): DryRun {
  const known = DRY_RUNS.get(scenario)
  if (known !== undefined) return known
  const once = planDryRun(scenario)
  const run = runWorkload(once)
  const totals = totalsOf(run, once)
  const flows = scenario.clients.map(({ name, flow }) => flow.map((_, at) => run.measurements.flowSteps.find(name, at)))
  const result = {
    jobs: flows.map((steps) => steps.map(({ example }) => classifyStep(example, scenario.given))),
    exchanges: flows.map((steps) => steps.map(({ example, rejection }) => example ?? rejection)),
    time: hasHandOver(scenario.clients) ? run.ended : (totals.times.at(-1) ?? run.ended),
    error: totals.failed === 0 ? null : findMainError(totals),
  }
  DRY_RUNS.set(scenario, result)
  return result
}

export const hasStep = (scenario: Scenario, kind: JobStep['kind']): boolean =>
  dryRun(scenario).jobs.some((steps) => steps.some((step) => step.kind === kind))
