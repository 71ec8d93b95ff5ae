/**
 * Works out which clients of a scenario wait for the writes of which other clients. Such a dependency of a reader on a
 * writer is called a hand-over. In a valid scenario, hand-overs form no cycle.
 */

import { MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import type { Save } from './request-template.ts'
import type { FlowRequest, ClientLoad } from './scenario.ts'

/**
 * Returns the name of the hand-over that a client's jobs wait for (the `after` in its flow), or undefined if they wait
 * for none.
 */
export const findAwaited = ({ flow }: ClientLoad): string | undefined =>
  flow.find(({ after }) => after !== undefined)?.after

/**
 * Returns the clients whose write `reader` waits for. A scenario file has only one writer for each hand-over, but
 * `applySituation` creates one for each program that runs the writer's flow.
 */
export function listWriters(reader: ClientLoad, clients: readonly ClientLoad[]): readonly ClientLoad[] {
  const awaited = findAwaited(reader)
  return awaited === undefined ? [] : clients.filter(({ flow }) => flow.some(({ handOver }) => handOver === awaited))
}

export const listReaders = ({ flow }: ClientLoad, clients: readonly ClientLoad[]): readonly ClientLoad[] =>
  flow.flatMap(({ handOver }) =>
    handOver === undefined ? [] : clients.filter((client) => findAwaited(client) === handOver),
  )

/**
 * Returns the chain of writers that a client depends on: the client whose write it waits for, then the client that this
 * writer waits for, and so on.
 */
export const listChain = (client: ClientLoad, clients: readonly ClientLoad[]): readonly ClientLoad[] =>
  listWriters(client, clients)
    .slice(0, 1)
    .flatMap((writer) => [writer, ...listChain(writer, clients)])

/**
 * Returns the client at the start of the chain of hand-overs that leads to `client`, or `client` itself if it waits for
 * no other.
 */
export const findFirstWriter = (client: ClientLoad, clients: readonly ClientLoad[]): ClientLoad =>
  listChain(client, clients).at(-1) ?? client

/**
 * Returns the time, in microseconds, by which a writer's jobs are delayed so that all its direct and indirect readers
 * can start earlier than it, as their `ahead` setting asks.
 */
export const measureLead = (writer: ClientLoad, clients: readonly ClientLoad[]): number =>
  Math.max(
    0,
    ...listReaders(writer, clients).map(
      (reader) =>
        Math.max(0, ...('ahead' in reader.arrival ? reader.arrival.ahead : [])) + measureLead(reader, clients),
    ),
  )

/**
 * Returns the values that a job receives from another job before it sends this request. These are the values saved by
 * the write that the request's `after` names.
 */
export const listHandedValues = ({ after }: FlowRequest, clients: readonly ClientLoad[]): readonly Save[] =>
  after === undefined ? [] : clients.flatMap(({ flow }) => flow.find(({ handOver }) => handOver === after)?.save ?? [])

export const hasHandOver = (clients: readonly ClientLoad[]): boolean =>
  clients.some(({ arrival }) => arrival.kind === 'per-hand-over')

/**
 * Returns how many of a client's jobs start per second. For a client whose jobs start with each hand-over, this follows
 * from its writers' rate. Returns 0 if neither the client nor its writers have a rate.
 */
export function findJobRate(client: ClientLoad, clients: readonly ClientLoad[]): number {
  const { arrival } = client
  if ('per' in arrival) return (arrival.count / arrival.per) * MICROS_PER_SECOND
  if (arrival.kind !== 'per-hand-over') return 0
  return sumBy(listWriters(client, clients), (writer) => arrival.count * findJobRate(writer, clients))
}
