/**
 * Reports how the compared jobs would fare with each well-known Vault client, both with its default settings and with
 * the setting that helps.
 */

import { nameProgram, PROGRAM_NAMES, PROGRAMS, type ProgramName } from '@fourtwelve/client'
import { dialectOf } from '@fourtwelve/protocol'
import { countStatedRetries, hasOwnPolicy } from '@fourtwelve/scenario'
import { judge, type ComparedMitigation } from './recommend.ts'
import { NO_CHANGE } from '../mitigations/changes.ts'
import { hasStep } from '../measuring/dry-run.ts'
import { findPreflight, hasPreflight } from '../workloads/kv-preflight.ts'
import type { Workload } from '../workloads/workload.ts'
import type { JobTotals } from '../measuring/results.ts'

const IN_ORDER = PROGRAM_NAMES.toSorted((a, b) => (PROGRAMS[a].row?.place ?? 0) - (PROGRAMS[b].row?.place ?? 0))

export interface ClientResult {
  readonly program: ProgramName
  readonly client: string
  readonly asItComes: JobTotals
  readonly setting: string | null
  readonly withSetting: JobTotals | null
  /** `safeWith` says what makes the client safe. It is null if nothing does, or if its requests were not simulated. */
  readonly safeWith: 'defaults' | 'setting' | null
}

/**
 * Returns a row for each well-known client whose defaults and setting were both simulated. The result without any
 * mitigation stands for a client without retries, but only if the scenario's own clients do not retry either.
 */
export function clientResults(results: readonly ComparedMitigation[], scenario: Workload): readonly ClientResult[] {
  const { clients, server } = scenario
  const hasRetries = clients.some(
    ({ mitigation, retry, flow }) =>
      (mitigation !== 'none' && mitigation !== 'go-no-retry') ||
      countStatedRetries(retry) !== null ||
      flow.some(hasOwnPolicy),
  )
  const findRow = (name: string | undefined): ComparedMitigation | undefined =>
    results.find(({ mitigation }) => mitigation.name === name)
  const dialect = dialectOf(server)
  const sendsSameRequests = (program: ProgramName): boolean =>
    scenario.isBuiltIn !== true ||
    clients.every((client) => hasPreflight(client) === (findPreflight({ program }) !== undefined))
  // OpenBao refuses a new token only in the request for the KV version, so that request decides a program's result.
  const isSimulated = (program: ProgramName): boolean =>
    dialect.name !== 'openbao' || sendsSameRequests(program) || !hasStep(scenario, 'login')
  return IN_ORDER.filter(isSimulated).flatMap((name): ClientResult[] => {
    const { preset, row } = PROGRAMS[name]
    const best = row?.[dialect.name]
    const help = findRow(best?.mitigation) === undefined ? (best?.fallback ?? best) : best
    // With OpenBao, a client's default retries change nothing, because a lagging standby returns 429 only to clients
    // that send an index.
    const asItComes = preset === 'go-no-retry' || dialect.name === 'openbao' ? 'none' : preset
    const today = asItComes === 'none' && hasRetries ? undefined : findRow(asItComes)
    if (help === undefined || today === undefined) return []
    const { title: client = nameProgram(name, dialect), setting = null, mitigation } = help
    const changed = findRow(mitigation)
    if (setting !== null && changed === undefined) return []
    const isSafe = (result: ComparedMitigation | undefined): boolean =>
      result !== undefined && sendsSameRequests(name) && judge(result, scenario) === 'safe'
    const safeWith = isSafe({ ...today, mitigation: NO_CHANGE }) ? 'defaults' : isSafe(changed) ? 'setting' : null
    return [{ program: name, client, asItComes: today.totals, setting, withSetting: changed?.totals ?? null, safeWith }]
  })
}
