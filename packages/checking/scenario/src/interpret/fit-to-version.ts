/**
 * Removes the features that the stated version lacks, so that the simulated jobs do not fare better than the real ones.
 */

import { CLIENT_PRESETS, type ClientPreset } from '@fourtwelve/client'
import { DEFAULT_SERVER_CONFIGS, dialectOf } from '@fourtwelve/protocol'
import type { RequestTemplate } from '../model/request-template.ts'
import type { Scenario } from '../model/scenario.ts'
import { findVersion, isOlder, isTooOld } from '../model/versions.ts'
import { inferSwitch } from './infer-switch.ts'

/**
 * The Vault version from which standbys skip the check of a token's index when the storage is Consul. Earlier versions
 * made that check on Consul too.
 */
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

/** A simulated node always obeys the consistency headers, so clients and steps must not send them. */
function removeIndex(scenario: Scenario): Scenario {
  const { server, clients, steps } = scenario
  return {
    ...scenario,
    server: { ...server, listener: DEFAULT_SERVER_CONFIGS[dialectOf(server).name].listener },
    clients: clients.map((client) => ({
      ...client,
      mitigation: keepOnlyRetries(client.mitigation),
      flow: client.flow.map(removeHeaders),
    })),
    steps: steps.map((step) =>
      step.kind === 'request'
        ? { ...step, mitigation: keepOnlyRetries(step.mitigation), request: removeHeaders(step.request) }
        : step,
    ),
  }
}

const removeHeaders = <Request extends RequestTemplate>(request: Request): Request => ({
  ...request,
  index: [],
  forward: false,
  inconsistent: '',
})

/**
 * A preset that sends an index or asks for forwarding becomes `go` if it retries like the Go client, and `none`
 * otherwise. Other presets are unchanged.
 */
function keepOnlyRetries(preset: ClientPreset): ClientPreset {
  const { index, forward, retry } = CLIENT_PRESETS[preset]
  if (index.kind === 'forget' && forward === 'never') return preset
  return retry.kind === 'linear-jitter' ? 'go' : 'none'
}
