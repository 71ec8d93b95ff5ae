/** Describes the steps of a scenario as a client, so that the rules for another job's write apply to them, too. */

import { isReadMethod, micros, type ClusterName } from '@fourtwelve/protocol'
import type { ClientLoad, FlowRequest, Scenario } from '@fourtwelve/scenario'

/** A client's name cannot contain a dot, so no client of a file has this name. */
const STEPS_NAME = 'the.steps'

/** Returns a client that sends the requests of the steps once, to the active node, or null if no step writes. */
export function turnStepsIntoClient({ steps, topology }: Scenario): ClientLoad | null {
  const [{ name: firstCluster }] = topology
  const findCluster = (target: string): ClusterName =>
    topology.find(({ name }) => target.startsWith(`${name}/`))?.name ?? firstCluster
  const flow: FlowRequest[] = []
  let pause = 0
  for (const step of steps) {
    if (step.kind === 'wait') pause += step.for
    if (step.kind !== 'request') continue
    flow.push({ ...step.request, expect: null, node: null, cluster: findCluster(step.node), pause: micros(pause) })
    pause = 0
  }
  if (flow.every(({ method }) => isReadMethod(method))) return null
  return {
    name: STEPS_NAME,
    sessions: null,
    arrival: { kind: 'once' },
    flowsMax: null,
    cluster: firstCluster,
    routing: { kind: 'active-only' },
    mitigation: 'none',
    retry: { max: null, min: null, maxWait: null },
    flow,
  }
}
