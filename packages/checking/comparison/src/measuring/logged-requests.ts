/** Counts how often a simulation rejects the requests that correspond to the lag errors in an audit log. */

import type { FlowRequest, Scenario, ScenarioRun } from '@fourtwelve/scenario'

export interface Rejections {
  /** The number of attempts, not counting those that got a 412, because an audit log does not contain those either. */
  readonly attempts: number
  /** The number of attempts that got an error status that the scenario does not expect for that request. */
  readonly rejected: number
}

export const NO_REJECTIONS: Rejections = { attempts: 0, rejected: 0 }

export const addRejections = (a: Rejections, b: Rejections = NO_REJECTIONS): Rejections => ({
  attempts: a.attempts + b.attempts,
  rejected: a.rejected + b.rejected,
})

/** Returns the simulated attempts and rejections for each entry of the scenario's `lagErrors`, in the same order. */
export function countRejections(
  { measurements }: ScenarioRun,
  { lagErrors = [], clients }: Scenario,
): readonly Rejections[] {
  return lagErrors.map(({ simulatedAs }) => {
    let sum = NO_REJECTIONS
    for (const { name, sessionName = name, flow } of clients)
      for (const [at, step] of flow.entries()) {
        if (!simulatedAs.some(({ client, request }) => client === sessionName && matches(request, step))) continue
        for (const [status, attempts] of measurements.flowSteps.find(name, at).statuses) {
          const isRejected = status >= 400 && step.expect?.status.includes(status) !== true
          sum = addRejections(sum, { attempts, rejected: isRejected ? attempts : 0 })
        }
      }
    return sum
  })
}

/** Returns the positions of the requests in a flow that match a method and a path. */
export const findPositions = (request: string, flow: readonly FlowRequest[]): readonly number[] =>
  flow.flatMap((step, at) => (matches(request, step) ? [at] : []))

/** Whether a request of a flow matches a logged method and path. PUT equals POST, and `*` matches one path segment. */
function matches(request: string, { method, path }: FlowRequest): boolean {
  const split = (text: string): readonly string[] => text.replace(/^PUT /, 'POST ').replace(/\/$/, '').split(/[ /]/)
  const [wanted, parts] = [split(request), split(`${method} ${path}`)]
  return wanted.length === parts.length && wanted.every((part, at) => part === '*' || part === parts[at])
}
