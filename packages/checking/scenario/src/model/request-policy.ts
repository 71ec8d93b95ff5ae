/** The requests of a flow that have their own `mitigation` or `retry`. */

import type { FlowRequest } from './request-template.ts'
import type { Sender } from './retry-override.ts'
import type { ClientLoad } from './scenario.ts'

export const hasOwnPolicy = ({ mitigation, retry }: FlowRequest): boolean =>
  mitigation !== undefined || retry !== undefined

/** Returns the preset, the program and the `retry` with which a client sends one of its requests. */
export const findSender = (client: ClientLoad, { mitigation, retry }: FlowRequest): Sender => ({
  mitigation: mitigation ?? client.mitigation,
  program: client.program,
  retry: mitigation === undefined ? (retry ?? client.retry) : retry,
})

/** Returns a flow whose requests are all retried as their client says. */
export const dropOwnPolicies = (flow: readonly FlowRequest[]): readonly FlowRequest[] =>
  flow.some(hasOwnPolicy) ? flow.map(({ mitigation: _m, retry: _r, ...request }) => request) : flow
