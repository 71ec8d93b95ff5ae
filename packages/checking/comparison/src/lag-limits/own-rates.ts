/** Sizes a run in which the file's clients have their own rates. */

import { micros, MICROS_PER_SECOND, sumBy } from '@fourtwelve/protocol'
import { findFirstWriter, findJobRate, type ClientLoad, type Scenario } from '@fourtwelve/scenario'
import { rateOf } from '../workloads/workload.ts'

/** A run is cut short after about this many jobs, or twice as many if its clients have very different rates. */
const OWN_JOBS_MAX = 2_000

/**
 * Lets all clients run together until they have started `OWN_JOBS_MAX` jobs. A slow client then goes on until it has
 * had an equal share of that number, so that a busy one does not hide its failures. A closed loop has no rate, so only
 * its jobs are counted.
 */
export function shortenToJobsMax(scenario: Scenario): Scenario {
  const { clients, duration } = scenario
  const secondsTogether = OWN_JOBS_MAX / (rateOf(scenario) ?? 0)
  const findSeconds = (first: ClientLoad): number => {
    const chain = clients.filter((client) => findFirstWriter(client, clients) === first)
    const share = (OWN_JOBS_MAX * chain.length) / clients.length
    return Math.max(secondsTogether, share / sumBy(chain, (client) => findJobRate(client, clients)))
  }
  const limit = (client: ClientLoad): ClientLoad => {
    const { arrival, flowsMax } = client
    if (arrival.kind !== 'closed' && !('per' in arrival)) return client
    const jobs = 'per' in arrival ? Math.ceil(findSeconds(client) * findJobRate(client, clients)) : OWN_JOBS_MAX
    return { ...client, flowsMax: Math.min(flowsMax ?? Infinity, jobs) }
  }
  const seconds = Math.max(secondsTogether, ...clients.filter(({ arrival }) => 'per' in arrival).map(findSeconds))
  return {
    ...scenario,
    clients: clients.map(limit),
    duration: duration === null ? null : micros(Math.min(duration, Math.ceil(seconds * MICROS_PER_SECOND))),
  }
}
