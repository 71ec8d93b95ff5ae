/**
 * Removes the features that the stated version lacks, so that the simulated jobs do not fare better than the real ones.
 */

import { CLIENT_PRESETS, type ClientPolicy, type ClientPreset } from '@fourtwelve/client'
import { fitServerToVersion, isEqualJson } from '@fourtwelve/protocol'
import type { RequestTemplate } from '../model/request-template.ts'
import { countStatedRetries, NO_RETRY_OVERRIDE } from '../model/retry-override.ts'
import type { RetryOverride, Scenario } from '../model/scenario.ts'
import { isTooOld } from '../model/versions.ts'

export function fitToVersion(scenario: Scenario): Scenario {
  const server = fitServerToVersion(scenario.server, scenario.statedSwitches ?? [])
  const fitted = server === scenario.server ? scenario : { ...scenario, server }
  return isTooOld(scenario, 'index') ? removeIndex(fitted) : fitted
}

/**
 * Removes the consistency headers from the clients. A server of this version ignores those headers anyway, but verdicts
 * and advice would otherwise assume that the headers protect the clients.
 */
function removeIndex(scenario: Scenario): Scenario {
  const { clients, steps } = scenario
  return {
    ...scenario,
    clients: clients.map((client) => ({
      ...keepOnlyRetries(client),
      flow: client.flow
        .map(removeHeaders)
        .map(({ mitigation, ...request }) =>
          mitigation === undefined ? request : keepOnlyRetries({ ...request, mitigation }),
        ),
    })),
    steps: steps.map((step) =>
      step.kind === 'request' ? { ...keepOnlyRetries(step), request: removeHeaders(step.request) } : step,
    ),
  }
}

const removeHeaders = <Request extends RequestTemplate>(request: Request): Request => ({
  ...request,
  index: [],
  forward: false,
  inconsistent: '',
  save: request.save.filter(({ from }) => from !== 'index'),
})

const sendsHeaders = ({ index, forward }: ClientPolicy): boolean => index.kind !== 'forget' || forward !== 'never'

/** Replaces a preset that sends an index or asks for forwarding with one that only retries in the same way. */
function keepOnlyRetries<Sender extends { readonly mitigation: ClientPreset; readonly retry?: RetryOverride }>(
  sender: Sender,
): Sender {
  const policy = CLIENT_PRESETS[sender.mitigation]
  if (!sendsHeaders(policy)) return sender
  const { retry } = policy
  const [equivalent] =
    Object.entries(CLIENT_PRESETS).find(
      ([, other]) => !sendsHeaders(other) && isEqualJson({ ...other.retry }, { ...retry }),
    ) ?? []
  // If no preset retries in the same way without headers, a sidecar gets the preset `go` with its own number of
  // retries. Other presets become `none`, because they retry only the 412s that these servers never send.
  if (equivalent !== undefined || retry.kind !== 'linear-jitter') return { ...sender, mitigation: equivalent ?? 'none' }
  const { retry: stated = NO_RETRY_OVERRIDE } = sender
  return {
    ...sender,
    mitigation: 'go',
    retry: { ...stated, max: countStatedRetries(stated) ?? retry.max },
  }
}
