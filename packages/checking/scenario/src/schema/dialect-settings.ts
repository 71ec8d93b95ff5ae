/** Refuses settings that the server of the dialect does not have, because a run that ignored them would mislead. */

import { DEFAULT_SERVER_CONFIGS, type SwitchName } from '@fourtwelve/protocol'
import type { z } from 'zod'
import type { GivenServerConfig } from './server.ts'

/** The switches that OpenBao shares with Vault. */
export const OPENBAO_SWITCHES: readonly SwitchName[] = [
  'lease_entry',
  'new_kv2_mount',
  'alias_metadata',
  'user_lockout',
  'failover',
]

/** The hints that say what OpenBao has instead of a Vault setting, by that setting's path. */
const OPENBAO_HAS: Readonly<Record<string, string>> = {
  'replication.allow_forwarding_via_header': 'OpenBao always obeys X-Vault-Inconsistent',
  'replication.allow_forwarding_via_token': 'OpenBao always forwards a token that a standby does not know',
  'replication.best_effort_wal_wait_duration': 'OpenBao has listener.consistency_max_index_wait',
  disable_performance_standby: 'OpenBao has disable_standby_reads',
  'switches.edition': 'OpenBao has disable_standby_reads',
  'switches.consistent_tokens': 'OpenBao has disable_ssct_tokens',
  'switches.storage': 'OpenBao is simulated with integrated storage',
}

const OF_OPENBAO = ['listener', 'disable_standby_reads', 'disable_ssct_tokens'] as const

/** Adds an issue for each setting that belongs to the other dialect. `at` is the path of the settings in the file. */
export function refuseOtherDialect(zod: z.RefinementCtx, given: GivenServerConfig, at: readonly string[]): void {
  if (given.dialect === 'openbao') {
    for (const path of listVaultSettings(given)) {
      const hint = OPENBAO_HAS[path] === undefined ? '' : ` (${OPENBAO_HAS[path]})`
      refuse(
        zod,
        [...at, ...path.split('.')],
        `only Vault has this setting${hint}: remove it, or use the dialect vault`,
      )
    }
    return
  }
  for (const key of OF_OPENBAO) {
    if (given[key] !== undefined)
      refuse(zod, [...at, key], 'only OpenBao has this setting: add `dialect: openbao` or --dialect openbao')
  }
}

export function refuseClusters(
  zod: z.RefinementCtx,
  { dialect }: GivenServerConfig,
  clusters: number,
  at: readonly string[],
): void {
  if (dialect === 'openbao' && clusters > 1)
    refuse(zod, at, 'OpenBao has no performance replication: use one cluster, or the dialect vault')
}

const refuse = (zod: z.RefinementCtx, path: readonly string[], message: string): void =>
  void zod.issues.push({ code: 'custom', message, input: undefined, path: [...path], params: { suggestion: null } })

/**
 * Lists the given settings that only Vault has. A setting that equals OpenBao's default is left out, because it changes
 * nothing.
 */
function listVaultSettings(given: GivenServerConfig): readonly string[] {
  const defaults = DEFAULT_SERVER_CONFIGS.openbao
  const { disable_performance_standby, max_writes_per_second, enable_unauthenticated_access, epoch } = given
  const top = { disable_performance_standby, max_writes_per_second, enable_unauthenticated_access, epoch }
  return [
    ...listChanged('', top, defaults, []),
    ...listChanged('replication.', given.replication ?? {}, defaults.replication, ['logshipper_buffer_length']),
    ...listChanged('switches.', given.switches ?? {}, defaults.switches, OPENBAO_SWITCHES),
  ]
}

function listChanged(prefix: string, given: object, defaults: object, shared: readonly string[]): readonly string[] {
  const usual = new Map<string, unknown>(Object.entries(defaults))
  return Object.entries(given)
    .filter(([key, value]) => value !== undefined && JSON.stringify(value) !== JSON.stringify(usual.get(key)))
    .flatMap(([key]) => (shared.includes(key) ? [] : `${prefix}${key}`))
}
