/**
 * Finds out whether a job needs another request's change to a policy, a mount or a group. A node consults those before
 * it runs a handler, so they are not among the storage keys that `findDependencies` compares.
 */

import { isReadMethod } from '@fourtwelve/protocol'
import { listNamespaces, type ClientLoad, type FlowRequest, type Scenario } from '@fourtwelve/scenario'
import { runWorkload } from '@fourtwelve/scenario/simulated'
import { planDryRun } from '../measuring/dry-run.ts'

/** Only namespaces can come before the mounts `sys` and `identity`. A placeholder may stand for a namespace. */
function changesAccess({ method, path, save }: FlowRequest, namespaces: readonly string[]): boolean {
  const mount = path.split('/').find((segment) => !namespaces.includes(segment) && !segment.includes('${'))
  return !isReadMethod(method) && save.length === 0 && (mount === 'sys' || mount === 'identity')
}

/** Replaces a request with a read that has no effect. The request keeps its hand-over to other jobs. */
const leaveOut = (request: FlowRequest): FlowRequest => ({
  ...request,
  method: 'GET',
  path: 'auth/token/lookup-self',
  token: { kind: 'root' },
  expect: null,
})

/** Returns whether the requests of `reader` are refused differently if `writers` leave out their changes to access. */
export function needsAccessChange(scenario: Scenario, reader: ClientLoad, writers: readonly ClientLoad[]): boolean {
  const namespaces = listNamespaces(scenario)
  const isChange = (request: FlowRequest): boolean => changesAccess(request, namespaces)
  if (!writers.some(({ flow }) => flow.some(isChange))) return false
  const listRefusals = (clients: readonly ClientLoad[]): string => {
    const { flowSteps } = runWorkload(planDryRun({ ...scenario, clients })).measurements
    return reader.flow.map((_, at) => flowSteps.find(reader.name, at).rejection?.reply.status).join()
  }
  const without = scenario.clients.map((one) =>
    writers.includes(one)
      ? { ...one, flow: one.flow.map((request) => (isChange(request) ? leaveOut(request) : request)) }
      : one,
  )
  return listRefusals(without) !== listRefusals(scenario.clients)
}
