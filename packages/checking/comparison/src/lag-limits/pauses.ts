/**
 * Lists the slower jobs that lists of pauses describe. A longer pause usually gives a standby more time, but not
 * always: a token can expire during the pause on a standby that lacks its renewal. The worst pause is then the shortest
 * one that outlasts the token, so neither end of a list stands for the whole list.
 */

import { micros, sumBy } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { applyStepDown } from '../workloads/kept-connections.ts'
import { APART } from './worst-case-jobs.ts'

/** A scenario, and those of its clients that need to be tested. */
export interface Variant {
  readonly scenario: Scenario
  readonly clients: readonly ClientLoad[]
}

/** The jobs must also work after a step-down, which can leave clients connected to a standby. */
export function planQuickest(scenario: Scenario): Variant {
  const afterStepDown = applyStepDown(scenario)
  return { scenario: afterStepDown, clients: afterStepDown.clients }
}

/** Returns a variant for each choice of pauses, apart from the shortest pauses, which `pinJob` takes anyway. */
export function listSlowerVariants(scenario: Scenario): readonly Variant[] {
  const choices = scenario.clients.map(listSlowerJobs)
  return Array.from({ length: Math.max(0, ...choices.map(({ length }) => length)) }, (_, nth) => {
    const slower = { ...scenario, clients: scenario.clients.map((client, at) => choices[at]?.[nth] ?? client) }
    const changed = choices.flatMap((jobs) => jobs[nth] ?? [])
    return { scenario: slower, clients: listLinkedClients(slower, changed) }
  })
}

/** Pauses are told apart in steps of APART, because the worst-case jobs are themselves delayed by multiples of it. */
function listSlowerJobs(client: ClientLoad): readonly ClientLoad[] {
  const roundPauses = ({ flow }: ClientLoad): string => flow.map(({ pause }) => Math.floor(pause / APART)).join()
  const sumPauses = ({ flow }: ClientLoad): number => sumBy(flow, ({ pause }) => pause)
  const lengths = new Set(client.flow.map(({ longerPauses = [] }) => longerPauses.length))
  const jobs = [...lengths].flatMap((length) => Array.from({ length }, (_, at) => choosePauses(client, at, length)))
  // The map keeps the last job with each key, which is the quickest.
  const distinct = new Map(jobs.toSorted((a, b) => sumPauses(b) - sumPauses(a)).map((job) => [roundPauses(job), job]))
  distinct.delete(roundPauses(client))
  return [...distinct.values()]
}

/** Takes the pause at the same relative position of each list, as a job does. */
const choosePauses = (client: ClientLoad, position: number, length: number): ClientLoad => ({
  ...client,
  flow: client.flow.map(({ longerPauses = [], ...request }) => ({
    ...request,
    pause: micros(request.pause + (longerPauses[Math.floor((position * longerPauses.length) / length)] ?? 0)),
  })),
})
