/** Counts how many requests of the log the scenario simulates, replaces with similar requests, or leaves out. */

import { findCategory, nameStep } from '../jobs/request-counts.ts'
import type { FlowLine } from './flow-line.ts'
import type { Flow } from './flows.ts'

/**
 * The numbers of logged requests that the scenario simulates, replaces and leaves out. They add up to all requests of
 * the log.
 */
export interface Coverage {
  /**
   * The number of requests for which the client's flow has the same operation on the same mount. Requests of jobs that
   * were merged into the client (`others`) do not count.
   */
  readonly simulated: number
  /**
   * The number of requests that the scenario replaces with something similar: a request to another engine, another read
   * or write, or the flow of a client into which their jobs were merged.
   */
  readonly replaced: number
  readonly leftOut: number
}

const isExact = ({ replaces, isSimilar }: FlowLine): boolean => replaces === undefined && isSimilar !== true

export function measureCoverage(flows: readonly Flow[], requests: number): Coverage {
  let [simulated, replaced] = [0, 0]
  for (const { client, lines } of flows) {
    const { kind, others } = client
    const exact = new Set<string>()
    const categories = new Set<string>()
    for (const line of lines) {
      const step = kind.steps[line.at ?? -1]
      if (step === undefined) continue
      categories.add(findCategory(nameStep(step)))
      if (isExact(line)) exact.add(nameStep(step))
    }
    for (const member of [kind, ...others])
      for (const [name, logged] of member.requests) {
        if (member === kind && exact.has(name)) simulated += logged
        else if (categories.has(findCategory(name))) replaced += logged
      }
  }
  return { simulated, replaced, leftOut: requests - simulated - replaced }
}
