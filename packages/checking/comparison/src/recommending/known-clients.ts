/**
 * Reports how the compared jobs would fare with each well-known Vault client, both with its default settings and with
 * the setting that helps.
 */

import { nameProgram, PROGRAM_NAMES, PROGRAMS, type ProgramName } from '@fourtwelve/client'
import { dialectOf } from '@fourtwelve/protocol'
import type { MitigationResult } from './rank.ts'
import { hasStep } from '../measuring/dry-run.ts'
import { findPreflight, hasPreflight } from '../workloads/kv-preflight.ts'
import type { Workload } from '../workloads/workload.ts'
import { failedShare, outdatedShare, type JobTotals } from '../measuring/results.ts'

const IN_ORDER = PROGRAM_NAMES.toSorted((a, b) => (PROGRAMS[a].row?.place ?? 0) - (PROGRAMS[b].row?.place ?? 0))

export interface ClientResult {
  readonly client: string
  readonly asItComes: JobTotals
  readonly setting: string | null
  readonly withSetting: JobTotals | null
}

/**
 * Returns a row for each well-known client whose defaults and setting were both simulated. The result without any
 * mitigation stands for a client without retries, but only if the scenario's own clients do not retry either.
 */
export function clientResults(results: readonly MitigationResult[], scenario: Workload): readonly ClientResult[] {
  const { clients, server } = scenario
  const hasRetries = clients.some(
    ({ mitigation, retry }) => (mitigation !== 'none' && mitigation !== 'go-no-retry') || retry.max !== null,
  )
  const totalsOf = (name: string | undefined): JobTotals | null =>
    results.find(({ mitigation }) => mitigation.name === name)?.totals ?? null
  const dialect = dialectOf(server)
  // OpenBao refuses a new token only in the request for the KV version, so that request decides a program's result.
  const isSimulated = (program: ProgramName): boolean =>
    dialect.name !== 'openbao' ||
    clients.every((client) => hasPreflight(client) === (findPreflight({ program }) !== undefined)) ||
    scenario.isBuiltIn !== true ||
    !hasStep(scenario, 'login')
  return IN_ORDER.filter(isSimulated).flatMap((name): ClientResult[] => {
    const { preset, row } = PROGRAMS[name]
    const help = row?.[dialect.name]
    // With OpenBao, a client's default retries change nothing, because a lagging standby returns 429 only to clients
    // that send an index.
    const asItComes = preset === 'go-no-retry' || dialect.name === 'openbao' ? 'none' : preset
    const totals = asItComes === 'none' && hasRetries ? null : totalsOf(asItComes)
    if (help === undefined || totals === null) return []
    const { title = nameProgram(name, dialect), setting = null, mitigation } = help
    const withSetting = totalsOf(mitigation)
    return setting !== null && withSetting === null ? [] : [{ client: title, asItComes: totals, setting, withSetting }]
  })
}

/**
 * Returns whether the setting improves the client's result: fewer jobs fail, or equally many fail and fewer read a
 * stale value.
 */
export function isHelped({ asItComes, withSetting }: ClientResult): boolean {
  if (withSetting === null) return false
  const failed = failedShare(asItComes) - failedShare(withSetting)
  return failed > 0 || (failed === 0 && outdatedShare(withSetting) < outdatedShare(asItComes))
}
