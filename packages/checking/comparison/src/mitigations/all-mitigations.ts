/** The mitigations that `compare` simulates, and the names that `--only` accepts. */

import { dialectOf, type DialectName } from '@fourtwelve/protocol'
import { closestMatch } from '@fourtwelve/scenario'
import { CHANGES, type ChangeName } from './changes.ts'
import { isFor, type Change, type Mitigation } from './mitigation.ts'
import { needsChangePerClient } from './per-client-changes.ts'
import { CHANGES_BY_SETTING } from './settings.ts'
import { addWritersIndex } from './writers-index.ts'
import { listPrograms } from '../workloads/situation.ts'
import type { Workload } from '../workloads/workload.ts'

/** These are the pairs that people combine. A pair does not inherit `isListed` from its changes. */
const COMBINED: Readonly<Record<string, Pick<Change, 'isListed'>>> = {
  'batch+read-your-writes': {},
  'batch+fast-read-your-writes': {},
  'batch+hvac-read-your-writes': { isListed: (workload) => listPrograms(workload).join() === 'hvac' },
  'batch+index-per-client': { isListed: needsChangePerClient },
  'sticky+longer-wal-wait': {},
  'go+new-token-forwarding': {},
  'go+sticky': {},
  'go-strong+longer-wait': {},
  'await-state+longer-wait': {},
}

const NAMES: readonly string[] = [...Object.keys(CHANGES), ...Object.keys(COMBINED)]

/**
 * Parses names of changes or of their settings, joined with `+`. No two of the changes may have the same `decides`. The
 * result is always named after the changes.
 */
export function parseMitigation(name: string): Mitigation | { readonly error: string } {
  const words: ChangeName[] = []
  for (const given of name.split('+')) {
    const matches = isChangeName(given) ? [given] : (CHANGES_BY_SETTING.get(given) ?? [])
    const [word] = matches
    if (word === undefined) return { error: explainUnknown(given) }
    if (matches.length > 1) return { error: `several mitigations use ${given}: choose one of ${matches.join(', ')}` }
    words.push(word)
  }
  const own = words.map((word) => CHANGES[word]).find(({ keepsOwnIndex }) => keepsOwnIndex)
  const isAddition = (word: ChangeName): boolean => own !== undefined && word === 'writers-index'
  const changes = []
  const deciding = new Map<string, string>()
  // An addition comes last, because its code builds on that of the client's own index.
  for (const word of words.toSorted((a, b) => Number(isAddition(a)) - Number(isAddition(b)))) {
    const change = own !== undefined && isAddition(word) ? addWritersIndex(own) : CHANGES[word]
    const other = deciding.get(change.decides)
    if (other !== undefined) return { error: `${other} and ${word} both decide about ${change.decides}: remove one` }
    deciding.set(change.decides, word)
    changes.push(change)
  }
  return { name: [...deciding.values()].join('+'), changes }
}

const SUGGESTIONS_MAX = 3

function explainUnknown(word: string): string {
  // A pasted setting may come with its block and its value, as in `replication.allow_forwarding_via_token=new_token`.
  const settings = [...CHANGES_BY_SETTING.keys()]
  const match = settings.find((setting) => word.includes(setting)) ?? closestMatch(word, [...NAMES, ...settings])
  const longer = NAMES.filter((name) => isChangeName(name) && `-${name}-`.includes(`-${word}-`))
  const meant = (match === null ? longer : [match]).map((name) => `"${name}"`)
  const isClear = meant.length > 0 && meant.length <= SUGGESTIONS_MAX
  return `unknown mitigation "${word}"${isClear ? ` (did you mean ${meant.join(' or ')}?)` : ': compare --help lists the names'}`
}

const isChangeName = (word: string): word is ChangeName => Object.hasOwn(CHANGES, word)

function parseKnown(name: string): Mitigation {
  const parsed = parseMitigation(name)
  if ('error' in parsed) throw new Error(`${name}: ${parsed.error}`)
  return parsed
}

const ALL: readonly Mitigation[] = NAMES.map(parseKnown)

/** The mitigation for jobs that depend both on their own writes and on those of other jobs. */
export const BOTH_INDEXES: Readonly<Record<DialectName, Mitigation>> = {
  vault: parseKnown('index-per-client+writers-index'),
  openbao: parseKnown('index-forward+writers-index'),
}

export const MITIGATIONS: Readonly<Record<DialectName, readonly Mitigation[]>> = {
  vault: ALL.filter((mitigation) => isFor(mitigation, 'vault')),
  openbao: ALL.filter((mitigation) => isFor(mitigation, 'openbao')),
}

/** Lists the named mitigations, without those that would only repeat others for these clients. */
export function listMitigations(workload: Workload): readonly Mitigation[] {
  return MITIGATIONS[dialectOf(workload.server).name].filter(({ name }) => {
    const entry = isChangeName(name) ? CHANGES[name] : COMBINED[name]
    return entry?.isListed?.(workload) ?? true
  })
}
