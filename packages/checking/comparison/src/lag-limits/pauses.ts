/**
 * Lists the slower jobs that lists of pauses describe. A longer pause usually gives a standby more time, but not
 * always: a token can expire during the pause on a standby that lacks its renewal. The worst pause is then the shortest
 * one that outlasts the token, so neither end of a list stands for the whole list.
 */

import { micros, milliseconds, sumBy, type Micros } from '@fourtwelve/protocol'
import type { ClientLoad, Scenario } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { mayOutliveToken } from './short-tokens.ts'

/** Pauses that differ by less than about this time count as the same. */
const PAUSE_STEP: Micros = milliseconds(250)

/** A scenario, and those of its clients that need to be tested. */
interface Variant {
  readonly scenario: Scenario
  readonly clients: readonly ClientLoad[]
}

/** Returns a variant with the longest pauses, and one for each other choice of pauses if something can expire. */
export function listSlowerVariants(scenario: Scenario): readonly Variant[] {
  const mayExpire = (client: ClientLoad): boolean =>
    listLinkedClients(scenario, [client]).some(
      (one) => mayOutliveToken(scenario, one) || one.flow.some(({ path }) => path.includes('/renew')),
    )
  const choices = scenario.clients.map((client) => listSlowerJobs(client).slice(0, mayExpire(client) ? undefined : 1))
  return Array.from({ length: Math.max(0, ...choices.map(({ length }) => length)) }, (_, nth) => {
    const slower = { ...scenario, clients: scenario.clients.map((client, at) => choices[at]?.[nth] ?? client) }
    const changed = choices.flatMap((jobs) => jobs[nth] ?? [])
    return { scenario: slower, clients: listLinkedClients(slower, changed) }
  })
}

function listSlowerJobs(client: ClientLoad): readonly ClientLoad[] {
  const roundPauses = ({ flow }: ClientLoad): string => flow.map(({ pause }) => Math.floor(pause / PAUSE_STEP)).join()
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
