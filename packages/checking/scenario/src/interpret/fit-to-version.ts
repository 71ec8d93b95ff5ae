/**
 * Removes the features that the stated version lacks, so that the simulated jobs do not fare better than the real ones.
 */

import { CLIENT_PRESETS, type ClientPolicy, type ClientPreset } from '@fourtwelve/client'
import { DEFAULT_SERVER_CONFIGS, dialectOf, isEqualJson } from '@fourtwelve/protocol'
import type { RequestTemplate } from '../model/request-template.ts'
import type { RetryOverride, Scenario } from '../model/scenario.ts'
import { findVersion, isOlder, isTooOld } from '../model/versions.ts'
import { inferSwitch } from './infer-switch.ts'

/** From this version on, Vault's standbys skip the check of a token's index if the storage is Consul. */
const CONSUL_FIXED_IN = '1.10.5'

export function fitToVersion(scenario: Scenario): Scenario {
  const version = findVersion(scenario)
  if (version === null) return scenario
  let fitted = isTooOld(scenario, 'index') ? removeIndex(scenario) : scenario
  if (isTooOld(scenario, 'standby-reads'))
    fitted = { ...fitted, server: { ...fitted.server, disable_performance_standby: true } }
  if (isTooOld(scenario, 'token-index')) return inferSwitch(fitted, 'consistent_tokens', 'off')
  const hasConsulDefect = dialectOf(scenario.server).name === 'vault' && isOlder(version, CONSUL_FIXED_IN)
  return hasConsulDefect ? inferSwitch(fitted, 'consul_index_check', 'on') : fitted
}

/** Removes the consistency headers and their settings, because a simulated node obeys them in every version. */
function removeIndex(scenario: Scenario): Scenario {
  const { server, clients, steps } = scenario
  return {
    ...scenario,
    server: { ...server, listener: DEFAULT_SERVER_CONFIGS[dialectOf(server).name].listener },
    clients: clients.map((client) => ({
      ...keepOnlyRetries(client),
      flow: client.flow.map(removeHeaders),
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
  return {
    ...sender,
    mitigation: 'go',
    retry: { min: null, maxWait: null, ...sender.retry, max: sender.retry?.max ?? retry.max },
  }
}
