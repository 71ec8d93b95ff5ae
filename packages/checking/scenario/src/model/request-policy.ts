/** The requests of a flow that have their own `mitigation` or `retry`. */

import { countStatedRetries, statesRetry, type Sender } from './retry-override.ts'
import type { FlowRequest, ClientLoad, RetryOverride } from './scenario.ts'

export const hasOwnPolicy = ({ mitigation, retry }: FlowRequest): boolean =>
  mitigation !== undefined || retry !== undefined

/** Returns the preset, the program and the `retry` with which a client sends one of its requests. */
export const findSender = (client: ClientLoad, { mitigation, retry }: FlowRequest): Sender => ({
  mitigation: mitigation ?? client.mitigation,
  program: client.program,
  isProgramGuessed: client.isProgramGuessed,
  retry: mitigation === undefined ? (retry ?? client.retry) : retry,
})

/** Returns a flow whose requests are all retried as their client says. */
export const dropOwnPolicies = (flow: readonly FlowRequest[]): readonly FlowRequest[] =>
  flow.some(hasOwnPolicy) ? flow.map(({ mitigation: _m, retry: _r, ...request }) => request) : flow

/** Returns the `retry` keys that apply to a client's requests. */
export const listStatedRetries = (client: ClientLoad): readonly RetryOverride[] =>
  client.flow.flatMap((request) => findSender(client, request).retry ?? []).filter(statesRetry)

/** Returns whether the file gives a client retries in its own terms. No output may call such a client `none`. */
export const hasOwnRetries = (client: ClientLoad): boolean =>
  listStatedRetries(client).some((retry) => (countStatedRetries(retry) ?? 0) > 0)

/** The name that people see for the mitigation `none` if a client has its own retries, which that row keeps. */
export const AS_WRITTEN = 'as written'
