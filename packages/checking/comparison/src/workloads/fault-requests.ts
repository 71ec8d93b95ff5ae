/** Recognizes the requests in a file's steps that have the effect of a fault, such as `put: sys/step-down`. */

import { isReadMethod, isSuccessStatus } from '@fourtwelve/protocol'
import type { Scenario, Step, TimedFault } from '@fourtwelve/scenario'

type RequestStep = Extract<Step, { readonly kind: 'request' }>

function findFault({ node, request: { method, path, token, expect } }: RequestStep): TimedFault['fault'] | null {
  const statuses = expect?.status ?? []
  const isRefused =
    token.kind === 'none' || expect?.error != null || (statuses.length > 0 && !statuses.some(isSuccessStatus))
  if (isReadMethod(method) || isRefused) return null
  // A standby forwards a step-down to the active node of its cluster.
  const active = node.includes('/') ? (`${node.slice(0, node.indexOf('/'))}/active` as const) : 'active'
  if (path === 'sys/step-down') return { kind: 'step-down', node: active }
  // A sealed node gives up its leadership and refuses clients, as a killed node does.
  return path === 'sys/seal' ? { kind: 'kill', node, loses: 'nothing' } : null
}

/** Returns the steps, with a fault in place of each request that has the effect of one. */
export const listStepsWithFaults = ({ steps }: Scenario): readonly Step[] =>
  steps.map((step) => {
    const fault = step.kind === 'request' ? findFault(step) : null
    return fault === null ? step : { kind: 'fault', fault, for: null, note: step.note }
  })

/**
 * Applies `listStepsWithFaults`. Returns the same object if no step changes, because results are cached by scenario.
 */
export function turnRequestsIntoFaults<Given extends Scenario>(scenario: Given): Given {
  const steps = listStepsWithFaults(scenario)
  return steps.every((step, at) => step === scenario.steps[at]) ? scenario : { ...scenario, steps }
}

export const hasFaults = (scenario: Scenario): boolean =>
  scenario.faults.length > 0 || listStepsWithFaults(scenario).some(({ kind }) => kind === 'fault')
