/**
 * Finds out by a simulation whether the jobs of a scenario cover a request that followed a change in an audit log. Only
 * then do the simulated jobs show which mitigations protect that request.
 */

import { asObject, micros, milliseconds, nodeId, type Micros } from '@fourtwelve/protocol'
import {
  findFirstWriter,
  listChain,
  type ClientLoad,
  type FlowRequest,
  type Scenario,
  type SimulatedRequest,
} from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { sendToStandby } from '../lag-limits/dependencies.ts'
import { APART, listPrepared, pinJob, putOff, separate, startLagAt } from '../lag-limits/worst-case-jobs.ts'
import { dryRun, limitToOneJob, removeLag } from '../measuring/dry-run.ts'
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

/** Whether a request of `simulatedAs` goes wrong if its standby lacks the change. A row without `pause` never is. */
export function isCovered(row: LoggedRow, workload: Workload): boolean {
  const { pause, simulatedAs = [] } = row
  if (pause === undefined) return false
  const known = KNOWN.get(workload) ?? new Map<LoggedRow, boolean>()
  KNOWN.set(workload, known)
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
 * Runs one job without a mitigation. Only the request goes to a standby, which begins to lag at the change. As in the
 * search for a limit, an ordinary job of each client comes first. A flow that goes wrong only in its first job, such as
 * one that creates a shared folder, therefore covers nothing.
 */
function goesWrong({ reader, read, writer, write }: Pair, scenario: Scenario, lag: Micros): boolean {
  const begins = micros(dryRun(scenario).time + APART)
  const onNode = (request: FlowRequest, node: number): FlowRequest => ({
    ...request,
    node: nodeId(node, scenario.topology[0].name),
    longerPauses: undefined,
  })
  // The standby would refuse a token that may be newer than the change, whether or not the request needs that change.
  // A batch token is not stored, so every standby accepts it.
  const hasNewToken = ({ token }: FlowRequest): boolean =>
    token.kind === 'saved' &&
    reader.flow
      .slice(writer === reader ? write + 1 : 0)
      .some(({ save, body }) => asObject(body)['type'] !== 'batch' && save.some(({ name }) => name === token.name))
  const isPrepared = listPrepared(scenario).has(findFirstWriter(reader, scenario.clients).name)
  const plan = (client: ClientLoad): ClientLoad => {
    const { arrival } = client
    const flow = client.flow.map((request, at) => {
      if (client !== reader || at !== read) return onNode(request, 0)
      return onNode(hasNewToken(request) ? { ...request, token: { kind: 'root' } } : request, 1)
    })
    const job = { ...limitToOneJob(client), ...('ahead' in arrival ? { arrival: { ...arrival, count: 1 } } : {}), flow }
    return separate(client === writer ? putOff(job, write, begins) : job, 0, isPrepared)
  }
  const ordinary = scenario.clients.map((client) => pinJob(scenario, client, client.flow.length))
  const tested = plan(reader)
  const clients = [...ordinary, tested, ...listChain(reader, scenario.clients).map(plan)]
  const trial = sendToStandby({ ...startLagAt(scenario, begins, lag), steps: [], clients })
  const isWrong = (planned: Scenario): boolean => {
    const { missed, rejection } = runWorkload(planned).measurements.flowSteps.find(tested.name, read)
    return (
      missed > 0 || (rejection !== null && reader.flow[read]?.expect?.status.includes(rejection.reply.status) !== true)
    )
  }
  return isWrong(trial) && !isWrong(removeLag(trial))
}
