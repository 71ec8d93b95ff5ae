/** The mitigations that `compare` simulates, and the names that `--only` accepts. */

import { CLIENT_PRESETS } from '@fourtwelve/client'
import { dialectOf, type DialectName } from '@fourtwelve/protocol'
import { hasHandOver } from '@fourtwelve/scenario'
import { CHANGES, type ChangeName } from './changes.ts'
import { isFor, type Mitigation } from './mitigation.ts'
import { OWN_CODE_PROGRAMS } from './own-code.ts'
import { listPrograms } from '../workloads/situation.ts'
import type { Workload } from '../workloads/workload.ts'

const SINGLE = Object.keys(CHANGES) as readonly ChangeName[]

/** Pairs that people combine. */
const COMBINED: readonly string[] = [
  'batch+read-your-writes',
  'batch+fast-read-your-writes',
  'batch+hvac-read-your-writes',
  'batch+index-per-client',
  'sticky+longer-wal-wait',
  'go+new-token-forwarding',
  'go+sticky',
  'go-strong+longer-wait',
  'await-state+longer-wait',
]

/** Parses names of changes that are joined with `+`. No two of the changes may have the same `decides`. */
export function parseMitigation(name: string): Mitigation | { readonly error: string; readonly unknown?: string } {
  const changes = []
  const deciding = new Map<string, string>()
  for (const word of name.split('+')) {
    if (!isChangeName(word)) return { error: `unknown mitigation "${word}"`, unknown: word }
    const change = CHANGES[word]
    const other = deciding.get(change.decides)
    if (other !== undefined) return { error: `${other} and ${word} both decide about ${change.decides}: remove one` }
    deciding.set(change.decides, word)
    changes.push(change)
  }
  return { name, changes }
}

const isChangeName = (word: string): word is ChangeName => Object.hasOwn(CHANGES, word)

const ALL: readonly Mitigation[] = [...SINGLE, ...COMBINED].map((name) => {
  const parsed = parseMitigation(name)
  if ('error' in parsed) throw new Error(`${name}: ${parsed.error}`)
  return parsed
})

export const MITIGATIONS: Readonly<Record<DialectName, readonly Mitigation[]>> = {
  vault: ALL.filter((mitigation) => isFor(mitigation, 'vault')),
  openbao: ALL.filter((mitigation) => isFor(mitigation, 'openbao')),
}

/** The mitigations for Vault, without those for OpenBao. */
export const ALL_MITIGATIONS: readonly Mitigation[] = MITIGATIONS.vault

export const MITIGATION_NAMES: readonly string[] = ALL.map(({ name }) => name)

/** Lists what `compare` simulates by default, without mitigations that would only repeat others for these clients. */
export function listMitigations(workload: Workload): readonly Mitigation[] {
  const programs = listPrograms(workload)
  return MITIGATIONS[dialectOf(workload.server).name].filter(({ name }) => {
    if (name === 'vault-ruby-retry-20') return programs.includes('ruby')
    if (name === 'writers-index') return hasHandOver(workload.clients)
    if (name === 'java-retry') return programs.includes('java')
    if (name === 'longer-wait')
      return workload.clients.some(({ mitigation }) => CLIENT_PRESETS[mitigation].inconsistent?.[0] === 'await-state')
    return name.endsWith('-per-client')
      ? programs.length > 1 || programs.some((program) => OWN_CODE_PROGRAMS.includes(program))
      : name !== 'batch+hvac-read-your-writes' || programs.join() === 'hvac'
  })
}
