/** The traps of OpenBao's mitigations, which the figures of the recommended one do not show. */

import { findWorstLag, listPrograms, type Workload } from '@fourtwelve/comparison'
import { DEFAULT_SERVER_CONFIGS, formatDuration } from '@fourtwelve/protocol'

export function listOpenBaoWarnings(workload: Workload): readonly string[] {
  const { server, clients } = workload
  if (server.dialect !== 'openbao' || server.disable_performance_standby) return []
  const wait = server.listener.consistency_max_index_wait
  const isDefault = wait === DEFAULT_SERVER_CONFIGS.openbao.listener.consistency_max_index_wait
  const mayUseGo = listPrograms(workload).includes('go') || clients.some(({ program }) => program === undefined)
  return [
    wait < findWorstLag(workload) &&
      `The ${isDefault ? 'default ' : ''}wait of await-state, ${formatDuration(wait)}, is too short for this lag: to use it, raise consistency_max_index_wait.`,
    mayUseGo &&
      'A Go client that goroutines share, or clone, loses its index: it keeps the last one, not the highest. Give each its own api.NewClient.',
    server.switches.consistent_tokens === 'on' &&
      'With disable_ssct_tokens = false, a standby refuses a new token with 403 instead of forwarding it.',
  ].filter((warning) => warning !== false)
}
