/** Warns about pitfalls of the mitigation that is recommended for OpenBao, which its simulated results do not show. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import {
  applyMitigation,
  findWorstLag,
  leavesReadsToStandbys,
  type Mitigation,
  type Workload,
} from '@fourtwelve/comparison'
import { DEFAULT_SERVER_CONFIGS, formatDuration } from '@fourtwelve/protocol'

export function listOpenBaoWarnings(workload: Workload, best: Mitigation): readonly string[] {
  if (workload.server.dialect !== 'openbao' || !leavesReadsToStandbys(best, workload)) return []
  const { server, clients } = applyMitigation(best, workload) ?? workload
  const { consistency_max_index_wait: wait, consistency_fallback_behavior: fallback } = server.listener
  const isDefault = wait === DEFAULT_SERVER_CONFIGS.openbao.listener.consistency_max_index_wait
  const policies = clients.map(({ mitigation }) => CLIENT_PRESETS[mitigation])
  return [
    policies.some(({ inconsistent }) => inconsistent?.join() === 'await-state') &&
      fallback !== 'forward-active-node' &&
      wait < findWorstLag(workload) &&
      `The ${isDefault ? 'default ' : ''}wait of await-state, ${formatDuration(wait)}, is too short for this lag: raise consistency_max_index_wait.`,
    policies.some(({ index }) => index.kind === 'remember' && index.merge === 'last') &&
      'A Go client that goroutines share, or clone, loses its index: it keeps the last one, not the highest. Give each its own api.NewClient.',
    server.switches.consistent_tokens === 'on' &&
      'With disable_ssct_tokens = false, a standby refuses a new token with 403 instead of forwarding it.',
  ].filter((warning) => warning !== false)
}
