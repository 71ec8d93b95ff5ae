/**
 * Lists the jobs that the lists in `pause` and `ahead` describe. A longer pause usually gives a standby more time, but
 * not always: a token can expire during the pause on a standby that lacks its renewal. The worst pause is then the
 * shortest one that outlasts the token, so neither end of a list stands for the whole list.
 */

import { micros, milliseconds, sumBy, type Micros } from '@fourtwelve/protocol'
import { findAwaited, listChain, listWriters, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { listLinkedClients } from './dependencies.ts'
import { listAheads, mayOutliveTtl } from './short-tokens.ts'
import { eachClient } from '../workloads/workload-changes.ts'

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
      (one) => mayOutliveTtl(scenario, one) || one.flow.some(({ path }) => path.includes('/renew')),
    )
  const choices = scenario.clients.map((client) => listSlowerJobs(client).slice(0, mayExpire(client) ? undefined : 1))
  return Array.from({ length: Math.max(0, ...choices.map(({ length }) => length)) }, (_, nth) => {
    const slower = { ...scenario, clients: scenario.clients.map((client, at) => choices[at]?.[nth] ?? client) }
    const changed = choices.flatMap((jobs) => jobs[nth] ?? [])
    return { scenario: slower, clients: listLinkedClients(slower, changed) }
  })
}

/** Returns a variant for each job that starts further ahead of its writer than a schedule does by default. */
export const listEarlierVariants = (scenario: Scenario): readonly Variant[] =>
  scenario.clients.flatMap((client) =>
    [...new Set(listAheads(client))]
      .flatMap((ahead) => (ahead === findAhead(client) ? [] : listQuickestJobs(client, ahead)))
      .map((job) => {
        const earlier = replaceClient(scenario, job)
        const clients = earlier.clients.filter((one) => one === job || listChain(one, earlier.clients).includes(job))
        return { scenario: earlier, clients }
      }),
  )

/**
 * Returns the variants in which only one side of a hand-over is slow, because each job draws its own pauses. That
 * matters where the two jobs run side by side: before the reader waits, and after the writer has handed over.
 */
export const listUnevenVariants = (scenario: Scenario): readonly Variant[] =>
  scenario.clients.flatMap((reader) =>
    listWriters(reader, scenario.clients).flatMap((writer) => {
      const handsOverAt = writer.flow.findIndex(({ handOver }) => handOver === findAwaited(reader))
      const varies = (flow: ClientLoad['flow']): boolean => flow.some(({ longerPauses }) => longerPauses !== undefined)
      const isWriterLate = reader.flow[0]?.after === undefined && varies(writer.flow.slice(0, handsOverAt + 1))
      const isReaderLate = varies(reader.flow) && varies(writer.flow.slice(handsOverAt + 1))
      return [isWriterLate ? writer : [], isReaderLate ? reader : []].flat().flatMap((slow) => {
        const uneven = replaceClient(scenario, listChoices(slow)[0] ?? slow)
        const isReader = ({ name }: ClientLoad): boolean => name === reader.name
        return [{ scenario: uneven, clients: uneven.clients }, ...listEarlierVariants(uneven)].map((variant) => ({
          ...variant,
          clients: variant.clients.filter(isReader),
        }))
      })
    }),
  )

export const replaceClient = (scenario: Scenario, job: ClientLoad): Scenario =>
  eachClient(scenario, (one) => (one.name === job.name ? job : one))

/**
 * Lists the jobs with this `ahead` that no other job beats in all pauses. A schedule takes the shortest entry of each
 * list, so the result is the client itself if one of its jobs does that, too.
 */
export function listQuickestJobs(client: ClientLoad, ahead: number = findAhead(client)): readonly ClientLoad[] {
  const beats = (a: ClientLoad, b: ClientLoad): boolean =>
    findAhead(a) === findAhead(b) && a.flow.every(({ pause }, at) => pause <= (b.flow[at]?.pause ?? 0))
  const jobs = listChoices(client).filter((job) => findAhead(job) === ahead)
  if (jobs.length === 0 || jobs.some((job) => beats(job, client))) return [client]
  return jobs.filter((job, at) => !jobs.slice(at + 1).some((other) => beats(other, job))).toReversed()
}

const findAhead = (client: ClientLoad): number => Math.min(...listAheads(client))

function listSlowerJobs(client: ClientLoad): readonly ClientLoad[] {
  const roundPauses = ({ flow }: ClientLoad): string => flow.map(({ pause }) => Math.floor(pause / PAUSE_STEP)).join()
  // The map keeps the last job with each key, which is the quickest.
  const distinct = new Map(listChoices(client).map((job) => [roundPauses(job), job]))
  distinct.delete(roundPauses(client))
  return [...distinct.values()]
}

/** Lists a job for each position in the client's lists, with the slowest job first. */
function listChoices(client: ClientLoad): readonly ClientLoad[] {
  const sumPauses = ({ flow }: ClientLoad): number => sumBy(flow, ({ pause }) => pause)
  const lists = [listAheads(client), ...client.flow.map(({ longerPauses = [] }) => longerPauses)]
  return [...new Set(lists.map(({ length }) => length))]
    .flatMap((length) => Array.from({ length }, (_, at) => choosePosition(client, at, length)))
    .toSorted((a, b) => sumPauses(b) - sumPauses(a))
}

/** Takes the entry at the same relative position of each list, as a job does. */
function choosePosition({ arrival, flow, ...client }: ClientLoad, position: number, length: number): ClientLoad {
  const pick = (list: readonly Micros[] = []): Micros =>
    list[Math.floor((position * list.length) / length)] ?? micros(0)
  return {
    ...client,
    arrival: 'ahead' in arrival && arrival.ahead.length > 0 ? { ...arrival, ahead: [pick(arrival.ahead)] } : arrival,
    flow: flow.map(({ longerPauses, ...request }) => ({
      ...request,
      pause: micros(request.pause + pick(longerPauses)),
    })),
  }
}
