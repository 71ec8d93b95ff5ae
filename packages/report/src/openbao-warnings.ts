/** The traps of OpenBao's mitigations, which the figures of the recommended one do not show. */

import { CLIENT_PRESETS, type ProgramName } from '@fourtwelve/client'
import { applyMitigation, findWorstLag, hasStep, type Mitigation, type Workload } from '@fourtwelve/comparison'
import { DEFAULT_SERVER_CONFIGS, formatDuration } from '@fourtwelve/protocol'

/** Tells whether a standby of OpenBao still answers some requests from its own state, whatever the sample shows. */
export function leavesReadsToStandbys(mitigation: Mitigation, workload: Workload): boolean {
  const { server, clients } = applyMitigation(mitigation, workload) ?? workload
  if (server.dialect !== 'openbao' || server.disable_performance_standby) return false
  return clients.some(
    ({ routing, mitigation: preset }) =>
      routing.kind !== 'active-only' &&
      !(server.listener.consistency_missing_header_forward && CLIENT_PRESETS[preset].index.kind === 'forget'),
  )
}

export function listOpenBaoWarnings(workload: Workload, best: Mitigation): readonly string[] {
  const { server, clients } = workload
  if (server.dialect !== 'openbao' || server.disable_performance_standby) return []
  const wait = (applyMitigation(best, workload) ?? workload).server.listener.consistency_max_index_wait
  const isDefault = wait === DEFAULT_SERVER_CONFIGS.openbao.listener.consistency_max_index_wait
  const mayUse = (name: ProgramName): boolean => clients.some(({ program = name }) => program === name)
  return [
    wait < findWorstLag(workload) &&
      `The ${isDefault ? 'default ' : ''}wait of await-state, ${formatDuration(wait)}, is too short for this lag: to use it, raise consistency_max_index_wait.`,
    mayUse('go') &&
      'A Go client that goroutines share, or clone, loses its index: it keeps the last one, not the highest. Give each its own api.NewClient.',
    mayUse('cli') &&
      hasStep(workload, 'login') &&
      leavesReadsToStandbys(best, workload) &&
      'With a new token, "bao kv" gets a 403 from a standby that lags, which is not played here: use "bao read".',
    server.switches.consistent_tokens === 'on' &&
      'With disable_ssct_tokens = false, a standby refuses a new token with 403 instead of forwarding it.',
  ].filter((warning) => warning !== false)
}
