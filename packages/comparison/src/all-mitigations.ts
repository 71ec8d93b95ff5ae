/** The mitigations that `compare` plays, and the names that `--only` accepts. */

import { CHANGES, type ChangeName } from './changes.ts'
import type { Mitigation } from './mitigation.ts'
import { listPrograms } from './situation.ts'
import type { Workload } from './workload.ts'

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
]

/** Any changes that decide different things, joined with `+`. */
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

export const MITIGATION_NAMES: readonly string[] = [...SINGLE, ...COMBINED]

export const ALL_MITIGATIONS: readonly Mitigation[] = MITIGATION_NAMES.map((name) => {
  const parsed = parseMitigation(name)
  if ('error' in parsed) throw new Error(`${name}: ${parsed.error}`)
  return parsed
})

/** Lists what `compare` plays by default. Mitigations that would only repeat others for these clients are left out. */
export function listMitigations(workload: Workload): readonly Mitigation[] {
  const programs = listPrograms(workload)
  return ALL_MITIGATIONS.filter(({ name }) =>
    name.endsWith('-per-client')
      ? programs.length > 1
      : name !== 'batch+hvac-read-your-writes' || programs.join() === 'hvac',
  )
}
