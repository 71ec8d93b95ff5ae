/**
 * Finds out whether a job needs another request's change to a policy, a mount or a group. A node consults those before
 * it runs a handler, so they are not among the storage keys that `findDependencies` compares.
 */

import { isReadMethod } from '@fourtwelve/protocol'
import type { ClientLoad, FlowRequest, Scenario } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { planDryRun } from '../measuring/dry-run.ts'

const changesAccess = ({ method, path, save }: FlowRequest): boolean =>
  !isReadMethod(method) && save.length === 0 && /(?:^|\/)(?:sys|identity)\//.test(path)

/** Replaces a change to access with a read that has no effect. The request keeps its hand-over to other jobs. */
const leaveOut = (request: FlowRequest): FlowRequest =>
  changesAccess(request)
    ? { ...request, method: 'GET', path: 'auth/token/lookup-self', token: { kind: 'root' }, expect: null }
    : request

/** Returns whether the requests of `reader` are refused differently if `writers` leave out their changes to access. */
export function needsAccessChange(scenario: Scenario, reader: ClientLoad, writers: readonly ClientLoad[]): boolean {
  if (!writers.some(({ flow }) => flow.some(changesAccess))) return false
  const listRefusals = (clients: readonly ClientLoad[]): string => {
    const { flowSteps } = runWorkload(planDryRun({ ...scenario, clients })).measurements
    return reader.flow.map((_, at) => flowSteps.find(reader.name, at).rejection?.reply.status).join()
  }
  const without = scenario.clients.map((one) =>
    writers.includes(one) ? { ...one, flow: one.flow.map(leaveOut) } : one,
  )
  return listRefusals(without) !== listRefusals(scenario.clients)
}
