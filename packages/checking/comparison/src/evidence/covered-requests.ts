/**
 * Finds out by a simulation whether the jobs of a scenario cover a request that followed a change in an audit log. Only
 * then do the simulated jobs show which mitigations protect that request.
 */

import { asObject, getOrCreate, micros, milliseconds, type Micros } from '@fourtwelve/protocol'
import {
  dropOwnPolicies,
  listChain,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
  type SimulatedRequest,
} from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { sendToStandby } from '../lag-limits/dependencies.ts'
import { findJobTime } from '../lag-limits/arrivals.ts'
import { moveToStandby } from '../lag-limits/routes.ts'
import { planSchedule, type Job } from '../lag-limits/schedule.ts'
import { removeLag } from '../measuring/dry-run.ts'
import { findPositions } from '../measuring/logged-requests.ts'
import type { Workload } from '../workloads/workload.ts'
import { findWorstLag } from '../workloads/worst-lag.ts'

interface LoggedRow {
  readonly pause?: Micros | undefined
  readonly simulatedAs?: readonly SimulatedRequest[] | undefined
}

/**
 * The simulated lag exceeds the logged pause, or else the worst lag, only by enough for the rounding of a flow's
 * pauses. A flow that goes wrong only at a still higher lag would promise too much for the logged request.
 */
const EXCESS = { factor: 1.1, time: milliseconds(20) }

const KNOWN = new WeakMap<Workload, Map<LoggedRow, boolean>>()

/**
 * Returns whether a request of `simulatedAs` is harmed if its standby lacks the change. A row without `pause` is never
 * covered.
 */
export function isCovered(row: LoggedRow, workload: Workload): boolean {
  const { pause, simulatedAs = [] } = row
  if (pause === undefined) return false
  const known = getOrCreate(KNOWN, workload, () => new Map())
  const lag = micros(Math.round(Math.max(pause, findWorstLag(workload)) * EXCESS.factor) + EXCESS.time)
  const covered =
    known.get(row) ??
    simulatedAs.flatMap((simulated) => listPairs(simulated, workload)).some((pair) => goesWrong(pair, workload, lag))
  known.set(row, covered)
  return covered
}

/** A request of the reader's flow, and a change in the flow of the same job or of one that it waits for. */
interface Pair {
  readonly reader: ClientLoad
  readonly read: number
  readonly writer: ClientLoad
  readonly write: number
}

function listPairs(
  { client, request, after, writer: named }: SimulatedRequest,
  { clients }: Scenario,
): readonly Pair[] {
  const find = (name: string, among: readonly ClientLoad[]): ClientLoad | undefined =>
    among.find((one) => (one.sessionName ?? one.name) === name)
  const reader = find(client, clients)
  const writer = reader === undefined || named === undefined ? reader : find(named, listChain(reader, clients))
  if (reader === undefined || writer === undefined || after === undefined) return []
  return findPositions(request, reader.flow).flatMap((read) =>
    findPositions(after, writer.flow)
      .filter((write) => writer !== reader || write < read)
      .map((write) => ({ reader, read, writer, write })),
  )
}

/**
 * Runs one job without a mitigation. Only the request goes to a standby, which begins to lag at the change. An
 * ordinary job of each client comes first. A flow that goes wrong only in its first job, such as
 * one that creates a shared folder, therefore covers nothing.
 */
function goesWrong({ reader, read, writer, write }: Pair, scenario: Scenario, lag: Micros): boolean {
  const begins = findJobTime(scenario)
  const lagsFrom = micros(2 * begins)
  // The standby would refuse a token that may be newer than the change, whether or not the request needs that change.
  // A batch token is not stored, so every standby accepts it.
  const hasNewToken = ({ token }: FlowRequest): boolean =>
    token.kind === 'saved' &&
    reader.flow
      .slice(writer === reader ? write + 1 : 0)
      .some(({ save, body }) => asObject(body)['type'] !== 'batch' && save.some(({ name }) => name === token.name))
  const serving = sendToStandby({ ...scenario, steps: [] })
  const tested = [reader, ...listChain(reader, scenario.clients)]
  const jobs = scenario.clients.flatMap((original): readonly Job[] => {
    const flow = dropOwnPolicies(original.flow).map((request, at): FlowRequest => {
      const isRoot = original === reader && at === read && hasNewToken(request)
      return { ...request, node: null, cluster: null, forward: false, token: isRoot ? { kind: 'root' } : request.token }
    })
    const cluster = scenario.topology[0].name
    const client: ClientLoad = { ...original, flow, cluster, mitigation: 'none', routing: { kind: 'random' } }
    const job: Job = {
      client,
      nth: 0,
      startsAt: begins,
      route: moveToStandby(original === reader ? read : Infinity, read + 1),
      choose: (at) => (original === writer && at === write ? { notBefore: lagsFrom } : undefined),
    }
    return [{ client, nth: 1, startsAt: 0 }, ...(tested.includes(original) ? [job] : [])]
  })
  const clients = [...new Set(jobs.map(({ client }) => client))]
  const trial = planSchedule({ scenario: { ...serving, clients }, jobs, lagsFrom }, lag)
  const isWrong = (planned: Scenario): boolean => {
    const { missed, rejection } = runWorkload(planned).measurements.flowSteps.find(reader.name, read)
    return (
      missed > 0 || (rejection !== null && reader.flow[read]?.expect?.status.includes(rejection.reply.status) !== true)
    )
  }
  return isWrong(trial) && !isWrong(removeLag(trial))
}
