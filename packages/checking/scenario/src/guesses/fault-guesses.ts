/** Corrects guesses in `faults`, and in the faults of steps. Users often write one of the two forms for the other. */

import { FAULT_NAMES, faultSpec, type FaultName } from '@fourtwelve/runtime-contract'
import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'
import { FAULT_STEP_KEYS, faultStepRow } from '../schema/faults.ts'
import { looksLikeNode } from '../schema/names.ts'
import { write, type Correction, type Mapping } from './draft.ts'
import { isDuration, isText, translate, translateRole } from './values.ts'

const KIND_KEYS = ['type', 'kind', 'fault', 'action']
const TARGET_KEYS = ['node', 'link', 'on']

const FAULT_WORDS: Readonly<Partial<Record<FaultName, readonly string[]>>> = {
  'step-down': ['failover', 'stepdown', 'election'],
  kill: ['stop', 'down', 'fail'],
  cut: ['partition', 'disconnect'],
  pause: ['freeze'],
}

function readFault(word: JsonValue | undefined): FaultName | undefined {
  if (!isText(word)) return undefined
  const name = word === 'crash' ? 'kill' : (translate(FAULT_WORDS, word) ?? word.replaceAll('_', '-'))
  return FAULT_NAMES.find((known) => known === name)
}

/** Returns the target that a fault takes for a guessed one. A fault of a link takes the link to a named node. */
function readTarget(name: FaultName | undefined, written: JsonValue | undefined): string {
  const isLink = name !== undefined && faultSpec(name).target === 'link'
  const target = isText(written) ? (translateRole(written) ?? written) : isLink ? 'standby' : 'active'
  return isLink && (looksLikeNode(target) || target === 'standby') ? `active->${target}` : target
}

function correctTarget(row: Mapping, key: string, name: FaultName | undefined): void {
  if (name === undefined || faultSpec(name).target === 'cluster') return
  row.correctValue(key, (value) => {
    if (value === 'standbys' || value === 'all')
      return write({ [key]: readTarget(name, 'n1') }, ', and repeat the fault for each further node')
    const target = readTarget(name, value)
    return target === value || isJsonObject(value) ? undefined : write({ [key]: target })
  })
}

export function correctFaults(file: Mapping): void {
  file.correctValue('faults', (value) =>
    isJsonObject(value) && ['at', 'every', 'do'].some((key) => Object.hasOwn(value, key))
      ? { entries: { faults: [value] }, advice: 'must be a list: put `- ` before the first key of the fault' }
      : undefined,
  )
  if (Array.isArray(file.get('faults'))) file.children('faults').forEach(correctFault)
}

function correctFault(row: Mapping): void {
  if (!row.has('do')) row.correctKeys(KIND_KEYS, (value) => write({ do: readFault(value) ?? value }))
  if (!row.has('do')) {
    const keys = Object.keys(row.value).filter((key) => readFault(key) !== undefined)
    row.correctKeys(keys.slice(0, 1), (value, key) => {
      const name = readFault(key)
      if (name === undefined) return undefined
      if (name === 'lag') return { entries: { do: name, lag: value }, advice: 'add `do: lag`' }
      return write({ do: name, ...(isText(value) && { target: readTarget(name, value) }) })
    })
  }
  row.correctValue('do', (value) => {
    const name = translate(FAULT_WORDS, value)
    return name === undefined ? undefined : write({ do: name })
  })
  const name = readFault(row.get('do'))
  correctTarget(row, 'target', name)
  row.correctKeys(TARGET_KEYS, (value) => write({ target: readTarget(name, value) }))
  if (name === 'lag') row.rename(['value', 'to', 'by'], 'lag')
  const needsTarget = name !== undefined && !['cluster', 'leader'].includes(faultSpec(name).target)
  if (needsTarget && !row.has('target') && !row.has('every')) addTarget(row, 'target', name)
  row.rename(['duration', 'lasts'], 'for')
  row.rename(['interval'], 'every')
  if (!row.has('every')) row.rename(['time', 'when', 'start', 'after'], 'at')
}

function addTarget(row: Mapping, key: string, name: FaultName): void {
  const target = readTarget(name, undefined)
  row.report(key, `missing: add \`${key}: ${target}\`, or another target`, { [key]: target })
}

export function correctFaultStep(row: Mapping): void {
  const targetKey = ['target', ...TARGET_KEYS].find((key) => row.has(key))
  const correct = (word: JsonValue, target: JsonValue | undefined): Correction | undefined => {
    const name = readFault(word)
    if (name === undefined || name === 'lag') return undefined
    const entries = faultStepRow(name, readTarget(name, target), {})
    return { ...write(entries), replaces: targetKey === undefined ? [] : [targetKey] }
  }
  const target = targetKey === undefined ? undefined : row.get(targetKey)
  row.correctKeys([...KIND_KEYS, 'do'], (value) => correct(value, target))
  row.correctKeys(Object.values(FAULT_WORDS).flat(), (value, key) => correct(key, target ?? value))
  row.rename(['set_lag'], 'lag')
  const key = FAULT_STEP_KEYS.find((one) => row.has(one))
  const name = readFault(key)
  // A `pause` with a duration is a misplaced wait, which has its own error.
  if (key === undefined || name === undefined || isDuration(row.get('pause'))) return
  row.rename(['duration'], 'for')
  if (name !== 'lag') return correctTarget(row, key, name)
  correctTarget(row, 'link', name)
  row.correctKeys(['node', 'target', 'on'], (value) => write({ link: readTarget(name, value) }))
  if (!row.has('link')) addTarget(row, 'link', name)
}
